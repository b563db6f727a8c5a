namespace RaftOrleans.Lab;

/// <summary>Judges logs by their lines. It keeps only the latest entries, and says where logs grew faster than it could read.</summary>
internal sealed class LogObserver(Findings findings)
{
    private const int MaxEntries = 20_000;

    private readonly SortedDictionary<(long Index, long Term), Seen> _entries = [];
    private readonly SortedDictionary<long, Seen> _committed = [];
    private readonly SortedDictionary<long, Seen> _applied = [];
    private readonly HashSet<NodeId> _nodes = [];
    private readonly HashSet<long> _judgedTerms = [];
    private long _compared;
    private long _comparedCommitted;
    private long _comparedApplied;
    private long _skipped;

    public void Skip(long entries) => _skipped += entries;

    public void See(LogObservation sight)
    {
        _nodes.Add(sight.Node);
        LogLine? previous = null;
        foreach (LogLine line in sight.Lines)
        {
            Seen seen = new(sight.Node, line, previous?.Term, sight.After.Term);
            Match(seen, sight.Time);
            if (line.Committed)
            {
                Agree(_committed, seen, sight.Time, SafetyProperty.CommittedOnQuorum, "considers committed", ref _comparedCommitted);
            }

            // The state machine may have gone on since; what it had applied before the log was read it has applied.
            if (line.Committed && line.Index <= sight.Before.LastApplied)
            {
                Agree(_applied, seen, sight.Time, SafetyProperty.StateMachineSafety, "has applied", ref _comparedApplied);
            }

            previous = line;
        }

        if (sight.LedTerm > 0 && sight.Lines.Count > 0)
        {
            JudgeLeader(sight);
        }

        Forget(_entries);
        Forget(_committed);
        Forget(_applied);
    }

    public IEnumerable<PropertyCheck> Checks()
    {
        string? skipped = _skipped == 0 ? null
            : $"the logs grew faster than they could be read: {Plural.Of(_skipped, "entry")} went unchecked";
        string? few = skipped ?? (_nodes.Count < 2 ? "fewer than two logs have been seen so far" : null);
        yield return findings.Check(SafetyProperty.LogMatching, Compared(_compared, "entry"), few ?? Nothing(_compared));
        yield return findings.Check(
            SafetyProperty.LeaderCompleteness,
            $"{Plural.Of(_judgedTerms.Count, "leader")} had all previously committed entries",
            skipped ?? (_judgedTerms.Count == 0 ? "the leader has not changed since this check began" : null));
        yield return findings.Check(
            SafetyProperty.StateMachineSafety, Compared(_comparedApplied, "applied entry"), few ?? Nothing(_comparedApplied));
        yield return findings.Check(
            SafetyProperty.CommittedOnQuorum,
            $"{Compared(_comparedCommitted, "committed entry")}; the number of disks that hold them is not visible from outside",
            few ?? Nothing(_comparedCommitted));
    }

    private static string Compared(long count, string what) =>
        $"{Plural.Of(count, what)} {(count == 1 ? "was" : "were")} compared with the other logs";

    private static string? Nothing(long compared) => compared == 0 ? "no entry was seen in two logs yet" : null;

    /// <summary>Each look reads the latest entries again, but an entry counts once.</summary>
    private static void Count(Seen known, Seen seen, ref long compared)
    {
        if (known.Node != seen.Node && !known.IsCounted)
        {
            known.IsCounted = true;
            compared++;
        }
    }

    private static void Forget<TKey>(SortedDictionary<TKey, Seen> seen)
        where TKey : notnull
    {
        while (seen.Count > MaxEntries)
        {
            seen.Remove(seen.First().Key);
        }
    }

