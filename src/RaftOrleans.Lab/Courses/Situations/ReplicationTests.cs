namespace RaftOrleans.Lab;

/// <summary>Course tests with cuts on a reliable network: a majority commits, a minority does not, and the leader repairs logs.</summary>
internal static class ReplicationTests
{
    private const string WithoutMajority = "while no majority is connected";

    /// <summary>Longer than any election timeout.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan TimeInMinority = TimeSpan.FromSeconds(2);

    public static void InCalm(CourseRun run)
    {
        for (int position = 1; position <= 3; position++)
        {
            run.ExpectNoSurplus(sent: position - 1);
            run.ExpectPosition(run.Replicate(retries: false), position);
        }
    }

    public static void OfBurst(CourseRun run) => run.ReplicateBurst(run.ExpectLeader(), 6);

    public static void WhileFollowersLeave(CourseRun run)
    {
        run.Replicate(retries: false);
        run.Faults.CutOff(run.ExpectRoles().Followers[0]);
        ReplicateTwiceInPair(run);

        (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
        run.Faults.CutOff(followers);
        ExpectStranded(run, leader, position: 4);
    }

    public static void WhileLeadersLeave(CourseRun run)
    {
        run.Replicate(retries: false);
        run.Faults.CutOff(run.ExpectLeader());
        ReplicateTwiceInPair(run);

        run.Faults.CutOff(run.ExpectLeader());
        run.ExpectNoSurplus(sent: 3);
        foreach (CourseNode node in run.Nodes)
        {
            run.Offer(node);
        }

        run.Wait(TimeInMinority);
        run.ExpectUnapplied(4, WithoutMajority);
    }

    public static void ToReturningFollower(CourseRun run)
    {
        run.Replicate(retries: false);
        CourseNode away = run.ExpectRoles().Followers[0];
        run.Faults.CutOff(away);
        run.Replicate(copies: 2, retries: false);
        ReplicateTwiceInPair(run);
        run.Replicate(copies: 2, retries: false);

        // The follower may return with a higher term, and depose the leader.
        run.Faults.Reconnect(away);
        run.Replicate();
        run.Wait(Pause);
        run.Replicate();
    }

    public static void AfterLostMajority(CourseRun run)
    {
        run.Replicate(retries: false);
        (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
        List<CourseNode> majority = followers[..3];
        run.Faults.CutOff(majority);
        ExpectStranded(run, leader, position: 2);

        // The next leader may or may not have the stranded command.
        run.Faults.Reconnect(majority);
        run.ExpectPosition(run.Offer(run.ExpectLeader())[0], 2, 3);
        run.Replicate();
    }

    public static void OverLongerStaleLog(CourseRun run)
    {
        run.Replicate();
        CourseNode stale = run.ExpectLeader();
        run.Faults.CutOff(stale);
        run.Offer(stale, 3);
        run.Replicate(copies: 2);

        // Only the node with the shorter log has the committed command, so it must win.
        (CourseNode successor, List<CourseNode> followers) = run.ExpectRoles();
        run.Faults.ConnectOnly([stale, .. followers]);
        run.Replicate(copies: 2);
        run.Faults.Reconnect(successor);
        run.Replicate();
    }

    public static void OverLongStaleTails(CourseRun run)
    {
        const int tail = 50;
        run.Replicate();
        (CourseNode[] firstPair, List<CourseNode> firstMajority) = StrandTail();
        run.Faults.ConnectOnly(firstMajority);
        run.ReplicateMany(tail, copies: 3);

        // One node is left with the committed commands and no stale tail. It must repair both nodes of the first pair.
        List<CourseNode> upToDate = StrandTail().Others;
        run.Faults.ConnectOnly([.. firstPair, .. upToDate]);
        run.ReplicateMany(tail, copies: 3);
        run.Faults.Recover(run.Nodes);
        run.Replicate();

        (CourseNode[] Pair, List<CourseNode> Others) StrandTail()
        {
            (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
            CourseNode[] pair = [leader, followers[0]];
            run.Faults.ConnectOnly(pair);
            run.Offer(leader, tail);
            run.Wait(TimeSpan.FromSeconds(0.5));
            return (pair, followers[1..]);
        }
    }

    private static void ReplicateTwiceInPair(CourseRun run)
    {
        run.Replicate(copies: 2, retries: false);
        run.Wait(Pause);
        run.Replicate(copies: 2, retries: false);
    }

    /// <summary>Gives a command to a leader that has lost its majority in this instant, and so cannot know it yet.</summary>
    private static void ExpectStranded(CourseRun run, CourseNode leader, int position)
    {
        run.ExpectNoSurplus(sent: position - 1);
        run.ExpectPosition(run.Offer(leader)[0], position);
        run.Wait(TimeInMinority);
        run.ExpectUnapplied(position, WithoutMajority);
    }
}
