namespace RaftOrleans.Web.Dashboard;

/// <summary>
/// Explains the steps of nodes, with the section of the paper. It knows only the steps, not the scenario, and explains repetitions once.
/// </summary>
/// <param name="isBusy">Whether clients write all the time, so that single entries are not worth a line.</param>
/// <param name="isAlone">Whether to tell faults of network, disks and clocks too, because no scenario does.</param>
/// <param name="isBroken">Whether the nodes have a bug, so that what they say of others may be wrong.</param>
public sealed partial class LessonNarrator(bool isBusy, bool isAlone = false, bool isBroken = false)
{
    private const int MaxFailedElections = 4;

    private readonly HashSet<(string What, NodeId Node, NodeId Peer, long Number)> _told = [];
    private readonly RunWitness _witness = new();

    /// <summary>Number of faults and repairs: after each, a commit is worth a line again.</summary>
    private long _changes;

    /// <summary>Elections in a row that no node has won. After a few of them the next ones say nothing new.</summary>
    private int _failedElections;

    public IEnumerable<LessonLine> Tell(IReadOnlyList<TraceStep> atOnce)
    {
        List<LessonLine> lines = [];
        TraceStep[] begun = [.. atOnce.Where(static step => step.Event == TraceEvents.Start)];
        foreach (TraceStep step in atOnce)
        {
            _witness.Take(step);
            if (begun is [var first, ..] && ReferenceEquals(step, first))
            {
                lines.Add(new LessonLine(LessonTexts.Begin(begun), LessonTexts.Elections) { Nodes = [.. begun.Select(static one => one.Node)] });
            }

            if (Tell(step, atOnce) is { } line)
            {
                lines.Add(line with { Event = step.Event, Message = LessonSpotlight.MessageOf(step), Nodes = NodesOf(step, atOnce) });
            }

            if (isBroken && _witness.Suspicion(step) is { } suspicion)
            {
                lines.Add(new LessonLine($"{suspicion}.") { Nodes = NodesOf(step, atOnce) });
            }
        }

        return lines;
    }

    private LessonLine? Tell(TraceStep step, IReadOnlyList<TraceStep> atOnce) => step.Event switch
    {
        nameof(TraceKind.ElectionStarted) or nameof(TraceKind.VoteGranted) or nameof(TraceKind.VoteRefused) or nameof(TraceKind.VoteReceived)
            or TraceEvents.Leader or TraceEvents.Role or nameof(TraceKind.LeaderChanged) => TellElection(step, atOnce),
        TraceEvents.Send or TraceEvents.Commit or nameof(TraceKind.AppendRefused) or nameof(TraceKind.LogTruncated) => TellReplication(step, atOnce),
        nameof(TraceKind.SnapshotTaken) or nameof(TraceKind.SnapshotSent) or nameof(TraceKind.SnapshotInstalled) =>
            IsNew(step, step.Event == nameof(TraceKind.SnapshotTaken) && isBusy ? 0 : step.Index) ? new(LessonTexts.Snapshot(step), LessonTexts.Snapshots) : null,
        nameof(TraceKind.MembershipChanged) =>
            _told.Add((step.Event, default, default, step.Index)) ? new(isBroken ? LessonTexts.HoldsMembership(step) : LessonTexts.Membership(step), LessonTexts.Memberships) : null,
        nameof(TraceKind.TransferStarted) or nameof(TraceKind.TransferEnded) => new(LessonTexts.Transfer(step), LessonTexts.Transfers),
        nameof(TraceKind.MessageIgnored) =>
            IsNew(step, _changes) ? Small(LessonTexts.Ignored(step), step.IgnoredCandidate is null ? null : LessonTexts.Stickiness) : null,
        nameof(TraceKind.ReadRefused) or nameof(TraceKind.ProposalRefused) =>
            !isBusy && IsNew(step, _changes) ? new(LessonTexts.Refused(step), LessonTexts.Clients) : null,
        nameof(TraceKind.ReadConfirmed) => !isBusy && IsNew(step, _changes) ? Small(LessonTexts.ReadConfirmed(step), LessonTexts.Reads) : null,
        TraceEvents.Client => isBusy ? null : new(LessonTexts.Client(step)),
        TraceEvents.Crash or TraceEvents.Restart or TraceEvents.Pause or TraceEvents.Resume => TellFault(LessonTexts.Fault(step)),
        TraceEvents.Wipe => TellFault(LessonTexts.Fault(step with { Node = _witness.Wiped(step) })),
        TraceEvents.Recv => !isBusy && _witness.LateEntries(step) is { } late ? new($"{late}.", LessonTexts.Replication) : null,
        TraceEvents.Network or TraceEvents.Disk or TraceEvents.Clock => TellFault(isAlone && !_witness.HealsNothing(step) ? LessonTexts.Surroundings(step, atOnce) : null),
        TraceEvents.Violation => new(LessonTexts.Violation(step), null, false),
        _ => null,
    };

