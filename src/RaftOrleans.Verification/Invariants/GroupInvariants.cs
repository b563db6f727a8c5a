using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace RaftOrleans.Verification;

/// <summary>Checks the safety properties of one group after every step of a node, with a view of all nodes at once.</summary>
/// <remarks>
/// Each check costs only as much as the step has changed. That is enough, because each property is an induction. Logs that matched before
/// still match if each new entry equals every entry of the same index and term and follows an entry of the same term. A leader that holds
/// the last committed entry holds all before it, because its log matches.
/// </remarks>
internal sealed partial class GroupInvariants(IDurableLogs disks)
{
    private readonly Dictionary<NodeId, NodeMemory> _memories = [];
    private readonly Dictionary<long, NodeId> _leaders = [];
    private readonly CommittedEntries _committed = new();
    private readonly Dictionary<LogPosition, (uint Checksum, NodeId Node)> _snapshots = [];
    private readonly EntryRegistry _entries = new();
    private readonly List<Violation> _violations = [];
    private LogTimeCheck? _time;
    private TimeSpan _now;

    /// <summary>The first violation of each property, in order.</summary>
    public IReadOnlyList<Violation> Violations => _violations;

    /// <summary>Index of the last entry that any node has known to be committed.</summary>
    public long CommittedIndex => _committed.LastIndex;

    /// <summary>Notes that a node starts with a log that it did not write in this run.</summary>
    public void Loaded(NodeId node, PersistentState state, TimeSpan now)
    {
        _now = now;
        long previousTerm = state.LogBase.Term;
        foreach (LogEntry entry in state.Entries)
        {
            if (_entries.Conflict(entry, previousTerm, node) is { } conflict)
            {
                Report(
                    SafetyProperty.LogMatching, $"{node} begins with entry {entry.Position} after one of term {previousTerm}", conflict,
                    entry.Index);
            }

            previousTerm = entry.Term;
        }
    }

    /// <summary>Notes that the history of a restored group begins with a snapshot.</summary>
    internal void BeginsAfter(long index)
    {
        _committed.BeginAfter(index);
        _entries.BeginAfter(index);
    }

    /// <summary>Checks a node that has started from its disk, before its first step.</summary>
    public void Started(RaftNode node, TimeSpan now) => Started(NodeView.Of(node), now);

    internal void Started(in NodeView node, TimeSpan now)
    {
        _now = now;
        NodeMemory memory = _memories.GetValueOrDefault(node.Id) ?? new NodeMemory();
        HardState promised = memory.Promised;
        if (node.Term < promised.Term)
        {
            Report(
                SafetyProperty.Monotonicity, $"{node.Id} had told others that it was in term {promised.Term}",
                $"it starts in term {node.Term}");
        }
        else if (node.Term == promised.Term && !promised.VotedFor.IsNone && node.VotedFor != promised.VotedFor)
        {
            Report(
                SafetyProperty.Monotonicity, $"{node.Id} had voted for {promised.VotedFor} in term {promised.Term}",
                node.VotedFor.IsNone ? "it starts without a vote" : $"it starts with a vote for {node.VotedFor}");
        }

        _memories[node.Id] = new NodeMemory
        {
            Term = node.Term,
            CommitIndex = node.CommitIndex,
            Judged = node.CommitIndex,
            LastApplied = node.LastApplied,
            Promised = promised,
            Membership = node.Membership,
        };
    }

    /// <summary>Forgets the entries up to an index, which only exist in snapshots now.</summary>
    public void Forget(long upTo)
    {
        _entries.Forget(upTo);
        _committed.Forget(upTo);
        foreach (LogPosition position in _snapshots.Keys.Where(position => position.Index < upTo).ToArray())
        {
            _snapshots.Remove(position);
        }
    }

