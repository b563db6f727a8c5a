using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Web.Tests;

/// <summary>A node as the test has read it from the node itself, or from the disk of a crashed one. No trace is involved.</summary>
/// <remarks>Its log has the term of each index that it holds. Its base is the last entry that it has compacted.</remarks>
internal sealed record NodeCopy(NodeId Id, long Term, NodeId Vote, IReadOnlyDictionary<long, long> Log, LogPosition Base)
{
    public bool IsRunning { get; private init; }

    public Role Role { get; private init; }

    public NodeId Leader { get; private init; }

    public long Commit { get; private init; }

    public long Synced { get; private init; } = long.MaxValue;

    public long Snapshot { get; private init; }

    public Membership Members { get; private init; } = Membership.None;

    /// <summary>The memberships in its log. A node with a bug may use another one.</summary>
    public IReadOnlyList<string> LoggedMembers { get; private init; } = [];

    public long Last => Base.Index + Log.Count;

    public string End => Last == 0 ? "is empty" : $"ends with entry {Last} of term {TermAt(Last)}";

    public static NodeCopy Of(SimulatedNode node)
    {
        if (node.Core is not { } core)
        {
            PersistentState disk = node.Durable;
            return new(
                node.Id, disk.HardState.Term, disk.HardState.VotedFor, disk.Entries.ToDictionary(e => e.Index, e => e.Term), disk.LogBase);
        }

        Dictionary<long, long> log = [];
        for (long index = core.Log.FirstIndex; index <= core.Log.LastIndex; index++)
        {
            log[index] = core.Log[index].Term;
        }

        return new(node.Id, core.Term, core.VotedFor, log, core.Log.Base)
        {
            IsRunning = node.Process == ProcessState.Running,
            Role = core.Role,
            Leader = core.Leader,
            Commit = core.CommitIndex,
            Synced = core.DurableIndex,
            Snapshot = core.Snapshot?.Last.Index ?? 0,
            Members = core.Membership,
            LoggedMembers =
            [
                .. log.Keys.Select(index => core.Log[index]).Where(static entry => entry.Kind == EntryKind.Membership)
                    .Select(static entry => $"{MembershipCodec.Decode(entry.Command)}"),
            ],
        };
    }

    /// <returns>0 if it does not know the entry.</returns>
    public long TermAt(long index) => index == Base.Index ? Base.Term : Log.GetValueOrDefault(index);
}

/// <summary>One node before and after something that it has done.</summary>
internal sealed record NodeChange(NodeCopy Before, NodeCopy After, bool IsRestart)
{
    /// <summary>Whether an entry has gone other than into a snapshot, or with a crash.</summary>
    public bool HasRemoved => !IsRestart && Before.Log.Any(entry => entry.Key > After.Base.Index && After.TermAt(entry.Key) != entry.Value);

    public bool HasAdded => !IsRestart && After.Log.Any(entry => Before.TermAt(entry.Key) != entry.Value);

    public bool HasWon => After.Role == Role.Leader && (Before.Role, Before.Term) != (Role.Leader, After.Term);

    public bool HasVoted => !IsRestart && !After.Vote.IsNone && (Before.Vote, Before.Term) != (After.Vote, After.Term);
}
