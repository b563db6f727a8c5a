namespace RaftOrleans.Core;

/// <content>From a node's reply to the caller, or back into the queue.</content>
internal sealed partial class GroupClient
{
    private const string SessionEnded = "its session ended while no node answered";

    /// <summary>The pause before a refused call is sent again.</summary>
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(20);

    /// <param name="reply">Null if the transport has failed.</param>
    /// <returns>A finished call for this thread to deliver, which saves a lone caller a change of threads; or null.</returns>
    private PendingCall? OnReply(Attempt attempt, NodeReply? reply)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            attempt.Round?.Answers += 1;
            bool isCurrent = attempt.Place is not null;
            if (!isCurrent && !_options.Duties.KeepsWaiting())
            {
                return null;
            }

            attempt.Lane.Remove(attempt);
            bool mayHurry = isCurrent && Learn(attempt, reply, now);
            PendingCall? first = null;
            bool mustRest = false;
            for (int place = 0; place < attempt.Calls.Count; place++)
            {
                PendingCall call = attempt.Calls[place];
                if (call.IsDone)
                {
                    continue;
                }

                if (!(call.Query is null ? IsAnswered(call, reply?[place]) : IsAnswered(call, attempt, reply?.Read)))
                {
                    if (call.Attempt == attempt)
                    {
                        attempt.Lane.Repeat(call);
                        mustRest |= !mayHurry;
                    }
                }
                else if (first is null)
                {
                    Finish(first = call);
                }
                else
                {
                    FinishLater(call);
                }
            }

            if (mustRest)
            {
                Rest(attempt.Lane, RetryAfter + TimeToSend(Math.Min(attempt.Bytes, BytesPerSecond)));
            }