    /// <summary>Reports a node that has met a state which its own code considers impossible. It is not usable any more.</summary>
    /// <param name="input">The input that it was handling.</param>
    public void Failed(NodeId node, string input, string error, TimeSpan now)
    {
        _now = now;
        Report(SafetyProperty.NodeIntegrity, $"{node} was handling '{input}'", $"it failed: {error}");
    }

    /// <summary>Adds what another check has found.</summary>
    internal void Add(Violation violation)
    {
        _now = violation.Time;
        Report(violation.Property, violation.Fact, violation.Conflict);
    }

    /// <summary>A node has found, or has learned, that copies of the state differ.</summary>
    internal void Differed(NodeId node, string difference, TimeSpan now)
    {
        _now = now;
        Report(SafetyProperty.StateMachineSafety, "the nodes have applied the same entries", $"{node} reports: {difference}");
    }

    /// <summary>Checks the timestamps of a leader after its step. Only a world with one clock for all nodes can do that.</summary>
    internal void CheckTime(RaftNode leader, TimeSpan now)
    {
        if ((_time ??= new LogTimeCheck()).Stepped(leader, now) is var (fact, conflict))
        {
            _now = now;
            Report(SafetyProperty.Monotonicity, fact, conflict);
        }
    }

    /// <summary>Checks a node between inputs that share one output. What it commits depends on the membership before the next.</summary>
    public void Took(RaftNode node, TimeSpan now)
    {
        _now = now;
        ArgumentNullException.ThrowIfNull(node);
        NodeMemory memory = _memories[node.Id];
        CheckCommitted(NodeView.Of(node), memory);
        memory.Membership = node.Membership;
    }

    /// <summary>Checks a node after one or more inputs, with their output.</summary>
    public void Stepped(RaftNode node, NodeOutput output, TimeSpan now)
    {
        Stepped(NodeView.Of(node), OutputView.Of(output), output.Write?.Entries, CollectionsMarshal.AsSpan(output.Applied), now);
        foreach (Message message in output.Messages)
        {
            CheckPromise(node.Id, OutputView.PromiseOf(message));
        }
    }

    /// <param name="written">Null if the step writes nothing.</param>
    internal void Stepped(
        in NodeView node, in OutputView output, IReadOnlyList<ReadOnlyMemory<LogEntry>>? written,
        ReadOnlySpan<LogEntry> appliedEntries, TimeSpan now)
    {
        _now = now;
        NodeMemory memory = _memories[node.Id];
        CheckMonotonic(node, memory);
        if (node.Role == Role.Leader && (!memory.WasLeader || memory.Term != node.Term))
        {
            CheckElected(node);
        }

        if (output.Installed is { } installed)
        {
            CheckInstalled(node, installed);
        }

        if (written is not null)
        {
            CheckWrite(node, output, written, memory);
        }

        CheckCommitted(node, memory);
        long applied = output.Installed?.Index ?? memory.LastApplied;
        foreach (LogEntry entry in appliedEntries)
        {
            CheckApplied(node, applied, entry);
            applied = entry.Index;
        }

        memory.Term = node.Term;
        memory.CommitIndex = memory.Judged = node.CommitIndex;
        memory.LastApplied = node.LastApplied;
        memory.WasLeader = node.Role == Role.Leader;
        memory.Membership = node.Membership;
    }

    internal void CheckPromise(NodeId node, HardState promise)
    {
        NodeMemory memory = _memories[node];
        HardState before = memory.Promised;
        bool isVote = promise.Term == before.Term && !promise.VotedFor.IsNone;
        if (isVote && !before.VotedFor.IsNone && before.VotedFor != promise.VotedFor)
        {
            Report(
                SafetyProperty.Monotonicity, $"{node} had voted for {before.VotedFor} in term {before.Term}",
                $"it votes for {promise.VotedFor} in the same term");
        }

        if (isVote || promise.Term > before.Term)
        {
            memory.Promised = promise;
        }
    }

