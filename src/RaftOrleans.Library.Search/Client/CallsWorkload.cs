namespace RaftOrleans.Library.Search;

/// <summary>
/// Callers make every kind of call that <see cref="IRaftGroup"/> sends through the library's client, with and without its deduplication.
/// Each outcome must be true: an applied command happened once, and a refused one never.
/// </summary>
internal sealed class CallsWorkload : ApplicationWorkload
{
    public override string Name => "calls";

    /// <summary>Its runs are short, and no other workload judges the calls without a session.</summary>
    public override int Weight => 14;

    public override IReadOnlyList<LibraryBug> Bugs => [];

    /// <summary>A history can be judged only if the group keeps it.</summary>
    public override ApplicationPlan Adapt(ApplicationPlan plan, DeterministicRandom random) =>
        plan with { Faults = plan.Faults & ~ApplicationFaults.LostHistory };

    public override async Task RunAsync(ApplicationWorld world)
    {
        world.Start(static () => new KeyValueStore());
        if (world.Random.Chance(0.6))
        {
            world.Group!.Stepped += (node, output) => HitCommands(world, node, output);
        }

        CallHistory history = new(world);
        GroupRequests requests = new(world);
        List<Caller> callers = [];
        foreach (SimulatedProcess process in world.Processes)
        {
            // The callers of a process share its client, and so its batches and its idea of the leader.
            GroupClient client = world.NewClient(process, new ClientOptions { Timeout = TimeSpan.FromSeconds(2) });
            for (int more = world.Random.NextInt32(3); more >= 0; more--)
            {
                callers.Add(new Caller(new CallSite(world, process, client, callers.Count + 1), history, requests));
            }
        }

        await Task.WhenAll(callers.Select(static caller => caller.RunAsync()));
        await world.HealedAsync();
        await Task.WhenAll(callers.Select(static caller => caller.SucceedAsync()));
        history.Judge();
        requests.Judge();
    }

    /// <summary>The hard outcomes are those of commands whose leader fails after it has sent them, and before it answers.</summary>
    private static void HitCommands(ApplicationWorld world, RaftNode node, NodeOutput output)
    {
        if (!world.HasFaults || node.Role != Role.Leader || output.Write is not { Entries: [_, ..] } || !world.Random.Chance(0.06))
        {
            return;
        }

        SimulatedGroup group = world.Group!;
        world.World.After(world.Random.NextTime(TimeSpan.Zero, 2 * world.Plan.Nodes.World.LatencyMax), () =>
        {
            if (world.HasFaults && group.Node(node.Id).Core == node)
            {
                Action<NodeId> fail = world.Random.Chance(0.5) ? group.Restart : group.StepDown;
                fail(node.Id);
            }
        });
    }
}