            PostSending();
            EndRoundIfOver(now);
            return first;
        }
    }

    /// <summary>Notes what a reply says about the leader.</summary>
    /// <returns>Whether refused calls may be sent again without a pause.</returns>
    private bool Learn(Attempt attempt, NodeReply? reply, TimeSpan now)
    {
        (Route route, Lane lane) = (attempt.Route, attempt.Lane);
        if (attempt.IsNear && reply?.Read.Outcome is not (ReadOutcome.Answered or ReadOutcome.Failed))
        {
            _tracker.NearFailed(now);
        }

        if (reply is not { Reach: NodeReach.Reached } reached)
        {
            _shape = reply?.Reach == NodeReach.NoGroup ? null : _shape;
            Unreachable(route, now);
            return false;
        }

        _lastFailure = null;
        _tracker.MayAnswer(route.Via.IsMember ? route.Via : route.Node);
        if (lane.IsForReads)
        {
            ReadAnswer read = reached.Read;
            if (read.Outcome == ReadOutcome.Answered)
            {
                lane.AnswerBytes = Math.Max(read.Result.Length, lane.AnswerBytes / 2);
                lane.Served(attempt, now);
            }

            if (read.Leader.WithoutIncarnation() != route.Node || read.Outcome != ReadOutcome.Answered)
            {
                return _tracker.Names(route.Node, read.Leader, now);
            }

            // A deposed leader still answers stale reads.
            if (_tracker.Leader is null)
            {
                _tracker.Leads(route);
            }

            return false;
        }

        bool isServed = reached[0].Outcome == ProposalOutcome.Applied && attempt.Calls[0].Request is not TransferRequest;
        if (isServed)
        {
            lane.Took(attempt.Calls.Count, reached.Answers!.Count(static answer => answer.Outcome == ProposalOutcome.Busy));
            lane.AnswerBytes = Math.Max(reached[0].Result.Length, lane.AnswerBytes / 2);
            lane.Served(attempt, now);
        }

        // A process that ends names itself in its unknown outcomes.
        ProposalAnswer last = reached[attempt.Calls.Count - 1];
        if (last.Leader.WithoutIncarnation() == route.Node && last.Outcome != ProposalOutcome.Unknown)
        {
            _tracker.Confirm(route);
            return isServed || last.Outcome == ProposalOutcome.SessionExpired;
        }

        // A process without room says that it is busy, and names no leader. It stays the one to ask, a little later.
        return last.Outcome != ProposalOutcome.Busy && _tracker.Names(route.Node, last.Leader, now);
    }

    private void Unreachable(Route route, TimeSpan now)
    {
        if (route.Via.IsMember)
        {
            _tracker.Failed(route);
        }
        else
        {
            _tracker.IsSilent(route.Node, now);
        }
    }

    /// <summary>Applies the answer to a command or request. This is the one place that decides whether a command may be sent again.</summary>
    /// <returns>Whether the answer is final.</returns>
    private bool IsAnswered(PendingCall call, ProposalAnswer? given)
    {
        ProposalAnswer answer = call.Answer = given ?? ProposalAnswer.Unknown(NodeId.None);

        // A dropped entry was on a disk, so a restore can bring it back. An application must then not have been told otherwise.
        call.Unanswered -= answer.Outcome == ProposalOutcome.Unknown || (answer.Outcome == ProposalOutcome.Dropped && call.UsesOwnSession) ? 0 : 1;
        return answer.Outcome switch
        {
            ProposalOutcome.Applied or ProposalOutcome.Refused => true,
            ProposalOutcome.Unknown => !call.MayRepeat || answer.Reason is not null,
            ProposalOutcome.SessionExpired => IsEndOf(call),
            _ => false,
        };
    }

    /// <summary>Handles a call whose session is gone.</summary>
    /// <returns>False if the next session may take the command.</returns>
    private bool IsEndOf(PendingCall call)
    {
        _session = call.UsesOwnSession && call.Session == _session ? null : _session;
        if (call.Unanswered > 0 && call.Request is not KeepSessionAliveRequest && _options.Duties.StaysInSession())
        {
            // An earlier attempt may have applied the command, or closed the session.
            call.Answer = call.Request is CloseSessionRequest
                ? ProposalAnswer.Applied(0, default, call.Answer.Leader)
                : ProposalAnswer.Unknown(call.Answer.Leader) with { Reason = SessionEnded };
            return true;
        }

        if (call.UsesOwnSession)
        {
            (call.Session, call.Header) = (null, default);
        }

        return !call.UsesOwnSession;
    }

    /// <returns>Whether the answer to a read is final.</returns>
    private bool IsAnswered(PendingCall call, Attempt attempt, ReadAnswer? given)
    {
        if (given is not { } answer)
        {
            return false;
        }

        call.Read = answer;
        if (answer.Outcome != ReadOutcome.Answered)
        {
            return answer.Outcome == ReadOutcome.Failed;
        }

        // The leader's state is the freshest, so a weak read prefers it if it can be reached.
        bool prefersLeader = call.Query!.Value.Consistency != ReadConsistency.Linearizable && !call.IsRedirected && !attempt.IsNear
            && _tracker.Leader is { Via.IsMember: false } leader && leader.Node != attempt.Route.Node;
        call.IsRedirected |= prefersLeader;
        return !prefersLeader;
    }

    private void Finish(PendingCall call)
    {
        _open.Remove(call.Place!);
        (call.Place, call.Attempt) = (null, null);
        call.Session?.Trim();
    }

    private void FinishLater(PendingCall call)
    {
        Finish(call);
        Interlocked.Increment(ref _undelivered);
        _runtime.Post(call, isUrgent: true);
    }

    private void Fail(PendingCall call, Exception failure)
    {
        if (!call.IsDone)
        {
            call.Failure = failure;
            FinishLater(call);
        }
    }

    private void Expire(PendingCall call)
    {
        call.IsLate = call.Read.Outcome != ReadOutcome.Answered;
        call.Answer = call.Unanswered > 0 ? ProposalAnswer.Unknown(call.Attempt?.Route.Node ?? call.Answer.Leader) : call.Answer;
        FinishLater(call);
    }
}
