namespace RaftOrleans.Lab;

/// <summary>Names the rules behind the facts of an event. A leader's progress is in no trace, and comes from its variables.</summary>
internal sealed class AppliedRules(TraceStep cause, List<TraceStep> effects, WatchedNode node, IReadOnlyList<NodeFact> facts)
{
    private NodeStatus Before => node.Before.Status;

    private NodeStatus After => node.After.Status;

    private TraceMessage? Received => cause.Event == TraceEvents.Recv ? cause.Message : null;

    private IEnumerable<TraceMessage> Sent => effects.Where(static effect => effect.Event == TraceEvents.Send).Select(static effect => effect.Message!);

    private bool HasCommitted => Has<NodeFact.Commits>();

    private bool HasAppended => facts.Any(static fact => fact is NodeFact.ChangesLog { Added.IsEmpty: false });

    /// <summary>Names no rule for a node with a planted bug, a variant or a user's code, which may have had other reasons.</summary>
    public static IReadOnlyList<PaperRule> Of(WatchedEvent happened, IReadOnlyList<NodeFact> facts) => happened switch
    {
        { HasStandardRules: false } or { Cause.Event: TraceEvents.Start or TraceEvents.Wipe } => [],
        { Cause.Event: TraceEvents.Crash or TraceEvents.Restart } => [PaperRule.Volatile],
        { Cause: { } cause, Node: { } node } =>
            [.. new AppliedRules(cause, happened.Effects, node, facts).All().Where(one => one.Applies).Select(one => one.Rule)],
        _ => [],
    };

    private (PaperRule Rule, bool Applies)[] All() =>
    [
        (PaperRule.HigherTerm, Has<NodeFact.EntersTerm>()),
        (PaperRule.Persist, cause.Event == TraceEvents.Synced && Sent.Any(static sent => sent.Type is "RV" or "RVR" or "AER")),
        .. OfCandidate(),
        .. Received?.Type == "RV" ? OfVoter() : [],
        .. Received is { Type: "AE" } append ? OfFollower(append) : [],
        .. After.Role == Role.Leader ? OfLeader() : [],
        (PaperRule.Snapshot, Has(TraceKind.SnapshotSent) || Has(TraceKind.SnapshotInstalled)),
        (PaperRule.Apply, After.LastApplied > Math.Max(Before.LastApplied, Has(TraceKind.SnapshotInstalled) ? After.SnapshotIndex : 0)),
    ];

    private (PaperRule, bool)[] OfCandidate()
    {
        bool stands = facts.Any(static fact => fact is NodeFact.Stands { IsPreVote: false });
        bool hasTimedOut = cause.Event == TraceEvents.Timeout;
        return
        [
            (PaperRule.PreVote, Received?.Type is "PV" or "PVR" || Sent.Any(static sent => sent.Type == "PV")),
            (PaperRule.TimeOut, stands && hasTimedOut && Before.Role == Role.Follower),
            (PaperRule.StandAgain, stands && hasTimedOut && Before.Role == Role.Candidate),
            (PaperRule.Stand, stands),
            (PaperRule.CountVote, Received?.Type == "RVR" && After.Role == Role.Candidate),
        ];
    }

    private (PaperRule, bool)[] OfVoter() =>
    [
        (PaperRule.Vote, Has<NodeFact.Votes>()),
        .. facts.OfType<NodeFact.RefusesVote>().Where(static refusal => refusal.Rule is not null).Select(refusal => (refusal.Rule!, true)),
    ];

    private (PaperRule, bool)[] OfFollower(TraceMessage append)
    {
        bool follows = append.Term == After.Term && After.Role == Role.Follower;
        return
        [
            (PaperRule.Concede, follows && Before.Term == After.Term && facts.Any(IsConcession)),
            .. facts.OfType<NodeFact.RefusesEntries>().Select(static refusal => (refusal.Rule, true)),
            (PaperRule.StayFollower, follows && !Has<NodeFact.RefusesEntries>() && !HasAppended && !HasCommitted),
            (PaperRule.Truncate, facts.Any(static fact => fact is NodeFact.ChangesLog { Removed.IsEmpty: false })),
            (PaperRule.Append, HasAppended),
            (PaperRule.FollowCommit, HasCommitted),
        ];

        static bool IsConcession(NodeFact fact) => fact is NodeFact.BecomesFollower { Was: Role.Candidate };
    }

    private (PaperRule, bool)[] OfLeader()
    {
        bool isNew = Has<NodeFact.Leads>();
        (PeerStatus Old, PeerStatus New)[] peers = [.. Before.Peers.Join(After.Peers, static peer => peer.Id, static peer => peer.Id, static (old, now) => (old, now))];
        PeerStatus[] matched = [.. peers.Where(static peer => peer.New.MatchIndex > peer.Old.MatchIndex).Select(static peer => peer.New)];
        return
        [
            (PaperRule.Win, isNew),
            (PaperRule.NoOp, isNew),
            (PaperRule.Accept, cause.Event == TraceEvents.Client && HasAppended),
            (PaperRule.Heartbeat, cause.Event == TraceEvents.Tick && Sent.Any(static sent => sent is { Type: "AE", Count: 0 })),
            (PaperRule.Match, matched.Length > 0),
            (PaperRule.BackUp, Received is { Type: "AER", Ok: false } && peers.Any(static peer => peer.New.NextIndex < peer.Old.NextIndex)),
            (PaperRule.Replicate, Sent.Any(static sent => sent is { Type: "AE", Count: > 0 })),
            (PaperRule.Pipeline, peers.Any(static peer => peer.New.NextIndex > Math.Max(peer.Old.NextIndex, peer.New.MatchIndex + 1))),
            (PaperRule.Commit, HasCommitted),
            (PaperRule.OldEntry, matched.Any(peer => IsOldEntryOnQuorum(peer.MatchIndex))),
        ];
    }

    private bool IsOldEntryOnQuorum(long index) => index > After.CommitIndex && node.After.Terms?.TermAt(index) < After.Term
        && Quorum.ToCommit(After.Membership!, variant: null)
            .IsMetBy([After.Id, .. After.Peers.Where(peer => peer.MatchIndex >= index).Select(peer => peer.Id)]);

    private bool Has<TFact>() => facts.OfType<TFact>().Any();

    private bool Has(TraceKind remark) => facts.Any(fact => fact.Step.Event == remark.ToString());
}
