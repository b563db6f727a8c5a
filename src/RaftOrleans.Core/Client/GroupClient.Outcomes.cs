namespace RaftOrleans.Core;

/// <content>The calls of <see cref="IRaftGroup"/>. They return the outcome instead of throwing, and can address one node.</content>
internal sealed partial class GroupClient
{
    /// <inheritdoc cref="IRaftGroup.ProposeAsync"/>
    public Task<ProposalAnswer> ProposeAsync(ReadOnlyMemory<byte> command, NodeId? via, TimeSpan within, CancellationToken cancellationToken) =>
        WriteAsync(new PendingCall(this) { Command = command, Deadline = After(within) }, via, cancellationToken);

    /// <summary>Has a command applied once in the client's own session, and also returns its place there.</summary>
    public async Task<(ProposalAnswer Answer, CommandHeader Header)> ProposeOnceAsync(ReadOnlyMemory<byte> command, TimeSpan within)
    {
        PendingCall call = new(this) { Command = command, UsesOwnSession = true, Deadline = After(within) };
        return (await WriteAsync(call, CancellationToken.None), call.Header);
    }

    /// <inheritdoc cref="IRaftGroup.RequestAsync"/>
    public Task<ProposalAnswer> RequestAsync(LeaderRequest request, NodeId? via, TimeSpan within, CancellationToken cancellationToken)
    {
        TimeSpan deadline = After(within);
        PendingCall call = request switch
        {
            SessionCommandRequest sent => new(this) { Command = sent.Command, Header = new(sent.Session, sent.Sequence, sent.FirstOutstanding), Deadline = deadline },
            NamedCommandRequest named => new(this) { Command = named.Command, Header = CommandHeader.Of(named.Id), Deadline = deadline },
            _ => new(this) { Request = request, Deadline = deadline },
        };
        return request.Validate() is { } problem
            ? Task.FromException<ProposalAnswer>(new LabException(LabFailure.Invalid, problem))
            : WriteAsync(call, via, cancellationToken);
    }

    /// <inheritdoc cref="IRaftGroup.ReadAsync(ReadRequest, NodeId?, TimeSpan?, CancellationToken)"/>
    public async Task<ReadAnswer> ReadAsync(ReadRequest request, NodeId? via, TimeSpan within, CancellationToken cancellationToken)
    {
        PendingCall call = new(this) { Query = request, Deadline = After(within) };
        if (via is { } node)
        {
            return (await AskNodeAsync(call, node, cancellationToken))?.Read.OrThrow() ?? call.Read;
        }

        await Submit(call, cancellationToken);
        return call.Read.OrThrow();
    }

    /// <summary>The group's size and limits, which are read again if they do not allow a node or a command.</summary>
    /// <exception cref="LabException">There is no such group or node, or the command is too large.</exception>
    public async ValueTask<NodeId> CheckAsync(NodeId node, int commandBytes, CancellationToken cancellationToken)
    {
        if (_shape is not { } shape || !shape.Has(node.Number) || commandBytes > shape.MaxCommandBytes)
        {
            // Another client may have added the node or raised the limit.
            _shape = shape = await _transport.DescribeAsync().WaitAsync(cancellationToken);
        }

        return commandBytes > shape.MaxCommandBytes ? throw TooLarge(commandBytes, shape)
            : node.IsMember && shape.Has(node.Number) ? node
            : throw new LabException(
                LabFailure.NotFound,
                $"group '{Name}' has no node {node}; it has n1 to "
                + $"n{shape.Nodes}{string.Concat(shape.Vacant.Select(static number => $", without n{number}"))}");
    }

    /// <summary>Ends the calls that have a token as if their time were up, for a caller with a clock of its own.</summary>
    /// <returns>False if there is none. A call to a single node does not wait here.</returns>
    public bool ExpireCallsOf(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            PendingCall[] calls = [.. _open.Where(call => call.Cancellation.Token == cancellationToken)];
            Array.ForEach(calls, Expire);
            return calls.Length > 0;
        }
    }

    /// <summary>The group's size or limits may have changed.</summary>
    public void Forget() => _shape = null;

    /// <summary>Passes on what the caller has learned in another way, which saves the next call a search.</summary>
    public void Hint(NodeId node, NodeHint hint)
    {
        lock (_lock)
        {
            node = node.WithoutIncarnation();
            if (hint == NodeHint.Silent)
            {
                _tracker.IsSilent(node, Now);
            }
            else if (hint == NodeHint.Running)
            {
                _tracker.MayAnswer(node);
            }
            else if (_tracker.Leader?.Node != node)
            {
                _tracker.Leads(new Route(node));
            }
        }
    }

    private static LabException TooLarge(int bytes, GroupShape shape) =>
        new(LabFailure.Invalid, $"the command has {bytes} bytes; the maximum is {shape.MaxCommandBytes}");

    private TimeSpan After(TimeSpan within) => within > TimeSpan.MaxValue - Now ? TimeSpan.MaxValue : Now + within;

    private Task<ProposalAnswer> WriteAsync(PendingCall call, NodeId? via, CancellationToken cancellationToken) =>
        via is { } node ? WriteToNodeAsync(call, node, cancellationToken) : WriteAsync(call, cancellationToken);

    private Task<ProposalAnswer> WriteToNodeAsync(PendingCall call, NodeId node, CancellationToken cancellationToken) => RaftActivities.FollowAsync(
        Name, async () => await AskNodeAsync(call, node, cancellationToken) is { } reply ? reply[0] : ProposalAnswer.Unknown(NodeId.None));

    /// <summary>Sends a call to one node, once.</summary>
    /// <returns>Null if the node has not answered in time; it may have received the call.</returns>
    private async Task<NodeReply?> AskNodeAsync(PendingCall call, NodeId node, CancellationToken cancellationToken)
    {
        TimeSpan within = TimeSpan.FromMilliseconds(Math.Clamp((call.Deadline - Now).TotalMilliseconds, 0, int.MaxValue));
        await CheckAsync(node, call.Command.Length, cancellationToken);
        call.Parent = RaftActivities.CurrentParent;
        NodeReply reply;
        try
        {
            Attempt attempt = new(_requests, new Route(node.WithoutIncarnation()), [call], Now) { Batch = BatchOf([call]) };
            reply = await CallAsync(attempt).WaitAsync(within, Time, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }

        if (reply.Reach == NodeReach.NoGroup)
        {
            Forget();
            throw new LabException(LabFailure.NotFound, $"there is no group '{Name}'");
        }

        return reply.Reach == NodeReach.Reached
            ? reply
            : throw new LabException(LabFailure.Unavailable, Diagnoses.Crashed($"node {node} of group '{Name}'"));
    }
}

/// <summary>What a caller knows about a node.</summary>
internal enum NodeHint
{
    Leads,
    Silent,
    Running,
}

/// <summary>A group whose calls go through a <see cref="GroupClient"/>, which repeats them itself.</summary>
internal interface IClientGroup : IRaftGroup
{
    GroupClient Client { get; }

    /// <summary>Another client of the group, with its own session, queues and limits.</summary>
    GroupClient NewClient(ClientOptions options);
}
