using static RaftOrleans.Verification.AuditedNode;

namespace RaftOrleans.Verification;

/// <summary>
/// The rules of voting and of the election timer (paper, sections 5.2 and 5.4.1; dissertation, sections 4.2.3, 6.4.1 and 9.6).
/// </summary>
internal sealed class VoterChecks
{
    /// <summary>A range of a millisecond has 10,000 timeouts, so chance repeats one this often once in 10^16 times.</summary>
    private const int TooOften = 5;

    private readonly AuditedNode _node;
    private readonly TimeSpan _started;

    /// <summary>The PreVotes that it may grant.</summary>
    private readonly HashSet<(NodeId Candidate, long Term)> _preVotes = [];

    /// <summary>The requests that it has to grant, and has not answered so.</summary>
    private readonly List<RequestVote> _owed = [];

    /// <summary>When it last heard a leader, and in which term.</summary>
    private (TimeSpan At, long Term)? _heard;

    /// <summary>When its election timer last had to restart; null if an operator has moved it since.</summary>
    private TimeSpan? _restarted;

    /// <summary>Its latest election timeout, and how often it has had that in a row.</summary>
    private (TimeSpan Length, int Times) _timeout;

    /// <param name="earlier">Those of its previous life, or null.</param>
    public VoterChecks(AuditedNode node, VoterChecks? earlier)
    {
        (_node, _started, _restarted) = (node, node.Now, node.Now);

        // A node whose term did not reach the disk has acknowledged nothing in it.
        _heard = earlier?._heard?.Term <= node.After.Term ? earlier!._heard : null;
    }

    private RaftOptions Options => _node.Options;

    public void Took()
    {
        (AuditedState before, AuditedState after) = (_node.Before, _node.After);
        bool hasVoted = !after.VotedFor.IsNone && (after.Term, after.VotedFor) != (before.Term, before.VotedFor);
        if (hasVoted)
        {
            CheckVote();
        }

        if (_node.Taken is RequestVote request)
        {
            Took(request);
        }

        if (!_node.Machine.IsWatched && !_node.HasVariant)
        {
            CheckTimer(hasVoted);
        }

        if (_node.HearsLeader)
        {
            _heard = (_node.Now, after.Term);
        }
    }

    /// <summary>The node has no write in flight, so no vote waits for the disk.</summary>
    public void Settled()
    {
        if (_owed is [var request, ..])
        {
            _node.Report(request.IsPreVote ? "pre-vote" : "voting", $"{_node.Id} has to grant {request}", "it sends no such reply");
        }
    }

    public void Sent(RequestVoteReply reply)
    {
        _owed.RemoveAll(
            request => reply.IsGranted && (request.From, request.Term, request.IsPreVote) == (reply.To, reply.Term, reply.IsPreVote));
        if (reply is { IsPreVote: true, IsGranted: true } && !_preVotes.Contains((reply.To, reply.Term)))
        {
            _node.Report(
                "pre-vote", $"{_node.Id} has had no request of {reply.To} for term {reply.Term} that it may grant", $"it sends {reply}");
        }
    }

    private bool IsUpToDate(RequestVote request) =>
        (request.LastLog.Term, request.LastLog.Index).CompareTo((_node.Before.Log.End.Term, _node.Before.Log.Index)) >= 0;

    private void CheckVote()
    {
        AuditedState after = _node.After;
        RequestVote? request = _node.Taken as RequestVote;
        if (after.VotedFor != _node.Id
            && (request is not { IsPreVote: false } || (request.From, request.Term) != (after.VotedFor, after.Term)))
        {
            _node.Report("voting", $"{after.VotedFor} has not asked for a vote in term {after.Term}", $"{_node.Id} votes for it");
        }
        else if (after.VotedFor != _node.Id && !IsUpToDate(request!))
        {
            _node.Report("voting", $"the log of {_node.Id} ends at {_node.Before.Log.End}", $"it grants {request}");
        }

        // Only a forced election makes a node lead within its promise, and that has ended the lease which relied on it.
        bool isFreed = (request?.IsForced ?? _node.WasToldToStand) || _node.Before.Role == Role.Leader;
        if (Options is { Leases: true, LeaderStickiness: true } && !isFreed && _node.Now - _heard?.At is { } age && age < Options.Promise)
        {
            _node.Report(
                "lease promise",
                $"{_node.Id} heard a leader {InWords(age)} ago, and promised to vote for no one for {InWords(Options.Promise)}",
                $"it votes for {after.VotedFor} in term {after.Term}");
        }
    }

