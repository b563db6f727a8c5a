using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Benchmarks;

/// <summary>Groups of node grains whose state machine does nothing.</summary>
internal sealed class GrainGroups(int count)
{
    private readonly string[] _names = [.. Enumerable.Range(0, count).Select(static number => $"group-{number}")];

    public static StateMachineDefinition Machine { get; } = new()
    {
        Name = "nothing",
        Summary = "Ignores every command.",
        Create = static () => new NullStateMachine(),
        Operations = [StateMachineOperation.Command("write", "Writes the payload", static _ => Workload.Payload)],
    };

    /// <summary>Makes the groups, and checks that each commits and has its nodes on this many silos.</summary>
    public async Task CreateAsync(IRaftGroups groups, int silos)
    {
        RaftOptions options = new()
        {
            ElectionTimeoutMin = Workload.ElectionTimeout,
            ElectionTimeoutMax = 2 * Workload.ElectionTimeout,
            HeartbeatInterval = Workload.ElectionTimeout / 4,
        };
        foreach (string name in _names)
        {
            await groups.CreateGroupAsync(new() { Name = name, Nodes = Workload.Nodes, StateMachine = Machine.Name, Options = options });
        }

        foreach (IRaftGroup group in _names.Select(groups.Group))
        {
            ProposalAnswer first = await group.ProposeAsync(Workload.Payload, within: Workload.Patience);
            int used = (await group.GetStatusAsync()).Nodes.Select(static node => node.Silo)
                .OfType<string>().Distinct(StringComparer.Ordinal).Count();
            if (first.Outcome != ProposalOutcome.Applied || used != silos)
            {
                throw new InvalidOperationException(
                    $"{group.Name} is not ready: it runs on {used} of {silos} silos and answers {first.Outcome}");
            }
        }
    }

    /// <summary>Spreads the callers evenly over the groups. Each caller stays with its group.</summary>
    public Write Through(IRaftGroups groups)
    {
        IRaftGroup[] targets = [.. _names.Select(groups.Group)];
        return async caller => (await targets[caller % targets.Length].ProposeAsync(Workload.Payload)).Outcome == ProposalOutcome.Applied;
    }

    /// <summary>Ends the nodes, so that their timers do not disturb later measurements.</summary>
    public Task DeleteAsync(IRaftGroups groups) => Task.WhenAll(_names.Select(name => groups.DeleteGroupAsync(name)));
}
