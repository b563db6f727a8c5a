namespace RaftOrleans.Lab;

/// <summary>Course tests with many faults that the seed draws. No node may contradict another, and in the end all must agree.</summary>
internal static class RandomFaultTests
{
    private const int Rounds = 1_000;
    private const int RoundsBeforeLateReplies = 200;

    public static void CrashingLeaders(CourseRun run)
    {
        run.Replicate(copies: 1);
        for (int round = 0; round < Rounds; round++)
        {
            List<CourseNode> leaders = FeedLeaders(run);
            PassRound(run);
            if (leaders is [.., var leader])
            {
                run.Faults.Crash(leader);
            }

            HelpMinority(run);
        }

        run.Faults.Recover(run.Nodes);
        run.Replicate();
    }

    public static void VanishingLeaders(CourseRun run)
    {
        run.Replicate(copies: 1);
        for (int round = 0; round < Rounds; round++)
        {
            if (round == RoundsBeforeLateReplies)
            {
                run.Faults.SetNetwork(NetworkQuality.LossyWithLateReplies);
            }

            List<CourseNode> leaders = FeedLeaders(run);
            PassRound(run);
            if (leaders.FindLast(static node => node.IsReachable) is { } leader && run.Random.Chance(0.5))
            {
                run.Faults.CutOff(leader);
            }

            HelpMinority(run);
        }

        run.Faults.Recover(run.Nodes);
        run.Replicate();
    }

    public static void LossesUnderLoad(CourseRun run)
    {
        List<CourseClient> all = [];
        for (int round = 0; round < 49; round++)
        {
            List<CourseClient> clients = [.. Enumerable.Range(0, 5).Select(_ => new CourseClient(run, copies: 1, retries: true))];
            run.Tell($"Clients send {Prose.List(clients.Select(static client => CourseWords.Quote(client.Command)))} at once.");
            clients.ForEach(static client => client.Act());
            all.AddRange(clients);

            // The other clients may run on into the next rounds.
            run.PassUntil(() => clients[0].Success is not null);
        }

        run.Faults.SetNetwork(NetworkQuality.Reliable);
        run.PassUntil(() => all.TrueForAll(static client => client.Success is not null));
        run.Replicate();
    }

    public static void ChurnUnderLoad(CourseRun run)
    {
        run.Tell("Three clients begin to send one command after another to every node.");
        List<BusyClient> clients = [new(run), new(run), new(run)];
        clients.ForEach(static client => client.Send());
        for (int period = 0; period < 20; period++)
        {
            if (Draw(0.2) is { IsReachable: true } connected)
            {
                run.Faults.CutOff(connected);
            }

            if (Draw(0.5) is { } lucky)
            {
                run.Faults.Recover(lucky);
            }

            if (Draw(0.2) is { IsRunning: true } running)
            {
                run.Faults.Crash(running);
            }

            run.Pass(TimeSpan.FromSeconds(0.7));
        }

        run.Pass(TimeSpan.FromSeconds(1));
        run.Faults.Recover(run.Nodes);
        run.Faults.SetNetwork(NetworkQuality.Reliable);
        run.Tell("The clients stop.");
        clients.ForEach(static client => client.Stop());
        run.Wait(TimeSpan.FromSeconds(1));

        // To reach this command, every node must apply all that any node has applied before.
        run.Replicate();

        CourseNode? Draw(double chance) => run.Random.Chance(chance) ? run.AnyNode() : null;
    }

    /// <summary>Offers each running node a command of its own, even if it is cut off.</summary>
    /// <returns>The nodes that have accepted theirs.</returns>
    private static List<CourseNode> FeedLeaders(CourseRun run)
    {
        List<CourseNode> leaders = [];
        foreach (CourseNode node in run.Nodes.Where(static node => node.IsRunning))
        {
            if (node.Offer(run.Commands.Next()) is { } accepted)
            {
                run.Tell($"{accepted}.");
                leaders.Add(node);
            }
        }

        return leaders;
    }

    /// <summary>A short round may leave an entry half replicated. A few are long enough for an election.</summary>
    private static void PassRound(CourseRun run)
    {
        int maxMilliseconds = run.Random.Chance(0.1) ? 499 : 12;
        run.Pass(run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(maxMilliseconds)));
    }

    private static void HelpMinority(CourseRun run)
    {
        if (run.Nodes.Count(static node => node.IsReachable) <= run.Nodes.Count / 2)
        {
            run.Faults.Recover(run.AnyNode());
        }
    }
}
