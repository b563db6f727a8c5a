using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The search reaches the guards against background work that the node has overtaken.</summary>
public sealed class HeldWorkTests
{
    private static IEnumerable<SearchPlan> Plans => Enumerable.Range(1, 3_000)
        .Select(static seed => new SwarmSearchOptions().PlanOf(seed)).Where(static plan => plan.Moves.HasFlag(SearchMoves.HeldWork));

    [Fact]
    public void Held_work_begins_in_its_order_when_its_kind_is_released()
    {
        WorkGate gate = new();
        List<string> begun = [];
        gate.Hold(WorkKinds.Store | WorkKinds.Install);
        gate.Pass(WorkKinds.Install, "first", begun.Add);
        gate.Pass(WorkKinds.Store, "stored", begun.Add);
        gate.Pass(WorkKinds.Install, "second", begun.Add);
        gate.Pass(WorkKinds.Send, "free", begun.Add);

        gate.Hold(WorkKinds.Store);
        gate.Clear();
        gate.Hold(WorkKinds.None);

        Assert.Equal(["free", "first", "second"], begun);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Entries_overtake_a_snapshot_that_is_being_read() => Assert.Contains(Plans, static plan =>
    {
        Dictionary<RaftNode, long> waiting = [];
        return Happens(plan, (group, node, output) =>
        {
            if (!group.Node(node.Id).Injected.HeldWork.HasFlag(WorkKinds.Install))
            {
                waiting.Remove(node);
            }
            else if (output.SnapshotWork.OfType<SnapshotToInstall>().FirstOrDefault() is { } work)
            {
                waiting[node] = work.Snapshot.Last.Index;
            }

            return waiting.TryGetValue(node, out long end) && node.LastApplied > end;
        });
    });

    [Fact]
    [Tier(Tier.Gate)]
    public void The_snapshot_of_a_leader_overtakes_one_that_is_being_stored() => Assert.Contains(Plans, static plan =>
    {
        HashSet<RaftNode> waiting = [];
        return Happens(plan, (group, node, output) =>
        {
            if (!group.Node(node.Id).Injected.HeldWork.HasFlag(WorkKinds.Store))
            {
                waiting.Remove(node);
            }
            else if (output is { Write.Snapshot: not null, Installed: null })
            {
                waiting.Add(node);
            }

            return output.Installed is not null && waiting.Contains(node);
        });
    });

    private static bool Happens(SearchPlan plan, Func<SimulatedGroup, RaftNode, NodeOutput, bool> isSeen)
    {
        bool hasHappened = false;
        SearchObserver observer =
            new() { AtBegin = group => group.Stepped += (node, output) => hasHappened |= isSeen(group, node, output) };
        Assert.Empty(SearchRun.Execute(plan, null, observer).Violations);
        return hasHappened;
    }
}
