namespace RaftOrleans.Grains;

/// <summary>Holds the stop of a silo back while the cluster needs it.</summary>
/// <remarks>
/// The return of one silo frees all that have waited for it, but they must not stop together. Each therefore announces its stop in its
/// report, and only then makes the check that lets it go. Of any two, at least one sees the announcement of the other.
/// </remarks>
/// <param name="survey">It must ask the silos after the call, never before.</param>
internal sealed class StopHook(ClusterSurvey survey, string silo, TimeProvider time)
{
    /// <summary>The time that proxies need to stop sending requests to a silo.</summary>
    private static readonly TimeSpan LastRequests = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(2);

    /// <summary>Longer than a survey, and than the way from the hook to the stop. A hook without a stop holds up nobody for good.</summary>
    private static readonly TimeSpan AnnouncedFor = TimeSpan.FromSeconds(30);

    private volatile Announcement? _last;

    public StopIntent Intent => _last is { } last && time.GetElapsedTime(last.At) < AnnouncedFor ? last.Intent : StopIntent.None;

    /// <returns>Why the silo is still needed after <paramref name="maxWait"/>; null if it may stop.</returns>
    public async Task<string?> WaitAsync(TimeSpan maxWait, CancellationToken cancellation)
    {
        long start = time.GetTimestamp();

        // Silos that are stopped together all pass this check, as a stop of the whole cluster requires.
        Announce(StopIntent.AtOnce);
        string? need = new SiloNeed(await survey().WaitAsync(cancellation), silo, static other => other.Intent == StopIntent.AtOnce).Reason;
        Announce(need is null ? StopIntent.AtOnce : StopIntent.None);
        await Task.Delay(LastRequests, time, cancellation);

        for (bool hasAnnounced = false; need is not null && time.GetElapsedTime(start) < maxWait;)
        {
            ClusterView cluster = await survey().WaitAsync(cancellation);

            // A check counts only if it has begun after the announcement.
            need = new SiloNeed(cluster, silo).Reason ?? (hasAnnounced ? null : "its second check is missing");
            if (need is null)
            {
                break;
            }

            hasAnnounced = new SiloNeed(cluster, silo, GivesWay).Reason is null;
            Announce(hasAnnounced ? StopIntent.Firm : StopIntent.None);
            await Task.Delay(LookAgainAfter, time, cancellation);
        }

        // The signal may follow much later. From now on, every other hook counts this stop.
        Announce(StopIntent.Firm);
        return need;
    }

    /// <summary>If two silos stand in each other's way, the one with the later name takes its announcement back.</summary>
    private bool GivesWay(SiloTraits other) => other.Intent == StopIntent.Firm && string.CompareOrdinal(other.Name, silo) > 0;

    private void Announce(StopIntent intent) => _last = new Announcement(intent, time.GetTimestamp());

    private sealed record Announcement(StopIntent Intent, long At);
}
