using System.Collections.Concurrent;

namespace RaftOrleans.Simulation;

/// <summary>What the invariants remember of a group: its leaders, its committed entries, and all entries that ever were.</summary>
internal sealed record History(GroupInvariants Invariants, UInt128[] Fingerprints, int Number);

/// <summary>What the invariants say of a step.</summary>
/// <param name="Next">The history after the step.</param>
/// <param name="Violation">The first property that the step violates, or null.</param>
/// <param name="DependsOnDisks">Whether they have looked at the disks of other nodes.</param>
internal sealed record Verdict(History Next, Violation? Violation, bool DependsOnDisks);

/// <summary>Judges the steps that concern the whole group, each once for each history. Several threads may use it.</summary>
internal sealed class Histories(ExplorationBounds bounds, Renamings renamings)
{
    private readonly Pool<History> _histories = new();
    private readonly ConcurrentDictionary<(int History, int Step, UInt128 Disks), Verdict> _verdicts = new();

    public History this[int number] => _histories[number];

    /// <summary>The history of a group that has never run.</summary>
    public History Start() => Know(new GroupInvariants(new OtherDisks([])));

    /// <summary>Judges a step.</summary>
    /// <param name="group">All nodes before the step.</param>
    public Verdict Judge(History past, NodeStep step, ReadOnlySpan<ExploredNode> group)
    {
        if (step.IsPrivate)
        {
            return new Verdict(past, null, false);
        }

        Verdict verdict = Judge(past, step, group, 0);
        if (!verdict.DependsOnDisks)
        {
            return verdict;
        }

        UInt128 disks = 1;
        foreach (ExploredNode node in group)
        {
            disks = (disks << 24) + (UInt128)node.Number;
        }

        return Judge(past, step, group, disks);
    }

    private Verdict Judge(History past, NodeStep step, ReadOnlySpan<ExploredNode> group, UInt128 disks) =>
        _verdicts.TryGetValue((past.Number, step.Number, disks), out Verdict? known)
            ? known
            : _verdicts.GetOrAdd((past.Number, step.Number, disks), Find(past, step, group));

    private Verdict Find(History past, NodeStep step, ReadOnlySpan<ExploredNode> group)
    {
        LiveNode live = step.From.Revive(bounds);
        OtherDisks disks = new(group.ToArray()) { Own = live };
        GroupInvariants invariants = past.Invariants.CopyOfGroup(disks);
        invariants.Remember(step.From.Id, step.From.Memory);
        live.Take(step.Input, invariants);
        return new Verdict(Know(invariants), invariants.Violations.Count == 0 ? null : invariants.Violations[0], disks.WereAsked);
    }

    private History Know(GroupInvariants invariants)
    {
        List<ContentFact> facts = [];
        invariants.Describe(facts);
        UInt128[] fingerprints = renamings.Of(facts);
        return _histories.Get(fingerprints[0], number => new History(invariants, fingerprints, number));
    }

    private sealed class OtherDisks(ExploredNode[] group) : IDurableLogs
    {
        public LiveNode? Own { get; init; }

        public bool WereAsked { get; private set; }

        public bool Holds(NodeId node, LogPosition position)
        {
            if (node == Own!.Core.Id)
            {
                return Own.Disk.Holds(position);
            }

            WereAsked = true;
            return ExploredDisk.Holds(group[node.Number - 1].Disk.Entries, position);
        }
    }
}
