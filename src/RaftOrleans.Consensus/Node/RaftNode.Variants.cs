namespace RaftOrleans.Consensus;

/// <content>The questions that it asks its <see cref="RaftVariant"/>. <see cref="Quorums"/> asks the others.</content>
public partial class RaftNode
{
    /// <summary>Calls wait during a hand-over, so the next attempt comes only after so many election timeouts.</summary>
    private const int TimeoutsPerHandOver = 5;

    /// <inheritdoc cref="VariantMemory.Overruled"/>
    internal string? Overruled => _variantMemory?.Overruled;

    private VariantNode AsVariantNode => new(Id, Term, Membership.Voters, _options)
    {
        LastLog = _log.Last,
        Leader = Leader,
        Timeouts = _variantMemory!.Timeouts,
        Peers = Array.ConvertAll(_peers, peer => _variantMemory.Describe(peer.Id, Role == Role.Leader ? peer.MatchIndex : null, _now)),
    };

    private TimeSpan DrawElectionTimeout()
    {
        TimeSpan drawn = _random.NextTime(_options.ElectionTimeoutMin, _options.ElectionTimeoutMax);
        return _variant is { HasOwnTimeouts: true } ? _variant.ElectionTimeout(AsVariantNode, drawn, _elections) : drawn;
    }

    private void CountTimeout()
    {
        if (_variantMemory is not { } memory)
        {
            return;
        }

        memory.Timeouts++;
        if (_options.LeaderStickiness && !Leader.IsNone && _electionTimer.Timeout < _options.ElectionTimeoutMin)
        {
            memory.Overruled ??= "a timeout below ElectionTimeoutMin was overruled, because with LeaderStickiness nodes vote for no one "
                + "that soon after they have heard a leader; lower ElectionTimeoutMin, or turn LeaderStickiness off";
        }
    }

    /// <summary>Whether its variant keeps it from an election. It then waits for another timeout.</summary>
    private bool DeclinesToStand()
    {
        if (_variant is { ChoosesLeaders: true } && !_variant.Stands(AsVariantNode))
        {
            ResetElectionTimer();
            return true;
        }

        _elections++;
        return false;
    }

    private bool DeclinesToVote(RequestVote request)
    {
        if (_variant is not { ChoosesLeaders: true } || _variant.Votes(AsVariantNode, request.Candidate, request.LastLog))
        {
            return false;
        }

        Trace(TraceKind.MessageIgnored, request.From, reason: $"the variant '{_variant.Name}' lets it not vote for {request.Candidate}");
        return true;
    }

    /// <summary>Leader: begins a transfer to the node that its variant names.</summary>
    private void HandOverIfWanted()
    {
        if (_variant is not { HandsOver: true } || _transfer is not null || !HasCommittedInTerm || !IsMembershipSettled
            || _now < _variantMemory!.HandsOverAt || _variant.HandsOverTo(AsVariantNode) is not { IsNone: false } target || target == Id)
        {
            return;
        }

        if (!Membership.IsVoter(target))
        {
            _variantMemory.Overruled ??= "a hand-over was overruled, because it named a node that does not vote";
        }
        else if (FindPeer(target) is { State: ProgressState.Replicate } peer && _now - peer.LastContact < _options.ElectionTimeoutMin)
        {
            _variantMemory.HandsOverAt = _now + (_options.ElectionTimeoutMax * TimeoutsPerHandOver);
            Wake();
            BeginTransfer(proposal: null, target);
        }
        else if (_now - FindPeer(target)!.LastContact >= _options.ElectionTimeoutMin)
        {
            _variantMemory.Overruled ??= "a hand-over was put off, because it named a node that did not answer";
        }
    }

    /// <summary>It comes before the message is handled, which may draw a timeout.</summary>
    private void RememberForVariant(Message message)
    {
        if (_variantMemory is { } memory && message.From.IsMember)
        {
            memory.Take(message, _now);
            if (message is AppendEntries or InstallSnapshot && message.Term >= Term)
            {
                memory.Timeouts = 0;
            }
        }
    }

    private void AttachVariantNotes(List<Message> messages)
    {
        if (_variantMemory is not { } memory || messages.Count == 0)
        {
            return;
        }

        VariantNode node = AsVariantNode;
        foreach (Message message in messages.Where(static message => message.To.IsMember))
        {
            VariantNote note = memory.NoteFor(message.To, _variant!.Tells(node, message.To), _now);
            message.Note = (message.Note ?? new CopyNote()) with { OfVariant = note };
        }
    }

    /// <summary>Only majorities are sure to meet when one voter is added or removed (dissertation, section 4.1).</summary>
    private bool NeedsJointStep(Membership next) => _variant is not null && !next.IsJoint && !next.Voters.SequenceEqual(Membership.Voters)
        && !(_variant.QuorumsOf(next.Voters).AreMajorities && _variant.QuorumsOf(Membership.Voters).AreMajorities);
}
