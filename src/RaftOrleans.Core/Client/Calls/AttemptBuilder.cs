namespace RaftOrleans.Core;

/// <summary>Puts queued calls together as far as the window allows, and chooses their node. The client's lock guards it.</summary>
internal sealed class AttemptBuilder(CallPump pump, VersionFloor floor)
{
    /// <summary>After this many lonely attempts in a row, a command no longer waits for company.</summary>
    private const int LonelyAttempts = 8;

    /// <summary>The weight of a call in the window, beside its bytes.</summary>
    private const int CallOverhead = 64;

    private long _lonelyAttempts = LonelyAttempts; // attempts in a row with one command that overlapped with no other

    public static CommandBatch BatchOf(List<PendingCall> calls)
    {
        ReadOnlyMemory<byte>[] commands = new ReadOnlyMemory<byte>[calls.Count];
        CommandHeader[]? headers = null;
        string?[]? parents = null;
        for (int i = 0; i < commands.Length; i++)
        {
            PendingCall call = calls[i];
            commands[i] = call.Command;
            if (!call.Header.IsPlain)
            {
                (headers ??= new CommandHeader[commands.Length])[i] = call.Header;
            }

            if (call.Parent is not null)
            {
                (parents ??= new string?[commands.Length])[i] = call.Parent;
            }
        }

        return new CommandBatch(commands, headers, parents);
    }

    /// <summary>Whether a lane has one call, for which no company is to be expected.</summary>
    public bool IsAlone(Lane lane) =>
        lane.Queued == 1 && (lane != pump.Lanes.Commands || (_lonelyAttempts >= LonelyAttempts && lane.InFlight.Count == 0));

    /// <summary>Takes the calls for the next attempt from a lane; null if it cannot send now.</summary>
    public Attempt? Take(Lane lane, TimeSpan now)
    {
        if (lane.Peek() is null || !pump.Lanes.MaySend(lane, 1))
        {
            return null;
        }

        // Without a leader, one call scouts for all. Its answer names the leader, and it wakes a sleeping group.
        Route? leader = pump.Tracker.Leader;
        bool isWaiting = pump.Shape.Known is null ? pump.Shape.IsDescribing : leader is null && lane.InFlight.Count > 0;
        if (isWaiting || ((leader is null || pump.Shape.Known is null) && !pump.Search.TryEnter(now)))
        {
            return null;
        }

        if (pump.Shape.Known is not { } shape)
        {
            pump.Shape.Describe(now);
            return null;
        }

        int maxCalls = leader is null ? 1 : lane.MaxCallsPerAttempt;
        long room = Math.Min(pump.Lanes.RoomIn(lane), lane.BytesPerAttempt);
        List<PendingCall> calls = new(Math.Min(lane.Queued, maxCalls));
        long bytes = 0;
        while (calls.Count < maxCalls && lane.Peek() is { } call)
        {
            long weight = CallOverhead + call.Command.Length + (call.Query?.Query.Length ?? 0) + lane.AnswerBytes;
            if (IsHopeless(call, lane, now))
            {
                lane.Dequeue();
            }
            else if ((calls.Count > 0 && bytes + weight > room) || !TryPrepare(call, shape, now))
            {
                break;
            }
            else if (!call.IsDone)
            {
                lane.Dequeue();
                calls.Add(call);
                bytes += weight;
            }
        }

        return calls.Count == 0 ? null : Begin(lane, leader ?? new Route(pump.Tracker.Next(shape, now)), calls, bytes, now);
    }

    private Attempt Begin(Lane lane, Route route, List<PendingCall> calls, long bytes, TimeSpan now)
    {
        // A follower answers any read, so the node that would pass one on answers it.
        route = lane.IsForReads && route.Via.IsMember ? new Route(route.Via) : route;

        // A lease has no time to find out that the near follower is slow.
        bool mayBeNear = calls[0] is { ReadsLatest: true, Unanswered: 0, IsUrgent: false } && !pump.Tracker.AvoidsNear(now);
        NodeId near = mayBeNear ? pump.Transport.FindNearReader() : NodeId.None;
        Attempt attempt = new(lane, near.IsMember ? new Route(near) : route, calls, now)
        {
            IsNear = near.IsMember,
            Round = pump.Search.IsOn && pump.Tracker.Leader is null ? pump.Search.Asked() : null,
            Batch = lane == pump.Lanes.Commands ? BatchOf(calls) : default,
            Bytes = bytes,
            BytesAhead = lane.BytesInFlight + bytes,
        };
        foreach (PendingCall call in calls)
        {
            call.Attempt = attempt;
            call.Unanswered++;
        }

        if (lane == pump.Lanes.Commands)
        {
            _lonelyAttempts = calls.Count == 1 && lane.InFlight.Count == 0 ? _lonelyAttempts + 1 : 0;
        }

        lane.Sent(attempt);
        return attempt;
    }

    /// <summary>
    /// Whether a call has waited so long that its answer would come too late. It is left to time out unsent. Otherwise a long queue would
    /// spend all of the group's work on callers that are gone when it is done.
    /// </summary>
    private static bool IsHopeless(PendingCall call, Lane lane, TimeSpan now) =>
        lane.InFlight.Count > 0 && call.Deadline - now is var left && left < lane.Latency * 1.25 && left < now - call.Arrived;

    /// <summary>
    /// Checks a command's size, and gives it a current floor and its number in its session. It fails one that is too large.
    /// </summary>
    /// <returns>False if it has to wait, and with it the commands behind it.</returns>
    private bool TryPrepare(PendingCall call, GroupShape shape, TimeSpan now)
    {
        if (call.Command.Length > shape.MaxCommandBytes)
        {
            if (pump.Shape.DescribedAt < call.Arrived)
            {
                // Another client may have raised the limit.
                pump.Shape.Describe(now);
                return false;
            }

            pump.Calls.Fail(call, ShapeLookup.TooLarge(call.Command.Length, shape));
            return true;
        }

        if (call.Floor is { } named && floor.Clock > named)
        {
            // The group may have been restored while the call waited, and its versions must pass those that were given until then.
            call.Floor = floor.Current;
            call.Command = (DocumentChange.Decode(call.Command) with { Floor = call.Floor.Value }).Encode();
        }

        if (!call.Header.IsPlain || (call.Session is null && !call.UsesOwnSession))
        {
            return true;
        }

        SharedSession? session = call.UsesOwnSession ? pump.Session.GetOrOpen() : call.Session;
        if (session is null || (!session.HasRoom && pump.Options.Duties.LimitsCalls()))
        {
            return false;
        }

        (call.Session, call.Header) = (session, session.Add(call));
        return true;
    }
}
