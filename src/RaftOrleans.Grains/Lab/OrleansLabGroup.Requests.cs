namespace RaftOrleans.Grains;

/// <content>Proposals and reads.</content>
internal sealed partial class OrleansLabGroup
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan AskFor = TimeSpan.FromMilliseconds(500);

    /// <summary>After this time without an answer, what is applied once anyway is sent again, another way.</summary>
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>A caller that gives up after less time says nothing about the node.</summary>
    private static readonly TimeSpan LeastSilence = TimeSpan.FromMilliseconds(250);

    public Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        RaftActivities.AreListenedTo
            ? RaftActivities.FollowAsync(Name, () => ProposeWithoutTraceAsync(command, via, within ?? DefaultWithin, cancellation))
            : ProposeWithoutTraceAsync(command, via, within ?? DefaultWithin, cancellation);

    public Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) => ReadAsync(new ReadRequest(query, consistency), via, within, cancellation);

    public Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        RaftActivities.FollowAsync(Name, () => RequestWithoutTraceAsync(request, via, within, cancellation));

    private Task<ProposalAnswer> ProposeWithoutTraceAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan within, CancellationToken cancellation) =>
        via is null && _specification is { } group && command.Length <= group.Options.MaxCommandBytes
            ? _proposals.ProposeAsync(command, group.Nodes, within, cancellation)
            : ProposeCarefullyAsync(command, via, within, cancellation);

    private async Task<ProposalAnswer> RequestWithoutTraceAsync(
        LeaderRequest request, NodeId? via, TimeSpan? within, CancellationToken cancellation)
    {
        if (request.Validate() is { } problem)
        {
            throw new LabException(LabFailure.Invalid, problem);
        }

        TimeSpan deadline = _clock.Now + (within ?? DefaultWithin);
        int nodes = (await SpecificationForAsync(request.CommandSize(), cancellation)).Nodes;
        if (via is { } node)
        {
            await CheckAsync(node, cancellation);
        }

        ProposalAnswer last = ProposalAnswer.NotLeader(NodeId.None);
        bool mayRepeat = via is null && request is SessionCommandRequest or NamedCommandRequest or KeepSessionAliveRequest;
        bool isRepeated = false;
        for (TimeSpan least = TimeSpan.Zero; ; least = ProposalChannel.AnswerTime)
        {
            NodeId target = via ?? _hint.Next(nodes);
            TimeSpan left = deadline - _clock.Now;

            // An attempt just before the deadline still gets its answer, which says more than that the outcome is unknown.
            TimeSpan limit = left <= least ? least : mayRepeat && left > AskAgainAfter ? AskAgainAfter : left;
            if (await TryRequestAsync(target, request, limit, cancellation) is not { } reply)
            {
                isRepeated = true;
                if (mayRepeat && deadline > _clock.Now)
                {
                    continue;
                }

                return ProposalAnswer.Unknown(NodeId.None);
            }

            if (via is null && reply.Outcome == ProposalOutcome.NotLeader && _hint.IsSilentNow(reply.LeaderId))
            {
                if (await RelayAsync(target, request, reply.LeaderId, cancellation) is not { } relayed)
                {
                    return ProposalAnswer.Unknown(NodeId.None);
                }

                reply = relayed;
            }

            if (via is not null || reply.State == NodeState.Absent)
            {
                CheckState(target, reply.State);
                return reply.ToAnswer();
            }

            last = reply.ToAnswer();
            bool isFinal = last.Outcome is not (ProposalOutcome.NotLeader or ProposalOutcome.Busy or ProposalOutcome.Dropped);
            if (isFinal || deadline <= _clock.Now)
            {
                return isRepeated ? AfterSilence(last) : last;
            }

            if (last.Outcome != ProposalOutcome.NotLeader || !_hint.DoesNotLead(target, last.Leader))
            {
                await Task.Delay(RetryAfter, _clock.Provider, cancellation);
            }
        }
    }

    /// <summary>Sends a request to a node.</summary>
    /// <returns>The reply, or null where there was none and the node may have got it.</returns>
    private async Task<ProposalReply?> TryRequestAsync(NodeId node, LeaderRequest request, TimeSpan limit, CancellationToken cancellation)
    {
        TimeSpan begun = _clock.Now;
        try
        {
            return await WayTo(node).Request(request, RaftActivities.CurrentParent).WaitAsync(limit, _clock.Provider, cancellation);
        }
        catch (OperationCanceledException) when (_clock.Now - begun >= LeastSilence)
        {
            _hint.IsSilent(node);
            throw;
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            // A new leader that is asked just before the deadline is not silent.
            if (error is OrleansException || limit >= AskFor)
            {
                _hint.IsSilent(node);
            }
            else
            {
                _hint.DoesNotLead(node, NodeId.None);
            }

            return null;
        }
    }

    /// <summary>The answer to a request that was sent before and may have been applied: one that says otherwise is about the last attempt alone.</summary>
    private static ProposalAnswer AfterSilence(ProposalAnswer last) => last.Outcome switch
    {
        ProposalOutcome.Applied => last,
        ProposalOutcome.SessionExpired => ProposalAnswer.Unknown(last.Leader) with { Reason = "its session ended while no node answered" },
        _ => ProposalAnswer.Unknown(last.Leader),
    };

    /// <summary>Reaches the leader by way of another node, because the network may be cut between this silo and the leader alone.</summary>
    /// <returns>The reply, or null where there was none and the leader may have got the request.</returns>
    private async Task<ProposalReply?> RelayAsync(NodeId node, LeaderRequest request, NodeId leader, CancellationToken cancellation)
    {
        try
        {
            return await Node(node).Relay(request, leader.WithoutIncarnation()).WaitAsync(AskFor, _clock.Provider, cancellation);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            return null;
        }
    }

    public async Task<ReadAnswer> ReadAsync(
        ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        ReadConsistency consistency = request.Consistency;
        TimeSpan limit = within ?? DefaultWithin;
        if (via is { } node)
        {
            await CheckAsync(node, cancellation);
            return await ReadFromAsync(node, request, limit, cancellation) is { } reply
                ? CheckState(node, reply.State) ? reply.ToAnswer() : default
                : new ReadAnswer(ReadOutcome.TimedOut, 0, default, NodeId.None);
        }

        int nodes = (await SpecificationAsync(cancellation)).Nodes;
        TimeSpan deadline = _clock.Now + limit;
        while (true)
        {
            NodeId target = _hint.Next(nodes);
            TimeSpan left = deadline - _clock.Now;
            ReadReply? reply = await ReadFromAsync(target, request, left < AskFor ? left : AskFor, cancellation);
            bool isLeader = reply is { } told && told.LeaderId.Number == target.Number;
            if (reply is { Outcome: ReadOutcome.Answered or ReadOutcome.Failed } answered
                && (answered.Outcome == ReadOutcome.Failed || consistency == ReadConsistency.Linearizable || isLeader || deadline <= _clock.Now))
            {
                if (isLeader)
                {
                    _hint.Leads(target);
                }

                return answered.ToAnswer();
            }

            bool mayHurry = false;
            if (reply is { State: NodeState.Absent })
            {
                Forget();
                throw NotFound();
            }
            else if (reply is { } refused)
            {
                mayHurry = _hint.DoesNotLead(target, refused.LeaderId);
            }
            else
            {
                _hint.IsSilent(target);
            }

            if (deadline <= _clock.Now)
            {
                return reply is { } last
                    ? last.ToAnswer()
                    : new ReadAnswer(ReadOutcome.TimedOut, 0, default, NodeId.None);
            }

            if (!mayHurry)
            {
                await Task.Delay(RetryAfter, _clock.Provider, cancellation);
            }
        }
    }

    private async Task<ProposalAnswer> ProposeCarefullyAsync(
        ReadOnlyMemory<byte> command, NodeId? via, TimeSpan within, CancellationToken cancellation)
    {
        GroupSpecification group = await SpecificationForAsync(command.Length, cancellation);
        if (via is not { } node)
        {
            return await _proposals.ProposeAsync(command, group.Nodes, within, cancellation);
        }

        await CheckAsync(node, cancellation);
        try
        {
            Task<ProposalReplies> call = Node(node).Propose(new ProposalBatch([command], RaftActivities.CurrentParent is { } parent ? [parent] : null));
            ProposalReplies replies = await call.WaitAsync(within, _clock.Provider, cancellation);
            ProposalReply reply = replies.Replies[0];
            CheckState(node, reply.State);
            return reply.ToAnswer();
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            // The node may have got the command.
            return ProposalAnswer.Unknown(NodeId.None);
        }
    }

    /// <summary>The known properties of the group, if it accepts a command of this size.</summary>
    /// <exception cref="LabException">It does not.</exception>
    private async ValueTask<GroupSpecification> SpecificationForAsync(int commandBytes, CancellationToken cancellation)
    {
        GroupSpecification group = await SpecificationAsync(cancellation);
        if (commandBytes > group.Options.MaxCommandBytes)
        {
            // Another client may have raised the limit; it never falls.
            Forget();
            group = await SpecificationAsync(cancellation);
        }

        return commandBytes <= group.Options.MaxCommandBytes
            ? group
            : throw new LabException(
                LabFailure.Invalid, $"the command has {commandBytes} bytes, allowed are {group.Options.MaxCommandBytes}");
    }

    /// <returns>Its reply, or null where there was none.</returns>
    private async Task<ReadReply?> ReadFromAsync(NodeId node, ReadRequest request, TimeSpan within, CancellationToken cancellation)
    {
        try
        {
            TimeSpan limit = within > TimeSpan.Zero ? within : TimeSpan.Zero;
            return await WayTo(node).Read(request.Query, request.Consistency, request.MaxAge, request.MinIndex)
                .WaitAsync(limit, _clock.Provider, cancellation);
        }
        catch (Exception error) when (error is TimeoutException or OrleansException)
        {
            return null;
        }
    }

    /// <summary>Says it where exactly this node was to be asked and cannot be.</summary>
    private bool CheckState(NodeId node, NodeState state)
    {
        switch (state)
        {
            case NodeState.Absent:
                Forget();
                throw NotFound();
            case NodeState.Crashed or NodeState.Failed:
                throw new LabException(LabFailure.Unavailable, $"node {node} of group '{Name}' has crashed; restart it first");
            default:
                return true;
        }
    }
}
