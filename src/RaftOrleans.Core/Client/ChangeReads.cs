namespace RaftOrleans.Core;

/// <summary>Waiting for a change without polling: the leader holds a read until its next entry is applied.</summary>
internal static class ChangeReads
{
    /// <summary>How long a node may hold a read. It answers earlier, after an election timeout.</summary>
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How often a watch without news compares its answer with the leader's. The group may have been restored while the process was frozen.
    /// </summary>
    private static readonly TimeSpan CompareEvery = TimeSpan.FromSeconds(3);

    /// <summary>Waits, as long as it takes, for an answer to a query that differs from the last one.</summary>
    public static async Task<ReadAnswer> AskNextAsync(
        this GroupClient client, ReadOnlyMemory<byte> query, ReadAnswer last, CancellationToken cancellationToken)
    {
        ReadAnswer next = last;
        while (next.Result.Span.SequenceEqual(last.Result.Span))
        {
            next = await client.AskAfterChangeAsync(query, next, cancellationToken);
        }

        return next;
    }

    /// <summary>
    /// Answers a query again when the state may have changed: after the next entry, or after the contact with the leader was lost.
    /// </summary>
    /// <remarks>The index of the answer can be lower than before, if the group was restored or recreated.</remarks>
    public static async Task<ReadAnswer> AskAfterChangeAsync(
        this GroupClient client, ReadOnlyMemory<byte> query, ReadAnswer last, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (await client.HoldAsync(query, last, cancellationToken) is { } next)
            {
                return next;
            }

            ReadAnswer answer = await client.AskWithoutLimitAsync(query, cancellationToken);
            if (answer.Index == last.Index && answer.Leader == last.Leader)
            {
                // This process may reach the leader only through another node, and then has to poll.
                await Task.Delay(CallPump.Tick, client.Time, cancellationToken);
            }

            if (answer.Index > last.Index || client.Options.Duties.FollowsNewHistory())
            {
                return answer;
            }

            last = last with { Leader = answer.Leader };
        }
    }

    /// <summary>Answers a linearizable query, however long that takes.</summary>
    public static async Task<ReadAnswer> AskWithoutLimitAsync(
        this GroupClient client, ReadOnlyMemory<byte> query, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await client.AskAsync(query, ReadConsistency.Linearizable, cancellationToken, TimeSpan.MaxValue);
            }
            catch (RaftOverloadedException)
            {
                await Task.Delay(CallPump.Tick, client.Time, cancellationToken);
            }
        }
    }

    /// <returns>The answer after the leader's next entry; null if that node no longer leads, or has another history.</returns>
    private static async Task<ReadAnswer?> HoldAsync(
        this GroupClient client, ReadOnlyMemory<byte> query, ReadAnswer last, CancellationToken cancellationToken)
    {
        ReadRequest next = new(query, ReadConsistency.Session) { MinIndex = last.Index + 1 };
        TimeSpan compareAt = client.Now + CompareEvery;
        try
        {
            while (last.Leader.IsMember
                && await client.ReadAsync(next, last.Leader, MaxHold, cancellationToken) is var held && held.Leader == last.Leader)
            {
                if (held.Outcome == ReadOutcome.Answered)
                {
                    return held;
                }

                if (held.Outcome == ReadOutcome.NotLeader)
                {
                    break;
                }

                if (client.Now >= compareAt)
                {
                    ReadAnswer present = await client.ReadAsync(
                        new ReadRequest(query, ReadConsistency.Stale), last.Leader, MaxHold, cancellationToken);
                    if (present.Index != last.Index || !present.Result.Span.SequenceEqual(last.Result.Span))
                    {
                        break;
                    }

                    compareAt = client.Now + CompareEvery;
                }
            }
        }
        catch (LabException)
        {
            // The node does not run. Another one leads, or soon will.
        }

        return null;
    }
}
