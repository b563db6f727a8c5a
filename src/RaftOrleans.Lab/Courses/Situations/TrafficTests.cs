namespace RaftOrleans.Lab;

/// <summary>Course tests that limit what a group without faults may send.</summary>
internal static class TrafficTests
{
    private const int MaxElectionRequests = 30;
    private const int MaxBurstRequests = 42;
    private const int MaxIdleRequests = 60;

    public static void InBytes(CourseRun run)
    {
        const int count = 10;
        const int size = 5_000;
        const int maxBytes = (3 * count * size) + 50_000;

        run.Replicate(retries: false);
        long before = run.Network.Bytes;
        run.Commands.Size = size;
        for (int position = 2; position <= count + 1; position++)
        {
            run.ExpectPosition(run.Replicate(retries: false), position);
        }

        long sent = run.Network.Bytes - before;
        if (sent > maxBytes)
        {
            throw run.Failure($"{count} commands of {size} bytes cost at most {maxBytes} bytes of messages", $"the nodes sent {sent}");
        }
    }

    public static void InRequests(CourseRun run)
    {
        const int burst = 12;

        CourseNode leader = run.ExpectLeader();
        if (run.Network.ArrivedRequests == 0)
        {
            throw run.Failure("a leader has asked for votes", $"{leader} leads although no node has received a request");
        }

        ExpectAtMost(
            run, MaxElectionRequests, "the time until the test finds the first leader", TimeSpan.Zero, run.Network.ArrivedRequests);
        (TimeSpan burstTime, long burstRequests) = run.ReplicateBurst(leader, burst);
        ExpectAtMost(run, MaxBurstRequests, $"a burst of {burst} commands", burstTime, burstRequests);

        (TimeSpan idleSince, long before) = (run.World.Now, run.Network.ArrivedRequests);
        run.Wait(TimeSpan.FromSeconds(1));
        ExpectAtMost(run, MaxIdleRequests, "an idle second", idleSince, run.Network.ArrivedRequests - before);
    }

    private static void ExpectAtMost(CourseRun run, int limit, string what, TimeSpan since, long requests)
    {
        if (requests > limit)
        {
            throw run.Failure(
                $"{what} costs at most {limit} requests",
                $"the nodes received {requests} from {CourseWords.Time(since)} to {CourseWords.Time(run.World.Now)}, heartbeats included");
        }
    }
}
