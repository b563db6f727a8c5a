namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Tells on the first screen what happens in a group, and proposes what to try next: an election, a write, a split network. It follows the
/// group, whatever its options and whatever users do to it.
/// </summary>
internal sealed class StartStory
{
    private readonly HashSet<StartChapter> _done = [];
    private StartGroup? _before;
    private Topic _topic;

    /// <summary>The latest node that led a majority, in its term.</summary>
    private (NodeId Node, long Term) _leader;
    private StartElection _election = new(NodeId.None, TimeSpan.Zero);

    /// <summary>The nodes that have crashed, or run again.</summary>
    private NodeId[] _changed = [];

    private StartWrites _writes = new();

    /// <summary>The node that led when the network split. It survives a rewind, because a replay may begin after the split.</summary>
    private NodeId _beforeSplit;

    private enum Topic
    {
        Leader,
        Elected,
        Write,
        Crash,
        Return,
        Healed,
    }

    /// <summary>Notes which timer the user expects to run out first.</summary>
    public void Guess(NodeId node) => _election = _election with { Guess = node };

    /// <param name="logs">The newest entries of all logs, or null where they are not known yet.</param>
    public StartScene Look(GroupSample sample, LogWindow? logs)
    {
        StartGroup group = new(sample);
        if (sample.Time < _before?.Sample.Time)
        {
            // The world was rewound, so what was told has not happened.
            (_before, _topic, _leader, _writes) = (null, Topic.Leader, default, new StartWrites());
        }

        NoteFaults(group);
        NoteLeader(group);
        NoteWrites(group, logs);
        _before = group;
        StartPlan plan = new(new HashSet<StartChapter>(_done), _topic == Topic.Write && !_writes.Latest!.IsCommitted, _writes.IsInSplit);
        return new StartScene(Tell(group), plan.Next(group), CanGuess(group) ? [.. group.Running.Select(static node => node.Id)] : [], plan.Done)
        {
            Messages = MessagesOf(group),
            Calls = [.. CallsOf(group)],
            Replaced = _topic == Topic.Healed && group is { IsSplit: false, LeaderOfMost: not null } && _writes.Rival is { Holders: [] } rival
                ? (_beforeSplit.WithoutIncarnation(), rival.Index)
                : null,
            HasSteppedDown = HasSteppedDown(group),
        };
    }

    private IReadOnlyList<NamedMessage> MessagesOf(StartGroup group) => group.LeaderOfMost is not { } leader ? StartMessages.OfElection(group) : _topic switch
    {
        Topic.Leader when !group.IsSplit => StartMessages.Heartbeats(group, leader),
        Topic.Write when _writes.Latest is { IsCommitted: false } entry => StartMessages.Entries(group, leader, entry.Words),
        Topic.Return or Topic.Healed => StartMessages.Entries(group, leader, ClusterTexts.LegendAppend),
        _ => [],
    };

    private IEnumerable<ClientCall> CallsOf(StartGroup group)
    {
        ClientCall? stuck = group.IsSplit && _writes.Rival is { } rival && rival.Holders.Contains(_beforeSplit)
            ? new ClientCall(_beforeSplit, rival.Words, IsAnswered: false)
            : null;
        if (stuck is not null)
        {
            yield return stuck;
        }

        if (group.LeaderOfMost is { } leader && (_topic == Topic.Write || stuck is null))
        {
            StartEntry? entry = _topic == Topic.Write ? _writes.Latest : null;
            yield return new ClientCall(leader.Id, entry?.Words, entry?.IsCommitted == true);
        }
    }

    /// <summary>Whether several nodes wait for their timers, and the user has not guessed yet.</summary>
    private bool CanGuess(StartGroup group) => _election.Guess.IsNone
        && group is { LargeSide: not null, LeaderOfMost: null, IsSplit: false, Candidates.Count: 0, Running.Count: > 1 };

    private void NoteLeader(StartGroup group)
    {
        NodeStatus? leader = group.LeaderOfMost;
        _beforeSplit = group.LeaderOfFew?.Id ?? (group.IsSplit && _before is { IsSplit: false } ? _before.LeaderOfMost?.Id : null) ?? _beforeSplit;
        bool isNew = leader is not null && _leader != (leader.Id, leader.Term);
        if (_before is { } before && before.LeaderOfMost is { } last && (leader is null || isNew))
        {
            _election = new StartElection(last.Id, before.Sample.Time);
        }
        else if (_before is null && leader is null)
        {
            _election = new StartElection(NodeId.None, group.Sample.Time);
        }

        if (leader is null || isNew)
        {
            _election = _election.With(group.Sample.Events);
        }

        if (isNew)
        {
            if (_before is not null)
            {
                _topic = Topic.Elected;
            }

            if (!_leader.Node.IsNone)
            {
                _done.Add(StartChapter.Election);
            }

            _leader = (leader!.Id, leader.Term);
        }
    }

