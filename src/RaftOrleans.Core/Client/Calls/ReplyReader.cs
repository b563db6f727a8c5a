namespace RaftOrleans.Core;

/// <summary>Takes the calls of an attempt from a node's reply to their end, or back into the queue. The client's lock guards it.</summary>
internal sealed class ReplyReader(CallPump pump)
{
    public const string SessionEnded = "its session ended while no node answered";

    /// <param name="reply">Null if the transport has failed.</param>
    /// <returns>A finished call that the caller must deliver, or null.</returns>
    public PendingCall? Take(Attempt attempt, NodeReply? reply, TimeSpan now)
    {
        bool isCurrent = attempt.Place is not null;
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
                pump.Calls.Finish(first = call);
            }
            else
            {
                pump.Calls.FinishLater(call);
            }
        }

        if (mustRest)
        {
            pump.Rest(attempt.Lane, CallPump.RetryAfter + LostAttempts.TimeToSend(Math.Min(attempt.Bytes, LostAttempts.BytesPerSecond)));
        }

        return first;
    }

    /// <summary>Notes what a reply says about the leader.</summary>
    /// <returns>Whether refused calls may be sent again without a pause.</returns>
    private bool Learn(Attempt attempt, NodeReply? reply, TimeSpan now)
    {
        (Route route, Lane lane) = (attempt.Route, attempt.Lane);
        if (attempt.IsNear && reply?.Read.Outcome is not (ReadOutcome.Answered or ReadOutcome.Failed))
        {
            pump.Tracker.NearFailed(now);
        }

        if (reply is not { Reach: NodeReach.Reached } reached)
        {
            if (reply?.Reach == NodeReach.NoGroup)
            {
                pump.Shape.Forget();
            }

            pump.Tracker.Unreachable(route, now);
            return false;
        }

        pump.LastFailure = null;
        pump.Tracker.MayAnswer(route.Via.IsMember ? route.Via : route.Node);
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
                return pump.Tracker.Names(route.Node, read.Leader, now);
            }

            // A deposed leader still answers stale reads.
            if (pump.Tracker.Leader is null)
            {
                pump.Tracker.Leads(route);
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
            pump.Tracker.Confirm(route);
            return isServed || last.Outcome == ProposalOutcome.SessionExpired;
        }

        // A process without room says that it is busy, and names no leader. It stays the one to ask, a little later.
        return last.Outcome != ProposalOutcome.Busy && pump.Tracker.Names(route.Node, last.Leader, now);
    }

    /// <summary>
    /// Applies the answer to a command or request. This is the one place that decides whether a command may be sent again.
    /// </summary>
    /// <returns>Whether the answer is final.</returns>
    private bool IsAnswered(PendingCall call, ProposalAnswer? given)
    {
        ProposalAnswer answer = call.Answer = given ?? ProposalAnswer.Unknown(NodeId.None);

        // A dropped entry was on a disk, so a restore can bring it back. An application must then not have been told otherwise.
        if (answer.Outcome != ProposalOutcome.Unknown && !(answer.Outcome == ProposalOutcome.Dropped && call.UsesOwnSession))
        {
            call.Unanswered--;
        }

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
        pump.Session.NoteEnded(call);
        if (call.Unanswered > 0 && call.Request is not KeepSessionAliveRequest && pump.Options.Duties.StaysInSession())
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
            && pump.Tracker.Leader is { Via.IsMember: false } leader && leader.Node != attempt.Route.Node;
        call.IsRedirected |= prefersLeader;
        return !prefersLeader;
    }
}
