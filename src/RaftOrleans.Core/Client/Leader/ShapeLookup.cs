namespace RaftOrleans.Core;

/// <summary>The size and limits of a group, as far as a client knows them. The client's lock guards the questions for them.</summary>
internal sealed class ShapeLookup(string name, CallPump pump)
{
    /// <summary>Null while it is unknown.</summary>
    public GroupShape? Known { get; private set; }

    /// <summary>When the latest successful question was asked.</summary>
    public TimeSpan DescribedAt { get; private set; } = TimeSpan.MinValue;

    public bool IsDescribing { get; private set; }

    public static LabException TooLarge(int bytes, GroupShape shape) =>
        new(LabFailure.Invalid, $"the command has {bytes} bytes; the maximum is {shape.MaxCommandBytes}");

    /// <summary>The group's size or limits may have changed.</summary>
    public void Forget() => Known = null;

    /// <summary>The group's size and limits, which are read again if they do not allow a node or a command.</summary>
    /// <exception cref="LabException">There is no such group or node, or the command is too large.</exception>
    public async ValueTask<NodeId> CheckAsync(NodeId node, int commandBytes, CancellationToken cancellationToken)
    {
        if (Known is not { } shape || !shape.Has(node.Number) || commandBytes > shape.MaxCommandBytes)
        {
            // Another client may have added the node or raised the limit.
            Known = shape = await pump.Transport.DescribeAsync().WaitAsync(cancellationToken);
        }

        return commandBytes > shape.MaxCommandBytes ? throw TooLarge(commandBytes, shape)
            : node.IsMember && shape.Has(node.Number) ? node
            : throw new LabException(
                LabFailure.NotFound,
                $"group '{name}' has no node {node}; it has n1 to "
                + $"n{shape.Nodes}{string.Concat(shape.Vacant.Select(static number => $", without n{number}"))}");
    }

    public void Describe(TimeSpan now)
    {
        if (!IsDescribing)
        {
            IsDescribing = true;
            LeaderSearch.Round? round = pump.Search.Asked();
            pump.Later(() => DescribeAsync(now, round));
        }
    }

    private async Task DescribeAsync(TimeSpan asked, LeaderSearch.Round? round)
    {
        (GroupShape? shape, Exception? failure) = (null, null);
        try
        {
            shape = await pump.Transport.DescribeAsync();
        }
        catch (Exception error)
        {
            failure = error;
        }

        lock (pump.Lock)
        {
            IsDescribing = false;
            round?.Answers += 1;
            if (shape is not null)
            {
                (Known, DescribedAt) = (shape, asked);
                pump.PostSending();
                pump.EndRoundIfOver(pump.Now);
                return;
            }

            // Another silo takes over what knew the group. The nodes may answer meanwhile.
            Known = failure is LabException { Reason: LabFailure.NotFound } ? null : Known;
            foreach (PendingCall call in pump.Calls.Where(
                call => Known is null && !call.IsPatient && call.Unanswered == 0 && call.Arrived <= asked))
            {
                pump.Calls.Fail(call, failure!);
            }

            Array.ForEach(pump.Lanes.All, lane => pump.Rest(lane, CallPump.Tick));
            pump.EndRoundIfOver(pump.Now);
        }
    }
}
