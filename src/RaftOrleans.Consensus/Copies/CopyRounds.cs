using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>The comparisons that a leader has in flight, and the kinds of commands after which it has compared.</summary>
internal sealed class CopyRounds
{
    /// <summary>Maximum of kinds that are remembered, and of commands that are described between two regular comparisons.</summary>
    private const int MaxKinds = 64;

    /// <summary>Maximum size of a command that is described, in bytes.</summary>
    private const int MaxDescribedBytes = 16 << 10;

    private readonly List<CopyRound> _open = [];
    private readonly List<ulong> _kinds = [];
    private int _described;

    /// <summary>The comparisons in flight, the oldest first.</summary>
    public IReadOnlyList<CopyRound> Open => _open;

    /// <summary>When the next regular comparison is due.</summary>
    public TimeSpan DueAt { get; private set; }

    public bool HasRoom => _open.Count < CopyDigest.MaxInFlight;

    /// <summary>Whether a command is the first with its first word. Only a few are described, so that a busy group pays nothing.</summary>
    public bool IsNewKind(IStateMachine machine, LogEntry entry)
    {
        if (_described >= MaxKinds || _kinds.Count >= MaxKinds || entry.Command.Length > MaxDescribedBytes
            || entry.Kind is not (EntryKind.Command or EntryKind.SessionCommand))
        {
            return false;
        }

        _described++;
        ulong kind = KindOf(machine, entry);
        bool isNew = !_kinds.Contains(kind);
        if (isNew)
        {
            _kinds.Add(kind);
        }

        return isNew;
    }

    public void ForgetKinds()
    {
        _kinds.Clear();
        _described = 0;
    }

    /// <summary>Notes a regular comparison.</summary>
    public void Postpone(TimeSpan until) => (DueAt, _described) = (until, 0);

    public CopyRound? Find(long index) => _open.Find(round => round.Index == index);

    public void Add(CopyRound round) => _open.Add(round);

    public void Remove(CopyRound round) => _open.Remove(round);

    public void Clear() => _open.Clear();

    /// <summary>The entries to name in a message for a follower. Heartbeats repeat them; other messages only until one has surely arrived.</summary>
    public ImmutableArray<long> AskedOf(Progress peer, bool isHeartbeat) =>
        [.. _open.Where(round => !round.Has(peer.Id) && (isHeartbeat || peer.MatchIndex <= round.LastIndex)).Select(static round => round.Index)];

    private static ulong KindOf(IStateMachine machine, LogEntry entry)
    {
        try
        {
            string words = machine.Describe(entry.Kind == EntryKind.Command ? entry.Command : SessionCommand.Decode(entry.Command).Command);
            return CopyHash.Of(string.Concat(words.TakeWhile(char.IsLetter)));
        }
        catch (Exception)
        {
            // All commands that the state machine cannot describe are one kind.
            return 0;
        }
    }
}

/// <summary>One comparison: the digests that have arrived for an entry.</summary>
/// <param name="lastIndex">The end of the leader's log when it began to ask.</param>
internal sealed class CopyRound(long index, long lastIndex)
{
    private readonly SortedList<NodeId, CopyDigest> _digests = [];

    public long Index => index;

    public long LastIndex => lastIndex;

    /// <summary>When the leader stops waiting for silent members.</summary>
    public TimeSpan Deadline { get; set; }

    public bool Has(NodeId node) => _digests.ContainsKey(node);

    public void Add(NodeId node, CopyDigest digest) => _digests.TryAdd(node, digest);

    /// <summary>The digests of members, in the order of the nodes.</summary>
    public List<(NodeId Node, CopyDigest Digest)> Of(Membership members) =>
        [.. _digests.Where(one => members.Contains(one.Key)).Select(static one => (one.Key, one.Value))];
}