    private void CheckMonotonic(in NodeView node, NodeMemory memory)
    {
        if (node.Term < memory.Term || node.CommitIndex < memory.CommitIndex || node.LastApplied < memory.LastApplied
            || node.LastApplied > node.CommitIndex || node.CommitIndex > node.Log.LastIndex)
        {
            Report(
                SafetyProperty.Monotonicity,
                $"{node.Id} was in term {memory.Term}, commit {memory.CommitIndex}, applied {memory.LastApplied}",
                $"it is in term {node.Term}, commit {node.CommitIndex}, applied {node.LastApplied}, log end {node.Log.LastIndex}");
        }
    }

    private void CheckElected(in NodeView node)
    {
        if (!_leaders.TryAdd(node.Term, node.Id) && _leaders[node.Term] != node.Id)
        {
            Report(
                SafetyProperty.ElectionSafety, $"{_leaders[node.Term]} was elected in term {node.Term}", $"{node.Id} is elected in it too");
        }

        // An entry may be committed in a later term while the votes for this one are under way.
        if (_committed.LastBefore(node.Term) is { } committed
            && committed.Position.Index >= node.Log.Base.Index && !node.Log.Holds(committed.Position))
        {
            Report(
                SafetyProperty.LeaderCompleteness, $"entry {committed.Position} was committed in term {committed.InTerm}",
                $"{node.Id}, elected in term {node.Term}, does not hold it; its log ends at {node.Log.Last}",
                committed.Position.Index, node.Log.LastIndex);
        }
    }

    private void CheckWrite(in NodeView node, in OutputView write, IReadOnlyList<ReadOnlyMemory<LogEntry>> written, NodeMemory memory)
    {
        if (write.TruncateFrom != 0 && memory.WasLeader && node.Role == Role.Leader && memory.Term == node.Term)
        {
            Report(
                SafetyProperty.LeaderAppendOnly, $"{node.Id} leads term {node.Term}",
                $"it removes its entries from {write.TruncateFrom} on", write.TruncateFrom);
        }

        if (write.TruncateFrom != 0 && write.TruncateFrom <= memory.CommitIndex)
        {
            Report(
                SafetyProperty.CommittedOnQuorum, $"{node.Id} knows that entry {memory.CommitIndex} is committed",
                $"it removes its entries from {write.TruncateFrom} on", write.TruncateFrom, memory.CommitIndex);
        }

        if (write.Snapshot is { } snapshot)
        {
            CheckSnapshot(node, snapshot, write.Checksum);
        }

        foreach (ReadOnlyMemory<LogEntry> run in written)
        {
            foreach (LogEntry entry in run.Span)
            {
                long previousTerm = entry.Index <= node.Log.LastIndex ? node.Log.TermAt(entry.Index - 1) : 0;
                if (_entries.Conflict(entry, previousTerm, node.Id) is { } conflict)
                {
                    Report(
                        SafetyProperty.LogMatching, $"{node.Id} appends entry {entry.Position} after one of term {previousTerm}", conflict,
                        entry.Index);
                }
            }
        }
    }

    /// <summary>
    /// Compares what a node considers committed with the other nodes and the disks. The memory holds the membership before the input: one
    /// that the same input appended came after the commit.
    /// </summary>
    private void CheckCommitted(in NodeView node, NodeMemory memory)
    {
        long before = memory.Judged;
        if (node.CommitIndex <= before)
        {
            return;
        }

        memory.Judged = node.CommitIndex;

        // CheckInstalled covers the entries that a snapshot has replaced.
        // CheckMonotonic has reported a commit index beyond the log.
        long end = Math.Min(node.CommitIndex, node.Log.LastIndex);
        for (long index = Math.Max(before, node.Log.Base.Index) + 1; index <= end; index++)
        {
            LogEntry entry = node.Log[index];
            if (index > _committed.LastIndex)
            {
                _committed.Add(entry, node.Term);
            }
            else if (_committed.Find(index) is { } known && known.Position != entry.Position)
            {
                Report(
                    SafetyProperty.CommittedOnQuorum, $"entry {known.Position} was committed",
                    $"{node.Id} takes {entry.Position} for committed", index);
            }
        }

        if (node.Role == Role.Leader && end == node.CommitIndex)
        {
            LogPosition last = new(node.CommitIndex, node.Log.TermAt(node.CommitIndex));
            if (!memory.Membership.IsEmpty
                && !JudgedQuorums.Of(node.Variant).MeetElections(
                    memory.Membership, (disks, last), static (voter, at) => at.disks.Holds(voter, at.last)))
            {
                ReportHolders(node, last, memory.Membership);
            }
        }
    }