    private void Match(Seen seen, TimeSpan time)
    {
        if (!_entries.TryGetValue((seen.Line.Index, seen.Line.Term), out Seen? known))
        {
            _entries.Add((seen.Line.Index, seen.Line.Term), seen with { });
            return;
        }

        Count(known, seen, ref _compared);
        bool isAfterSame = known.PreviousTerm is null || seen.PreviousTerm is null || known.PreviousTerm == seen.PreviousTerm;
        if (!known.IsSame(seen) || !isAfterSame)
        {
            findings.Report(SafetyProperty.LogMatching, time, $"{known.Node} holds {known}", $"{seen.Node} holds {seen}");
        }
        else if (known.PreviousTerm is null && seen.PreviousTerm is not null)
        {
            _entries[(seen.Line.Index, seen.Line.Term)] = seen with { IsCounted = known.IsCounted };
        }
    }

    private void Agree(SortedDictionary<long, Seen> all, Seen seen, TimeSpan time, SafetyProperty property, string does, ref long compared)
    {
        if (!all.TryGetValue(seen.Line.Index, out Seen? known))
        {
            all.Add(seen.Line.Index, seen with { });
            return;
        }

        Count(known, seen, ref compared);
        if (!known.IsSame(seen) || known.Line.Term != seen.Line.Term)
        {
            findings.Report(property, time, $"{known.Node} {does} {known}", $"{seen.Node} {does} {seen}");
        }
        else if (seen.TermAtMost < known.TermAtMost)
        {
            all[seen.Line.Index] = seen with { IsCounted = known.IsCounted };
        }
    }

    /// <summary>A leader holds what earlier terms committed: at the latest in the term of the node that knew of the commit.</summary>
    private void JudgeLeader(LogObservation sight)
    {
        Dictionary<long, LogLine> lines = sight.Lines.ToDictionary(line => line.Index);
        (long first, long last) = (sight.Lines[0].Index, sight.Lines[^1].Index);
        bool hasJudged = false;
        foreach (Seen committed in _committed.Values.Reverse().TakeWhile(seen => seen.Line.Index >= first))
        {
            long index = committed.Line.Index;
            if (committed.TermAtMost >= sight.LedTerm || (index > last && !sight.IsToEnd))
            {
                continue;
            }

            hasJudged = true;
            bool isThere = lines.TryGetValue(index, out LogLine? line);
            if (!isThere || line!.Term != committed.Line.Term)
            {
                findings.Report(
                    SafetyProperty.LeaderCompleteness, sight.Time,
                    $"{committed.Node}, in term {committed.TermAtMost}, knew that {committed} is committed",
                    $"{sight.Node} leads term {sight.LedTerm} and does not hold it");
            }
        }

        if (hasJudged)
        {
            _judgedTerms.Add(sight.LedTerm);
        }
    }

    /// <param name="PreviousTerm">Term of the entry before it; null where that was not seen.</param>
    /// <param name="TermAtMost">The node was in this term or an earlier one.</param>
    private sealed record Seen(NodeId Node, LogLine Line, long? PreviousTerm, long TermAtMost)
    {
        /// <summary>Each table has its own copy, because it counts for itself.</summary>
        public bool IsCounted { get; set; }

        public bool IsSame(Seen other) => Line.Kind == other.Line.Kind && Line.Command == other.Line.Command;

        public override string ToString() =>
            $"entry {Line.Index} of term {Line.Term} ({Line.Command}){(PreviousTerm is { } term ? $" after one of term {term}" : "")}";
    }
}

/// <summary>A part of a node's log, read between two looks at the node. What both looks show was true while the log was read.</summary>
/// <param name="Lines">The entries, in order and without gaps.</param>
/// <param name="IsToEnd">Whether the log ended with the last of them.</param>
internal sealed record LogObservation(NodeStatus Before, NodeStatus After, IReadOnlyList<LogLine> Lines, bool IsToEnd, TimeSpan Time)
{
    public NodeId Node => After.Id;

    /// <summary>The term that the node led while the log was read; 0 where it did not certainly lead all the time.</summary>
    public long LedTerm => Before is { Role: Role.Leader } && After is { Role: Role.Leader } && Before.Term == After.Term ? After.Term : 0;
}