    private LessonLine? TellElection(TraceStep step, IReadOnlyList<TraceStep> atOnce)
    {
        _failedElections = step.Event == TraceEvents.Leader ? 0 : _failedElections + (step.Event == nameof(TraceKind.ElectionStarted) ? 1 : 0);
        if (_failedElections > MaxFailedElections)
        {
            return null;
        }

        TraceState state = step.State!.Value;
        bool isPreVote = step.IsPreVote;
        return step.Event switch
        {
            nameof(TraceKind.ElectionStarted) => TellCandidacy(step, atOnce),
            TraceEvents.Role when state.Role == Role.Candidate && atOnce.Any(other => IsOf(other, nameof(TraceKind.VoteReceived))) =>
                new(LessonTexts.Welcome(step), LessonTexts.Elections),

            // The line about the election tells the other roles.
            TraceEvents.Role when state.Role != Role.Follower => null,
            TraceEvents.Role => Small(LessonTexts.Follower(step), LessonTexts.Terms),
            nameof(TraceKind.VoteGranted) when isPreVote =>
                _told.Add((step.Event, default, step.Peer, state.Term)) ? Small(LessonTexts.WouldVote(step), LessonTexts.PreVote) : null,
            nameof(TraceKind.VoteGranted) => Small(LessonTexts.Vote(step, _witness.InputOf(step.Node)), LessonTexts.Votes),
            nameof(TraceKind.VoteRefused) => IsNew(step, state.Term) ? Small(LessonTexts.NoVote(step, isPreVote), LessonTexts.Votes) : null,
            nameof(TraceKind.VoteReceived) => !isAlone || isPreVote || state.Role != Role.Candidate ? null : Small(LessonTexts.VoteArrived(step), LessonTexts.Elections),
            TraceEvents.Leader => new(LessonTexts.Leader(step), LessonTexts.Elections),
            _ => !step.Peer.IsNone && step.Peer != step.Node && _told.Add((step.Event, default, step.Peer, state.Term))
                ? Small(LessonTexts.Follows(step), LessonTexts.Elections)
                : null,
        };

        bool IsOf(TraceStep other, string happened) => other.Event == happened && other.Node == step.Node;
    }

    /// <summary>By the election and not by the role, which does not change when a candidate tries again.</summary>
    private static LessonLine TellCandidacy(TraceStep step, IReadOnlyList<TraceStep> atOnce)
    {
        bool isTimer = atOnce.Any(other => other.Event == TraceEvents.Timeout && other.Node == step.Node);
        return step.State!.Value.Role == Role.PreCandidate
            ? new(LessonTexts.PreCandidate(step, isTimer), LessonTexts.PreVote)
            : new(LessonTexts.Candidate(step, isTimer), LessonTexts.Elections);
    }

    private LessonLine? TellReplication(TraceStep step, IReadOnlyList<TraceStep> atOnce)
    {
        TraceState state = step.State!.Value;
        switch (step.Event)
        {
            case TraceEvents.Send when step.Message is { Type: "AE", Count: > 0, Previous: { } previous } message:
                IReadOnlyList<NodeId> receivers = ReceiversOf(step.Node, message, atOnce);
                return receivers.Count > 0 && _told.Add(("Entries", step.Node, default, isBusy ? -state.Term : previous + 1))
                    ? Small(LessonTexts.Entries(message, receivers), LessonTexts.Replication)
                    : null;
            case TraceEvents.Commit when state.Role == Role.Leader:
                return _told.Add((step.Event, step.Node, default, isBusy ? -((_changes * 1_000_000) + state.Term) : step.Index))
                    ? new(isBroken ? LessonTexts.TakesAsCommitted(step) : LessonTexts.Committed(step), LessonTexts.Commits)
                    : null;
            case TraceEvents.Commit:
                return !isBusy && _told.Add(("Learned", default, default, step.Index)) ? Small(LessonTexts.LearnsCommit(step), LessonTexts.Replication) : null;
            case nameof(TraceKind.AppendRefused):
                return IsNew(step, isBusy ? -_changes : step.Index) ? TellRefusal(step) : null;
            case nameof(TraceKind.LogTruncated):
                return new(step.Why is null ? LessonTexts.Truncated(step) : $"{_witness.ExplainRemoval(step)}.", LessonTexts.Replication);
            default:
                return null;
        }
    }

    /// <returns>Null for a membership, whose line is worth its list of members.</returns>
    private static NodeId[]? NodesOf(TraceStep step, IReadOnlyList<TraceStep> atOnce)
    {
        if (step.Event == nameof(TraceKind.MembershipChanged))
        {
            return null;
        }

        IReadOnlyList<NodeId> others = step is { Event: TraceEvents.Send, Message: { } message }
            ? ReceiversOf(step.Node, message, atOnce)
            : [step.Peer, step.NodeOfReason];
        return [.. others.Prepend(step.Node).Where(static node => !node.IsNone)];
    }

    /// <summary>The nodes to which the same entries go at once, without those whose link is cut.</summary>
    private static IReadOnlyList<NodeId> ReceiversOf(NodeId sender, TraceMessage message, IReadOnlyList<TraceStep> atOnce)
    {
        HashSet<long?> lost = [.. atOnce.Where(static other => other.Event == TraceEvents.Drop).Select(static other => other.Message?.Id)];
        return
        [
            .. atOnce.Where(other => other.Event == TraceEvents.Send && other.Node == sender && other.Message is { Type: "AE" } sent
                    && (sent.Previous, sent.Count) == (message.Previous, message.Count) && !lost.Contains(sent.Id))
                .Select(static other => other.Message!.To).Distinct(),
        ];
    }

    private LessonLine TellRefusal(TraceStep step)
    {
        bool isOld = step.IsAboutOldTerm;
        bool isHeartbeat = _witness.InputOf(step.Node) is { Type: "AE", Count: 0 };
        bool isLeading = _witness.LeadsBefore(step.Peer, step.State!.Value.Term);
        return Small(LessonTexts.AppendRefused(step, isHeartbeat, isLeading), isOld ? LessonTexts.Terms : LessonTexts.Replication);
    }

    private LessonLine? TellFault(string? words)
    {
        _changes++;
        _failedElections = 0;
        return words is null ? null : new(words);
    }

    private static LessonLine Small(string words, string? section) => new(words, section) { IsSmall = true };

    private bool IsNew(TraceStep step, long number) => _told.Add((step.Event, step.Node, step.Peer, number));
}