    private void ReportHolders(in NodeView leader, LogPosition entry, Membership members)
    {
        JudgedQuorums quorums = JudgedQuorums.Of(leader.Variant);
        bool Holds(NodeId voter) => disks.Holds(voter, entry);
        bool areNewEnough = quorums.MeetElections(members with { Outgoing = [] }, 0, (voter, _) => Holds(voter));
        ImmutableArray<NodeId> voters = areNewEnough ? members.Outgoing : members.Voters;
        string others =
            quorums.Variant is null ? "" : $", and {string.Join(' ', voters.Where(voter => !Holds(voter)))} can elect without it";
        Report(
            SafetyProperty.CommittedOnQuorum, $"{leader.Id} takes entry {entry} for committed",
            $"it is on {voters.Count(Holds)} of {voters.Length} disks{others}", entry.Index);
    }

    private void CheckSnapshot(in NodeView node, LogPosition snapshot, uint checksum)
    {
        if (snapshot.Index > node.LastApplied)
        {
            Report(
                SafetyProperty.SnapshotWithinApplied, $"{node.Id} has applied entry {node.LastApplied}",
                $"it writes down a snapshot to {snapshot}", node.LastApplied, snapshot.Index);
        }

        if (!_snapshots.TryAdd(snapshot, (checksum, node.Id)) && _snapshots[snapshot] is var known
            && known.Checksum != checksum)
        {
            Report(
                SafetyProperty.StateMachineSafety, $"{known.Node} had a state with checksum {known.Checksum:x8} at entry {snapshot}",
                $"{node.Id} has one with checksum {checksum:x8}", snapshot.Index);
        }
    }

    private void CheckInstalled(in NodeView node, LogPosition snapshot)
    {
        if (snapshot.Index > _committed.LastIndex
            || (_committed.Find(snapshot.Index) is { } known && known.Position != snapshot))
        {
            Report(
                SafetyProperty.StateMachineSafety,
                snapshot.Index > _committed.LastIndex
                    ? $"no entry after {_committed.LastIndex} was committed"
                    : $"entry {_committed.Find(snapshot.Index)?.Position} was committed",
                $"{node.Id} installs a snapshot to {snapshot}", snapshot.Index);
        }
    }

    private void CheckApplied(in NodeView node, long before, LogEntry entry)
    {
        if (entry.Index != before + 1)
        {
            Report(
                SafetyProperty.StateMachineSafety, $"{node.Id} has applied entry {before}", $"it applies entry {entry.Index} next",
                before, entry.Index);
        }

        CommittedEntry? known = _committed.Find(entry.Index);
        bool isSame = _committed.IsForgotten(entry.Index) || known?.IsSame(entry) == true;
        if (!isSame)
        {
            Report(
                SafetyProperty.StateMachineSafety,
                known is null ? $"no entry {entry.Index} was committed" : $"entry {known.Value.Position} was committed",
                $"{node.Id} applies {entry.Position}", entry.Index);
        }
    }

    private void Report(SafetyProperty property, string fact, string conflict, params long[] entries)
    {
        if (!_violations.Exists(violation => violation.Property == property))
        {
            _violations.Add(new Violation(property, _now, fact, conflict) { Entries = entries });
        }
    }
}
