namespace RaftOrleans.Lab;

/// <summary>
/// Judges whether term, vote, commit index or applied index go back. A restarted node may have less, and its event can be late, so a
/// suspicion waits for it.
/// </summary>
internal sealed class ProgressObserver(Findings findings)
{
    private const int LooksToConfirm = 4;

    private static readonly HashSet<string> Interrupts =
        ["Started", "Restarted", "Crashed", "Failed", "Wiped", "Added", "Duplicated", "Fenced", "LostRecords"];

    private readonly Dictionary<NodeId, NodeStatus> _last = [];
    private readonly Dictionary<NodeId, (Violation Violation, long Look)> _suspicions = [];
    private long _looks;

    public void See(LabEvent happened)
    {
        if (happened.Kind == LabEventKind.Process && Interrupts.Contains(happened.Name))
        {
            _last.Remove(happened.Node);
            _suspicions.Remove(happened.Node);
        }
        else if (happened.Kind == LabEventKind.Lost)
        {
            // It may have been the start of any of them.
            _last.Clear();
            _suspicions.Clear();
        }
    }

    public void See(GroupStatus status)
    {
        _looks++;
        foreach (NodeStatus node in status.Nodes)
        {
            bool goesOn = _last.Remove(node.Id, out NodeStatus? before) && before.Silo == node.Silo;
            if (node.Health is not (NodeHealth.Running or NodeHealth.Paused))
            {
                continue;
            }

            _last.Add(node.Id, node);
            if (goesOn && WhatWentBack(before!, node) is var (was, now))
            {
                Violation violation = new(SafetyProperty.Monotonicity, status.Time, $"{node.Id} had {was}", $"it has {now}");
                _suspicions.TryAdd(node.Id, (violation, _looks));
            }
        }

        foreach ((NodeId node, (Violation violation, long look)) in _suspicions.Where(one => _looks - one.Value.Look >= LooksToConfirm).ToArray())
        {
            findings.Report(violation.Property, violation.Time, violation.Fact, violation.Conflict);
            _suspicions.Remove(node);
        }
    }

    public PropertyCheck Check() => findings.Check(
        SafetyProperty.Monotonicity,
        $"no value decreased in {Plural.Of(_looks, "sample")} of the nodes; changes between samples are not visible",
        _looks < 2 ? "the nodes have not been sampled twice yet" : null);

    private static (string Was, string Now)? WhatWentBack(NodeStatus before, NodeStatus now)
    {
        if (before.Term == now.Term && !before.VotedFor.IsNone && before.VotedFor != now.VotedFor)
        {
            return ($"voted for {before.VotedFor} in term {before.Term}", now.VotedFor.IsNone ? "no vote there" : $"a vote for {now.VotedFor}");
        }

        return now.Term < before.Term ? (Words("term", before.Term), Words("term", now.Term))
            : now.CommitIndex < before.CommitIndex ? (Words("commit index", before.CommitIndex), Words("commit index", now.CommitIndex))
            : now.LastApplied < before.LastApplied ? (Words("applied index", before.LastApplied), Words("applied index", now.LastApplied))
            : null;

        static string Words(string what, long number) => $"{what} {number}";
    }
}

/// <summary>Judges leaders by the events of their nodes. Events have no gaps, so it is known if an election may have been missed.</summary>
internal sealed class ElectionObserver(Findings findings)
{
    private const int MaxTerms = 1_000;

    private readonly SortedDictionary<long, NodeId> _leaders = [];
    private bool _hasBegun;
    private bool _hasGap;
    private long _elections;

    public void See(LabEvent happened)
    {
        if (happened.Kind == LabEventKind.Lost)
        {
            // Events before the first one that was read are not missing.
            _hasGap |= _hasBegun;
            return;
        }

        _hasBegun = true;
        if (LabEvents.IsElection(happened))
        {
            Lead(happened.Node, happened.Term, happened.Time);
        }
        else if (happened.Name == nameof(TraceKind.LogTruncated) && _leaders.GetValueOrDefault(happened.Term) == happened.Node)
        {
            findings.Report(
                SafetyProperty.LeaderAppendOnly, happened.Time,
                $"{happened.Node} was elected in term {happened.Term}", happened.Details);
        }
    }

    public void See(GroupStatus status)
    {
        foreach (NodeStatus node in status.Nodes.Where(node => node is { Health: NodeHealth.Running, Role: Role.Leader }))
        {
            Lead(node.Id, node.Term, status.Time);
        }
    }

    public IEnumerable<PropertyCheck> Checks()
    {
        string? unsure = _hasGap ? "events were lost, so an election may have gone unseen"
            : _elections == 0 ? "no election has been seen yet"
            : null;
        string seen = _elections == 1 ? "1 election was seen" : $"{_elections} elections were seen";
        yield return findings.Check(SafetyProperty.ElectionSafety, $"{seen}, and each term had one leader", unsure);
        yield return findings.Check(SafetyProperty.LeaderAppendOnly, $"{seen}, and no leader removed an entry", unsure);
    }

    private void Lead(NodeId node, long term, TimeSpan time)
    {
        if (!_leaders.TryGetValue(term, out NodeId known))
        {
            _leaders.Add(term, node);
            _elections++;
            if (_leaders.Count > MaxTerms)
            {
                _leaders.Remove(_leaders.First().Key);
            }
        }
        else if (known != node)
        {
            findings.Report(
                SafetyProperty.ElectionSafety, time,
                $"{known} was elected in term {term}",
                $"{node} is elected in it too");
        }
    }
}