    private void Took(RequestVote request)
    {
        (AuditedState before, AuditedState after) = (_node.Before, _node.After);
        bool isSticky = Options.LeaderStickiness && !request.IsForced;
        TimeSpan? age = _node.Now - _heard?.At;
        bool mustIgnore = isSticky && (before.Role == Role.Leader
            ? Options.CheckQuorum && _node.Leadership!.HasHeardMajority(_node.Now - Options.ElectionTimeoutMin)
            : before.Role == Role.Follower && !before.Leader.IsNone && age < Options.ElectionTimeoutMin);
        if (mustIgnore && (before.Term, before.VotedFor) != (after.Term, after.VotedFor))
        {
            string heard = before.Role == Role.Leader
                ? $"leads and has just heard a {_node.Quorums.Noun}"
                : $"heard its leader {InWords(age!.Value)} ago";
            _node.Report("stickiness", $"{_node.Id} {heard}", $"it follows {request}");
        }

        TimeSpan longest = Options.Promise > Options.ElectionTimeoutMin ? Options.Promise : Options.ElectionTimeoutMin;
        bool mayIgnore = _node.HasVariant
            || (isSticky && (before.Role == Role.Leader || _node.Machine.IsWatched || age < longest || _node.Now - _started < longest));
        if (request.IsPreVote)
        {
            if (request.Term > before.Term && IsUpToDate(request) && !mustIgnore)
            {
                _preVotes.Add((request.From, request.Term));
                _owed.AddRange(mayIgnore ? [] : [request]);
            }

            return;
        }

        if ((after.Term, after.VotedFor) == (request.Term, request.From) && !mayIgnore && IsUpToDate(request))
        {
            _owed.Add(request);
        }

        bool isFree = request.Term > before.Term || (request.Term == before.Term && before.VotedFor.IsNone);
        if (isFree && !mayIgnore && IsUpToDate(request) && after.VotedFor != request.From)
        {
            _node.Report("voting", $"{_node.Id} is free to vote, and its log ends at {before.Log.End}", $"it does not grant {request}");
        }
    }

    private void CheckTimer(bool hasVoted)
    {
        (AuditedState before, AuditedState after) = (_node.Before, _node.After);
        bool hasBegun = after.Role != Role.Follower && (before.Role == Role.Follower || (hasVoted && _node.Taken is null));
        if (hasBegun && !_node.WasToldToStand && _node.Now - _restarted is { } age && age < Options.ElectionTimeoutMin)
        {
            _node.Report("election timer", $"the timer of {_node.Id} restarted {InWords(age)} ago", "it begins an election");
        }

        TimeSpan left = after.ElectionDeadline - _node.Now;
        if (hasVoted || hasBegun || _node.HearsLeader)
        {
            _restarted = _node.Now;
            if (after.ElectionDeadline != TimeSpan.MaxValue && (left < Options.ElectionTimeoutMin || left > Options.ElectionTimeoutMax))
            {
                string cause = _node.HearsLeader ? "has heard its leader" : "has voted or begun an election";
                _node.Report("election timer", $"{_node.Id} {cause}, which restarts its timer", $"the timer runs out in {InWords(left)}");
            }

            CheckDrawn(left);
        }
        else if (_node.Source == InputSource.Caller && after.ElectionDeadline < before.ElectionDeadline)
        {
            // An election that an operator asks for may have to wait for the end of a promise.
            _restarted = null;
        }
        else if (_node.Taken is { } taken && after.Role == Role.Follower && before.ElectionDeadline < after.ElectionDeadline
            && after.ElectionDeadline != TimeSpan.MaxValue && !IsRepeatedVote(taken))
        {
            _node.Report("election timer", $"{_node.Id} has neither voted nor heard its leader", $"it restarts its timer for {taken}");
        }
    }

    private void CheckDrawn(TimeSpan timeout)
    {
        _timeout = (timeout, timeout == _timeout.Length ? _timeout.Times + 1 : 1);
        if (_timeout.Times == TooOften && timeout <= Options.ElectionTimeoutMax
            && Options.ElectionTimeoutMax - Options.ElectionTimeoutMin >= TimeSpan.FromMilliseconds(1))
        {
            _node.Report(
                "election timer", "each timeout is drawn anew", $"{_node.Id} waits {InWords(timeout)} for the {TooOften}th time in a row");
        }
    }

    private bool IsRepeatedVote(Message taken) =>
        taken is RequestVote { IsPreVote: false } && (taken.Term, taken.From) == (_node.After.Term, _node.After.VotedFor);
}
