namespace RaftOrleans.Verification;

/// <summary>
/// The rules of standing for election and of winning it (paper, sections 5.2 and 6; dissertation, sections 3.10 and 9.6).
/// </summary>
internal sealed class CandidateChecks(AuditedNode node)
{
    /// <summary>The votes and PreVotes that have reached it for its current or next term.</summary>
    private readonly List<RequestVoteReply> _granted = [];

    /// <summary>The ends of its log when it has asked for PreVotes. A request may wait for the disk while the log changes.</summary>
    private readonly HashSet<LogPosition> _askedWith = [];

    /// <summary>Its latest candidacy.</summary>
    private (long Term, LogPosition Log, bool MayForce, bool IsOperator) _stood;

    /// <summary>Whether the latest input has made it leader.</summary>
    public bool HasWon { get; private set; }

    public void Took()
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        if (node.Taken is RequestVoteReply { IsGranted: true } reply && reply.Term >= before.Term)
        {
            _granted.Add(reply);
        }

        if (after.Role == Role.PreCandidate)
        {
            // It asks when it takes the input. A snapshot from the background may replace its log later in the same turn.
            _askedWith.Add(before.Log.End);
        }

        if (after.Role == Role.PreCandidate && before.Role != Role.PreCandidate)
        {
            _askedWith.Add(after.Log.End);
            CheckIsVoter("asks for PreVotes");
        }

        if (after.Term > before.Term)
        {
            Entered();
        }
        else if (node.Taken is TimeoutNow told && told.Term == before.Term && told.From == before.Leader && before.Role == Role.Follower
            && node.Node.IsVoter && !node.HasVariant)
        {
            node.Report("transfer", $"{node.Id} has taken {told} from its leader", "it begins no election");
        }

        HasWon = after.Role == Role.Leader && (before.Role != Role.Leader || before.Term != after.Term);
        if (HasWon && (!IsElected(isPreVote: false) || node.Machine.Stored != new HardState(after.Term, node.Id)))
        {
            string own = node.Machine.Stored.Term == after.Term ? "its own" : "its own, which is not on its disk";
            node.Report(
                "votes",
                $"{node.Id} has votes of term {after.Term} from {Supporters(isPreVote: false)} besides {own}",
                $"it leads {before.Log.Membership}");
        }
    }

    /// <summary>The node has no write in flight, so its own vote is on its disk.</summary>
    public void Settled()
    {
        if (node.After.Role == Role.Candidate && node.Before.Log == node.After.Log && node.Node.IsVoter && IsElected(isPreVote: false))
        {
            node.Report(
                "votes", $"{node.Id} has votes of term {node.After.Term} from {Supporters(isPreVote: false)}", "it does not lead");
        }
    }

    public void Sent(RequestVote request)
    {
        if (request.IsPreVote && request.LastLog != node.After.Log.End && !_askedWith.Contains(request.LastLog))
        {
            node.Report("candidate", $"the log of {node.Id} ends at {node.After.Log.End}", $"it sends {request}");
        }

        if (request.IsPreVote || request.Term != _stood.Term)
        {
            return;
        }

        if (request.LastLog != _stood.Log && request.LastLog != node.After.Log.End && node.After.Role == Role.Candidate)
        {
            node.Report("candidate", $"the log of {node.Id} ends at {node.After.Log.End}", $"it sends {request}");
        }

        if (request.IsForced && !_stood.MayForce)
        {
            node.Report("candidate", $"no leader or operator has told {node.Id} to stand in term {request.Term}", $"it sends {request}");
        }

        if (request.IsForced && _stood.IsOperator)
        {
            node.Group.TrustsLeases = false;
        }
    }

    private void Entered()
    {
        (AuditedState before, AuditedState after) = (node.Before, node.After);
        _granted.RemoveAll(vote => vote.Term < after.Term);
        if (after.VotedFor != node.Id)
        {
            return;
        }

        _stood = (after.Term, before.Log.End, node.WasToldToStand, node.Source == InputSource.Caller);
        if (node.Options.PreVote && !node.WasToldToStand && !IsElected(isPreVote: true))
        {
            node.Report(
                "pre-vote",
                $"{node.Id} has PreVotes for term {after.Term} from {Supporters(isPreVote: true)}, among {before.Log.Membership}",
                "it begins that term");
        }

        if (before.Role != Role.PreCandidate)
        {
            CheckIsVoter($"stands in term {after.Term}");
        }
    }

    /// <summary>A removed node may stand until it knows that its removal is committed.</summary>
    private void CheckIsVoter(string deed)
    {
        LogPrefix log = node.Before.Log.Configured;
        while (!log.Membership.IsVoter(node.Id) && log.Index > node.Before.Commit)
        {
            log = log.Before!.Configured;
        }

        if (!log.Membership.IsVoter(node.Id))
        {
            node.Report("candidate", $"{node.Id} is not a voter among {log.Membership}", $"it {deed}");
        }
    }

    private bool IsElected(bool isPreVote) => node.Quorums.Elect(
        node.Before.Log.Membership, GrantedBy(isPreVote).Append(node.Id).ToArray(), static (voter, granted) => granted.Contains(voter));

    private IEnumerable<NodeId> GrantedBy(bool isPreVote) =>
        _granted.Where(vote => vote.Term == node.After.Term && vote.IsPreVote == isPreVote).Select(static vote => vote.From).Distinct();

    private string Supporters(bool isPreVote) => GrantedBy(isPreVote).Any() ? string.Join(' ', GrantedBy(isPreVote)) : "no node";
}
