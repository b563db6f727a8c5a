namespace RaftOrleans.Library;

/// <summary>Carries out the <see cref="QuotaPolicy"/> for one group, in silos and in the simulator alike. One call may run at a time.</summary>
internal sealed class QuotaTender(GroupClient client)
{
    /// <summary>A measurement holds up the calls of a node, so the next one waits this many times as long as it took.</summary>
    private const int RestPerMeasurement = 20;

    private TimeSpan _restUntil;

    public static bool HasWork(QuotaPolicy policy, LocalGroup group) => group.Use.IsNews || policy.NeedsMeasurement(group) || policy.Decide(group) is not null;

    /// <summary>Does what is due. What fails is due again at the next call.</summary>
    public async Task TendAsync(QuotaPolicy policy, LocalGroup group, CancellationToken cancellationToken)
    {
        try
        {
            LoggedQuota? quota = policy.Decide(group);
            if (quota is not null || group.Use.IsNews)
            {
                // The nodes count commands only from the first quota on, so its size includes a guess of the earlier ones.
                long bytes = group.Use.Bytes + (group.Use.Quota is null ? group.Use.Unmeasured : 0);
                ReadOnlyMemory<byte> command = group.IsTyped
                    ? new QuotaNote(quota, new MeasuredSize(bytes, group.Use.MeasuredAt)).ToCommand()
                    : DocumentQuota.Encode(quota!);

                // Without a session: an old quota must not arrive long after it was decided, and an idle group should not keep one.
                await client.ProposeAsync(command, via: null, client.Timeout / 4, cancellationToken);
            }

            if (policy.NeedsMeasurement(group) && client.Now is var began && began >= _restUntil)
            {
                await client.ReadAsync(new ReadRequest(QuotaTrial.ToQuery(default), ReadConsistency.Stale), group.Nodes[0], client.Timeout, cancellationToken);
                _restUntil = client.Now + ((client.Now - began) * RestPerMeasurement);
            }
        }
        catch (Exception failure) when (failure is LabException or TimeoutException)
        {
            return;
        }
    }
}
