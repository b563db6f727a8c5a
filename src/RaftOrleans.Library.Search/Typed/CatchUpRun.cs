namespace RaftOrleans.Library.Search;

/// <summary>A follower loses its disk while callers write without a pause. They would write more during its snapshot than the leader's log can keep.</summary>
internal sealed class CatchUpRun(ApplicationWorld world)
{
    public const string CaughtUp = "caught up";

    private const int Documents = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Up to so many commands are in flight together, which can be as much as the leader keeps.</summary>
    private readonly int _callers = world.Random.Chance(0.5) ? 2 : 8 + world.Random.NextInt32(32);
    private int _writes;
    private bool _hasCaughtUp;

    public static bool IsOf(ApplicationPlan plan) => plan.Engines is not null && plan.Seed % 16 == 1;

    public static ApplicationPlan Adapt(ApplicationPlan plan)
    {
        ApplicationPlan calm = OverloadWorkload.Calm(plan);
        return calm with
        {
            Engines = plan.Engines! with { LogBytes = 1_000, Share = 1, HasDamage = false },
            Nodes = calm.Nodes with { Options = calm.Nodes.Options with { SnapshotChunkBytes = 64, SnapshotTrailing = 0 } },
        };
    }

    public async Task RunAsync()
    {
        await world.HealedAsync();
        SimulatedGroup group = world.Group!;
        DocumentClient documents = new(world.NewClient(world.Processes[0]));
        await WriteAsync(documents, () => _writes < Documents);

        NodeId wiped = group.Nodes.First(node => node != group.Leader).Id;
        world.Replace(wiped);
        group.Stepped += (node, output) =>
            _hasCaughtUp |= node.Id.Number == wiped.Number && output.Applied.Count > 0 && node.LastApplied + _callers >= group.CommittedIndex;
        (TimeSpan end, int before) = (world.Now + Timeout, _writes);
        await WriteAsync(documents, () => !_hasCaughtUp && world.Now < end);
        world.Require(_hasCaughtUp, CaughtUp, () =>
            $"the successor of {wiped} is still behind after {Timeout.TotalSeconds} s, in which {_callers} callers wrote {_writes - before} times");
    }

    private Task WriteAsync(DocumentClient documents, Func<bool> continues) => Task.WhenAll(Enumerable.Range(0, _callers).Select(async _ =>
    {
        while (continues())
        {
            await documents.PutAsync(FormattableString.Invariant($"{_writes++ % Documents}"), DocumentCommand.AnyVersion, new byte[40]);
        }
    }));
}
