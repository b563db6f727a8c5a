using System.Globalization;

namespace RaftOrleans.Simulation;

/// <summary>
/// Writes at each new leader, and at the answer reads at every node that still follows another. A stale read is possible only for a moment,
/// in which other clients mostly wait for an earlier call.
/// </summary>
internal sealed class LeaderWitness(SimulatedGroup group, SearchPlan plan, List<Operation> history)
{
    private const string Key = "witness";

    /// <summary>Its calls overlap, so each has a client of its own, with a number that no other client has.</summary>
    private long _client = 1_000_000;

    public void Start() => group.LeaderElected += () => group.World.After(TimeSpan.Zero, Write);

    private void Write()
    {
        if (group.Leader is not { } leader || group.World.Now >= plan.FaultTime)
        {
            return;
        }

        string value = leader.Core!.Term.ToString(CultureInfo.InvariantCulture);
        int place = history.Count;
        history.Add(Begin(OperationFunction.Write) with { Value = value });
        group.Propose(leader.Id, KeyValueCommand.Set(Key, value), answer =>
        {
            if (answer.Outcome == ProposalOutcome.Applied)
            {
                history[place] = history[place] with { Outcome = OperationOutcome.Ok, Return = group.World.Now.Ticks };
                group.World.After(TimeSpan.FromTicks(1), () => ReadAtOthers(leader));
            }
            else if (answer.Outcome != ProposalOutcome.Unknown)
            {
                history[place] = history[place] with { Outcome = OperationOutcome.Fail, Return = group.World.Now.Ticks };
            }
        });
    }

    private void ReadAtOthers(SimulatedNode leader)
    {
        ReadConsistency consistency = plan.LeaseReads > 0 ? ReadConsistency.Lease : ReadConsistency.Linearizable;
        foreach (SimulatedNode node in group.Nodes.Where(node => node.Core?.Leader is { IsNone: false } known && known != leader.Id))
        {
            Operation read = Begin(OperationFunction.Read);
            group.Read(node.Id, KeyValueQuery.Get(Key), consistency, answer =>
            {
                if (new KeyValueRead(Key, answer) is { IsAnswered: true } found)
                {
                    history.Add(read with { Outcome = OperationOutcome.Ok, Output = found.Value, Return = group.World.Now.Ticks });
                }
            });
        }
    }

    private Operation Begin(OperationFunction function) =>
        new() { Client = ++_client, Function = function, Key = Key, Call = group.World.Now.Ticks, Outcome = OperationOutcome.Info };
}
