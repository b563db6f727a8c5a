namespace RaftOrleans.Lab;

/// <summary>Course tests without commands: a majority has a leader, and a minority elects none.</summary>
internal static class ElectionTests
{
    public static void InCalm(CourseRun run)
    {
        run.ExpectLeader();
        run.Wait(TimeSpan.FromMilliseconds(50));
        long first = ExpectCommonTerm(run);
        run.Wait(TimeSpan.FromSeconds(2));
        long last = ExpectCommonTerm(run);
        if (last != first)
        {
            run.Warn($"the group went from term {first} to {last} without any fault; heartbeats should prevent further elections");
        }

        run.ExpectLeader();
    }

    public static void AfterCuts(CourseRun run)
    {
        CourseNode first = run.ExpectLeader();
        run.Faults.CutOff(first);
        run.ExpectLeader();
        run.Faults.Reconnect(first);

        (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
        (CourseNode away, CourseNode alone) = (followers[0], followers[1]);
        (long leaderTerm, long termBefore, bool ledBefore) = (leader.Term, alone.Term, alone.Leads);
        run.Faults.CutOff(leader, away);
        run.Wait(TimeSpan.FromSeconds(2));
        if (alone.Leads && ledBefore && alone.Term == termBefore)
        {
            throw run.Failure(
                $"{alone} steps down for {leader}, the leader of term {leaderTerm}",
                $"it still leads term {alone.Term}, as it did while both were connected");
        }

        if (alone.Leads)
        {
            throw run.Failure($"{alone} cannot win an election while it reaches no other node", $"it leads term {alone.Term}");
        }

        run.Faults.Reconnect(away);
        run.ExpectLeader();
        run.Faults.Reconnect(leader);
        run.ExpectLeader();
    }

    public static void WithChangingMinorities(CourseRun run)
    {
        run.ExpectLeader();
        for (int round = 0; round < 9; round++)
        {
            CourseNode[] minority = [.. new[] { run.AnyNode(), run.AnyNode(), run.AnyNode() }.Distinct()];
            run.Faults.CutOff(minority);
            run.ExpectLeader();
            run.Faults.Reconnect(minority);
        }

        run.ExpectLeader();
    }

    private static long ExpectCommonTerm(CourseRun run)
    {
        long term = run.Nodes[0].Term;
        return term >= 1 && run.Nodes.All(node => node.Term == term)
            ? term
            : throw run.Failure("all nodes are in the leader's term, which is 1 or higher", CourseWords.Terms(run.Nodes));
    }
}
