namespace RaftOrleans.Consensus;

/// <summary>
/// Asks the questions of a node to a <see cref="RaftVariant"/> that looks at nodes. <see cref="Quorums"/> asks the others.
/// </summary>
internal sealed class VariantAdvisor(INodeInside node, CheckedVariant variant, TimeSpan started)
{
    /// <summary>Calls wait during a hand-over, so the next attempt comes only after so many election timeouts.</summary>
    private const int TimeoutsPerHandOver = 5;

    private readonly VariantMemory _memory = new(started);
    private int _timeouts; // since the node last heard a leader, or led
    private TimeSpan _handsOverAt = TimeSpan.MinValue; // when a leader may next try to hand over

    /// <summary>The first answer of the variant that the node has not followed, with the reason; or null.</summary>
    public string? Overruled { get; private set; }

    private VariantNode AsVariantNode => new(node.Id, node.Term, node.Membership.Voters, node.Options)
    {
        LastLog = node.Log.Last,
        Leader = node.Leader,
        Timeouts = _timeouts,
        Peers = Array.ConvertAll(
            node.Peers, peer => _memory.Describe(peer.Id, node.Role == Role.Leader ? peer.MatchIndex : null, node.Now)),
    };

    /// <param name="elections">Those that the node has started since it last knew a leader.</param>
    public TimeSpan ElectionTimeout(TimeSpan drawn, int elections) =>
        variant.HasOwnTimeouts ? variant.ElectionTimeout(AsVariantNode, drawn, elections) : drawn;

    public void CountTimeout(TimeSpan timeout)
    {
        _timeouts++;
        if (node.Options.LeaderStickiness && !node.Leader.IsNone && timeout < node.Options.ElectionTimeoutMin)
        {
            Overruled ??= "a timeout below ElectionTimeoutMin was overruled, because with LeaderStickiness nodes vote for no one "
                + "that soon after they have heard a leader; lower ElectionTimeoutMin, or turn LeaderStickiness off";
        }
    }

    public void NoteLeading() => _timeouts = 0;

    public bool DeclinesToStand() => variant.ChoosesLeaders && !variant.Stands(AsVariantNode);

    public bool DeclinesToVote(RequestVote request)
    {
        if (!variant.ChoosesLeaders || variant.Votes(AsVariantNode, request.Candidate, request.LastLog))
        {
            return false;
        }

        string reason = $"the variant '{variant.Name}' lets it not vote for {request.Candidate}";
        node.Trace(TraceKind.MessageIgnored, request.From, reason: reason);
        return true;
    }

    /// <summary>Leader: the node to which it is to begin a transfer now, or null.</summary>
    public NodeId? ChooseSuccessor()
    {
        if (!variant.HandsOver || node.Now < _handsOverAt
            || variant.HandsOverTo(AsVariantNode) is not { IsNone: false } target || target == node.Id)
        {
            return null;
        }

        if (!node.Membership.IsVoter(target))
        {
            Overruled ??= "a hand-over was overruled, because it named a node that does not vote";
            return null;
        }

        Progress peer = node.FindPeer(target)!;
        if (node.Now - peer.LastContact >= node.Options.ElectionTimeoutMin)
        {
            Overruled ??= "a hand-over was put off, because it named a node that did not answer";
            return null;
        }

        if (peer.State != ProgressState.Replicate)
        {
            return null;
        }

        _handsOverAt = node.Now + (node.Options.ElectionTimeoutMax * TimeoutsPerHandOver);
        return target;
    }

    /// <summary>It comes before the node handles the message, which may draw a timeout.</summary>
    public void Remember(Message message)
    {
        if (message.From.IsMember)
        {
            _memory.Take(message, node.Now);
            if (message is AppendEntries or InstallSnapshot && message.Term >= node.Term)
            {
                _timeouts = 0;
            }
        }
    }

    public void AttachNotes(List<Message> messages)
    {
        if (messages.Count == 0)
        {
            return;
        }

        VariantNode sender = AsVariantNode;
        foreach (Message message in messages.Where(static message => message.To.IsMember))
        {
            VariantNote note = _memory.NoteFor(message.To, variant.Tells(sender, message.To), node.Now);
            message.Note = (message.Note ?? new CopyNote()) with { OfVariant = note };
        }
    }
}
