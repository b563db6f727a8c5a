namespace RaftOrleans.Consensus;

/// <content>
/// Leadership transfer (dissertation, section 3.10). The leader accepts no new work, brings its successor up to date, and tells it to stand
/// for election at once. If the successor does not lead within an election timeout, the leader continues.
/// </content>
public partial class RaftNode
{
    /// <summary>The node that the leadership is being transferred to, or <see cref="NodeId.None"/>.</summary>
    public NodeId TransferTarget => _transfer is not null && Role == Role.Leader ? _transfer.Target : NodeId.None;

    /// <summary>
    /// Transfers the leadership. The answer is <see cref="ProposalOutcome.Applied"/> when the target leads; otherwise the transfer is
    /// refused with the reason. Proposals and reads wait meanwhile.
    /// </summary>
    /// <param name="target">The next leader; it must be a voter.</param>
    public void TransferLeadership(long proposal, NodeId target, TimeSpan now)
    {
        Advance(now);
        Wake();
        if (Role != Role.Leader)
        {
            RefuseProposal(proposal, ProposalAnswer.NotLeader(Leader), TraceReason.NotLeader);
        }
        else if (target == Id)
        {
            _proposalAnswers.Add((proposal, ProposalAnswer.Applied(0, default, Id)));
        }
        else if (!Membership.Voters.Contains(target))
        {
            RefuseProposal(proposal, $"{target} is not a voter");
        }
        else if (_transfer is not null)
        {
            RefuseProposal(proposal, $"the leadership is being handed over to {_transfer.Target}");
        }
        else
        {
            BeginTransfer(proposal, target);
        }
    }

    /// <param name="proposal">Null if no caller waits for it.</param>
    private void BeginTransfer(long? proposal, NodeId target)
    {
        _transfer = new PendingTransfer(proposal, target, _now + _options.ElectionTimeoutMax);
        Trace(TraceKind.TransferStarted, target);
    }

    /// <summary>Leader: tells the target to stand for election as soon as its disk holds the whole log.</summary>
    private void DriveTransfer()
    {
        if (_transfer is { IsTold: false } transfer && FindPeer(transfer.Target) is { } peer && peer.MatchIndex == _log.LastIndex)
        {
            transfer.IsTold = true;
            _hasTransferred = true;
            Send(new TimeoutNow(Id, transfer.Target, Term));
        }
    }

    private void OnTimeoutNow(TimeoutNow request)
    {
        if (request.Term == Term && Role == Role.Follower && request.From == Leader && IsVoter)
        {
            StartElection(isForced: true, $"{request.From} hands the leadership over");
        }
        else
        {
            Trace(TraceKind.MessageIgnored, request.From, reason: $"{request.From} does not lead, or this node cannot succeed it");
        }
    }

    private void GiveUpTransfer()
    {
        if (_transfer is { } transfer && _now >= transfer.Deadline)
        {
            EndTransfer(ProposalAnswer.Refused(Leader, $"{transfer.Target} has not taken over within an election timeout"));
            TakeHeldProposals();
        }
    }

    /// <summary>Ends the transfer once a leader is known, which may be this node again in a later term.</summary>
    private void OnLeaderKnown()
    {
        if (_transfer is { } transfer && !Leader.IsNone)
        {
            EndTransfer(Leader == transfer.Target
                ? ProposalAnswer.Applied(0, default, Leader)
                : ProposalAnswer.Refused(Leader, $"{Leader} leads now"));
        }
    }

    private void EndTransfer(ProposalAnswer answer)
    {
        PendingTransfer transfer = _transfer!;
        _transfer = null;
        if (transfer.Proposal is { } proposal)
        {
            _proposalAnswers.Add((proposal, answer));
        }

        Trace(TraceKind.TransferEnded, transfer.Target, reason: answer.Reason ?? "");
    }

    /// <summary>Leader: begins a transfer to the node that its variant names.</summary>
    private void HandOverIfWanted()
    {
        if (_advisor is not null && _transfer is null && HasCommittedInTerm && IsMembershipSettled
            && _advisor.ChooseSuccessor() is { } target)
        {
            Wake();
            BeginTransfer(proposal: null, target);
        }
    }

    private void Hold(Queue<HeldProposal> queue, HeldProposal held)
    {
        queue.Enqueue(held);
        _heldBytes += held.Command.Length;
    }

    private void TakeHeldProposals() => ProposeAgain(_heldProposals);

    /// <summary>Continues with proposals that have waited, each once: a broken rule may hold one again.</summary>
    private void ProposeAgain(Queue<HeldProposal> queue)
    {
        for (int left = queue.Count; left > 0; left--)
        {
            HeldProposal held = queue.Dequeue();
            _heldBytes -= held.Command.Length;
            ProposeEntry(held.Proposal, held.Kind, held.Command, _now);
        }
    }

    private readonly record struct HeldProposal(long Proposal, EntryKind Kind, ReadOnlyMemory<byte> Command);
}
