namespace RaftOrleans.Lab;

/// <summary>Course tests in which each node takes a snapshot after every tenth command.</summary>
internal static class SnapshotTests
{
    private const int Rounds = 30;
    private const int StoredBytesLimit = 2_000;

    /// <summary>With commands of this size, a log that is never compacted passes the limit early.</summary>
    private const int CommandSize = 19;

    public static void InCalm(CourseRun run)
    {
        CourseNode leader = Begin(run);
        for (int round = 0; round < Rounds; round++)
        {
            GrowLogs(run, leader, copies: 3);
        }
    }

    public static void ForCutOffNode(CourseRun run) => ForAbsentNode(run, node => run.Faults.CutOff(node));

    public static void ForCrashedNode(CourseRun run) => ForAbsentNode(run, node => run.Faults.Crash(node));

    public static void AfterCrashesOfAll(CourseRun run)
    {
        run.Replicate();
        for (int round = 0; round < 5; round++)
        {
            run.ReplicateMany(6 + run.Random.NextInt32(10));
            RestartAllAndContinue(run);
        }
    }

    public static void AcrossTwoRestarts(CourseRun run)
    {
        run.ReplicateMany(12);
        RestartAllAndContinue(run);

        // The nodes now read what they have written after a start from a snapshot.
        RestartAllAndContinue(run);
    }

    /// <summary>A group that has forgotten commands gives the new one a position that <see cref="CommonSequence"/> has filled.</summary>
    private static void RestartAllAndContinue(CourseRun run)
    {
        run.Faults.CrashAndRestart(run.Nodes);
        run.Replicate();
    }

    private static void ForAbsentNode(CourseRun run, Action<CourseNode> takeAway)
    {
        CourseNode leader = Begin(run);
        for (int round = 1; round <= Rounds; round++)
        {
            CourseNode follower = run.FollowersOf(leader)[0];
            (CourseNode absent, CourseNode present) = round % 3 == 0 ? (leader, follower) : (follower, leader);
            takeAway(absent);
            run.Replicate(copies: 2);
            GrowLogs(run, present, copies: 2);
            run.Faults.Recover(absent);
            run.Replicate();
            leader = run.ExpectLeader();
        }
    }

    private static CourseNode Begin(CourseRun run)
    {
        run.Commands.Size = CommandSize;
        run.Replicate();
        return run.ExpectLeader();
    }

    /// <summary>Adds about as many commands as lie between two snapshots.</summary>
    private static void GrowLogs(CourseRun run, CourseNode receiver, int copies)
    {
        run.Offer(receiver, 5 + run.Random.NextInt32(10));
        run.Replicate(copies);
        if (run.Nodes.FirstOrDefault(static node => node.StoredBytes >= StoredBytesLimit) is { } hoarder)
        {
            throw run.Failure(
                $"snapshots keep term, vote and log under {StoredBytesLimit} bytes",
                $"{hoarder} stores {hoarder.StoredBytes} bytes of them");
        }
    }
}
