namespace RaftOrleans.Lab;

/// <summary>Finds the rules that a node has followed in an event, from its input, its remarks, its messages, and its state before and after.</summary>
internal sealed class AppliedRules(TraceStep cause, List<TraceStep> effects, WatchedNode node)
{
    private NodeStatus Before => node.Before.Status;

    private NodeStatus After => node.After.Status;

    private TraceMessage? Received => cause.Event == TraceEvents.Recv ? cause.Message : null;

    private IEnumerable<TraceMessage> Sent => effects.Where(static effect => effect.Event == TraceEvents.Send).Select(static effect => effect.Message!);

    private bool HasCommitted => After.CommitIndex > Before.CommitIndex;

    private bool HasAppended => After.LastIndex > Before.LastIndex || node.After.LastTerm != node.Before.LastTerm;

    /// <summary>Names no rule for a node with a planted bug or a user's code, which may have had other reasons.</summary>
    public static IReadOnlyList<PaperRule> Of(WatchedEvent happened) => happened switch
    {
        { HasStandardRules: false } or { Cause.Event: TraceEvents.Start or TraceEvents.Wipe } => [],
        { Cause.Event: TraceEvents.Crash or TraceEvents.Restart } => [PaperRule.Volatile],
        { Cause: { } cause, Node: { } node } =>
            [.. new AppliedRules(cause, happened.Effects, node).All().Where(static one => one.Applies).Select(static one => one.Rule)],
        _ => [],
    };

    private (PaperRule Rule, bool Applies)[] All() =>
    [
        (PaperRule.HigherTerm, Received is { } message && After.Term > Before.Term && After.Term == message.Term && After.VotedFor != After.Id),
        (PaperRule.Persist, cause.Event == TraceEvents.Synced && Sent.Any(static sent => sent.Type is "RV" or "RVR" or "AER")),
        .. OfCandidate(),
        .. Received is { Type: "RV" } request && !Has(TraceKind.MessageIgnored) ? OfVoter(request) : [],
        .. Received is { Type: "AE" } append ? OfFollower(append) : [],
        .. After.Role == Role.Leader ? OfLeader() : [],
        (PaperRule.Snapshot, Has(TraceKind.SnapshotSent) || Has(TraceKind.SnapshotInstalled)),
        (PaperRule.Apply, After.LastApplied > Math.Max(Before.LastApplied, Has(TraceKind.SnapshotInstalled) ? After.SnapshotIndex : 0)),
    ];

    private (PaperRule, bool)[] OfCandidate()
    {
        bool stands = After.Term > Before.Term && After.VotedFor == After.Id;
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

    private (PaperRule, bool)[] OfVoter(TraceMessage request)
    {
        bool isCurrent = request.Term == After.Term;
        bool isDenied = isCurrent && After.VotedFor != request.From;
        bool isBehind = request.LastLogTerm < node.Before.LastTerm || (request.LastLogTerm == node.Before.LastTerm && request.LastLogIndex < Before.LastIndex);
        return
        [
            (PaperRule.OldCandidate, request.Term < Before.Term),
            (PaperRule.Vote, isCurrent && !isDenied && !isBehind),
            (PaperRule.LogBehind, isCurrent && isBehind),
            (PaperRule.OneVote, isDenied && !isBehind && !After.VotedFor.IsNone),
        ];
    }

    private (PaperRule, bool)[] OfFollower(TraceMessage append)
    {
        bool follows = append.Term == After.Term && After.Role == Role.Follower;
        bool isRefused = effects.Exists(effect => effect.Event == nameof(TraceKind.AppendRefused) && effect.Peer == append.From && effect.Index == append.Previous);
        return
        [
            (PaperRule.OldLeader, append.Term < Before.Term),
            (PaperRule.Concede, follows && Before.Role == Role.Candidate && Before.Term == After.Term),
            (PaperRule.StayFollower, follows && !isRefused && !HasAppended && !HasCommitted),
            (PaperRule.Mismatch, follows && isRefused),
            (PaperRule.Truncate, Has(TraceKind.LogTruncated)),
            (PaperRule.Append, HasAppended),
            (PaperRule.FollowCommit, HasCommitted),
        ];
    }

    private (PaperRule, bool)[] OfLeader()
    {
        bool isNew = Before.Role != Role.Leader;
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
            (PaperRule.Commit, effects.Exists(static effect => effect.Event == TraceEvents.Commit)),
            (PaperRule.OldEntry, matched.Any(peer => peer.MatchIndex > After.CommitIndex && peer.MatchIndex < node.After.LastTermStart && IsOnMajority(peer.MatchIndex))),
        ];
    }

    private bool IsOnMajority(long index) =>
        GroupMembers.IsMajority(After.Membership!, After.Peers.Where(peer => peer.MatchIndex >= index).Select(static peer => peer.Id).Append(After.Id));

    private bool Has(TraceKind remark) => effects.Exists(effect => effect.Event == remark.ToString());
}
