namespace RaftOrleans.Consensus;

/// <content>The questions that it asks its <see cref="RaftVariant"/>. <see cref="Quorums"/> asks the others.</content>
public partial class RaftNode
{
    private VariantNode AsVariantNode => new(Id, Term, Membership.Voters, _options);

    private TimeSpan DrawElectionTimeout()
    {
        TimeSpan drawn = _random.NextTime(_options.ElectionTimeoutMin, _options.ElectionTimeoutMax);
        return _variant?.ElectionTimeout(AsVariantNode, drawn, _elections) ?? drawn;
    }

    /// <summary>Whether its variant keeps it from an election. It then waits for another timeout.</summary>
    private bool DeclinesToStand()
    {
        if (_variant?.Stands(AsVariantNode) == false)
        {
            ResetElectionTimer();
            return true;
        }

        _elections++;
        return false;
    }

    private bool DeclinesToVote(RequestVote request)
    {
        if (_variant?.Votes(AsVariantNode, request.Candidate) != false)
        {
            return false;
        }

        Trace(TraceKind.MessageIgnored, request.From, reason: $"the variant '{_variant.Name}' lets it not vote for {request.Candidate}");
        return true;
    }

    /// <summary>Only majorities are sure to meet when one voter is added or removed (dissertation, section 4.1).</summary>
    private bool NeedsJointStep(Membership next) => _variant is not null && !next.IsJoint && !next.Voters.SequenceEqual(Membership.Voters)
        && !(_variant.QuorumsOf(next.Voters).AreMajorities && _variant.QuorumsOf(Membership.Voters).AreMajorities);
}