    private void NoteFaults(StartGroup group)
    {
        if (_before is not { } before)
        {
            return;
        }

        if (before.IsSplit && !group.IsSplit)
        {
            _topic = Topic.Healed;
            _done.Add(StartChapter.Split);
        }
        else if (!before.IsSplit && group.IsSplit)
        {
            _topic = Topic.Leader;
            _writes.BeginSplit();
        }

        // A leader sends nothing to a node that was removed, or has returned without its disk.
        NodeId[] back = [.. before.Crashed.Except(group.Crashed).Except(Effects.Strangers(group.Sample.Status))
            .Intersect(group.Sample.Status.Nodes.Select(static node => node.Id))];
        NodeId[] crashed = [.. group.Crashed.Except(before.Crashed)];
        if (back.Length > 0)
        {
            // Several nodes start one after the other.
            (_topic, _changed) = (Topic.Return, _topic == Topic.Return ? [.. _changed.Except(crashed).Union(back)] : back);
        }
        else if (crashed.Length > 0 && group.LeaderOfMost is not null)
        {
            (_topic, _changed) = (Topic.Crash, crashed);
        }
        else if (_topic == Topic.Crash && !_changed.Any(group.Crashed.Contains))
        {
            _topic = Topic.Leader;
        }
    }

    private void NoteWrites(StartGroup group, LogWindow? logs)
    {
        if (logs is not null && _writes.Note(group, logs))
        {
            _topic = Topic.Write;
        }

        if (_topic == Topic.Write && _writes.Latest!.IsCommitted)
        {
            _done.Add(StartChapter.Write);
        }
    }

    private string Tell(StartGroup group) => group switch
    {
        { Running.Count: 0 } => StartTexts.NobodyRuns,

        // The other sentences explain majorities by their numbers.
        { Sample.Status.Variant: not null } => ClusterTexts.Hint(group.Sample, isSlow: false, isInviting: false),
        { LargeSide: null, IsSplit: true } => StartTexts.NoLargeSide(group),
        { LargeSide: null } => StartTexts.TooFew(group),
        { LeaderOfMost: null } => TellElection(group),
        { IsSplit: true } => TellSplit(group, group.LeaderOfMost),
        _ => TellLeader(group, group.LeaderOfMost),
    };

    private string TellElection(StartGroup group)
    {
        NodeStatus[] candidates = [.. group.Candidates.Where(node => group.LargeSide!.Contains(node.Id))];
        return candidates.Length > 0 ? StartTexts.Candidates(group, candidates, _election)
            : group.IsSplit ? StartTexts.Cut(group)
            : !_election.Guess.IsNone ? StartTexts.Guessed(_election.Guess)
            : StartTexts.WhoIsFirst(group.Crashed.Contains(_election.Lost) ? _election.Lost : NodeId.None);
    }

    private string TellSplit(StartGroup group, NodeStatus leader) => (_topic == Topic.Write ? _writes.Latest : null, _writes.Rival) switch
    {
        ({ } kept, { } rival) => StartTexts.Rivals(group, kept, rival),
        ({ } kept, null) => StartTexts.Write(group, kept, leader.Id),
        _ when HasSteppedDown(group) => StartTexts.SteppedDown(group, leader, _beforeSplit, _writes.Rival),
        (null, { } rival) when _topic != Topic.Elected || !group.Sample.Options.CheckQuorum => StartTexts.Rival(group, rival),
        _ when group.LeaderOfFew is { } old => StartTexts.TwoLeaders(group, leader, old),
        _ when _topic != Topic.Elected => StartTexts.LeadsOn(leader.Id),
        _ => StartTexts.Elected(group, leader, _election),
    };

    private string TellLeader(StartGroup group, NodeStatus leader) => _topic switch
    {
        Topic.Elected => StartTexts.Elected(group, leader, _election),
        Topic.Write when _writes.Latest is { } entry => StartTexts.Write(group, entry, leader.Id),
        Topic.Crash => StartTexts.Crashed(group, _changed, leader.Id),
        Topic.Return => StartTexts.Returned(_changed, leader.Id, _changed.All(node => node == leader.Id || HasAll(leader, node))),
        Topic.Healed => _writes.Rival is { } rival
            ? StartTexts.Healed(leader, rival)
            : StartTexts.Healed(leader.Id, group.Running.All(node => node.Id == leader.Id || HasAll(leader, node.Id))),
        _ => StartTexts.Leads(group, leader.Id),
    };

    /// <summary>Whether a former leader that is cut off has noticed it.</summary>
    private bool HasSteppedDown(StartGroup group) => _topic == Topic.Elected
        && group is { IsSplit: true, Sample.Options.CheckQuorum: true, LeaderOfFew: null, LeaderOfMost: not null, LargeSide: { } side }
        && !side.Contains(_beforeSplit) && group.Running.Any(node => node.Id == _beforeSplit);

    private static bool HasAll(NodeStatus leader, NodeId node) =>
        leader.Peers.FirstOrDefault(peer => peer.Id == node) is { } known && known.MatchIndex == leader.LastIndex;
}
