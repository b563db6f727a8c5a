namespace RaftOrleans.Core;

/// <summary>Tells an attempt that is lost from one that is slow. The client's lock guards it.</summary>
internal sealed class LostAttempts(CallPump pump)
{
    /// <summary>A network that is slower than this can make the client repeat an attempt that is still on its way.</summary>
    public const long BytesPerSecond = 256 << 10;

    /// <summary>After this time without an answer, the client probes; a node that leaves a probe unanswered as long is suspect.</summary>
    public static readonly TimeSpan SilentAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>The minimum time before an attempt is repeated to a leader that may still work on it.</summary>
    public static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(3);

    public static TimeSpan TimeToSend(long bytes) => TimeSpan.FromSeconds((double)bytes / BytesPerSecond);

    /// <summary>Frees the window from attempts that will probably not be answered, and queues their calls again if that is safe.</summary>
    public void WriteOff(Lane lane, TimeSpan now)
    {
        for (LinkedListNode<Attempt>? place = lane.InFlight.First, next; now - place?.Value.SentAt >= SilentAfter; place = next)
        {
            (Attempt attempt, next) = (place!.Value, place.Next);
            if (!SeemsLost(attempt, now))
            {
                continue;
            }

            if (attempt.IsNear)
            {
                pump.Tracker.NearFailed(now);
            }

            lane.Remove(attempt);
            foreach (PendingCall call in attempt.Calls)
            {
                if (call.Attempt == attempt && call.MayRepeat)
                {
                    call.Repetitions++;
                    lane.Repeat(call);
                }
            }
        }
    }

    private bool SeemsLost(Attempt attempt, TimeSpan now)
    {
        (Lane lane, Route route, Route? leader) = (attempt.Lane, attempt.Route, pump.Tracker.Leader);
        if (!pump.Options.Duties.KeepsWaiting() || (leader is { } known && known.Node != route.Node && known.Via != route.Node))
        {
            return true;
        }

        bool isBypassed = leader is null ? lane.IsForReads && pump.Tracker.IsSuspect(route.Node, now) : leader != route && !lane.IsForReads;
        if (!isBypassed && lane == pump.Lanes.Commands && pump.Transport.IsSending(attempt.Batch))
        {
            attempt.LeftAt = now;
        }

        TimeSpan forWork = lane.Latency * 3 > RepeatAfter ? lane.Latency * 3 : RepeatAfter;
        TimeSpan wait = isBypassed || attempt.LeftAt < lane.PassedAt ? SilentAfter : forWork;
        return now - attempt.LeftAt >= (wait + TimeToSend(attempt.BytesAhead)) * (1 << Math.Min(attempt.Calls[0].Repetitions, 2));
    }
}
