namespace RaftOrleans.Lab;

/// <summary>Course tests in which applied commands survive only on the disks. <see cref="CommonSequence"/> notices a lost one.</summary>
internal static class CrashTests
{
    public static void OfEachRole(CourseRun run)
    {
        run.Replicate();
        run.Faults.CrashAndRestart(run.Nodes);
        run.Replicate();
        run.Faults.CrashAndRestart(run.ExpectLeader());
        run.Replicate();

        CourseNode leader = run.ExpectLeader();
        run.Faults.Crash(leader);
        Acceptance missed = run.Replicate(copies: 2);
        run.Faults.Restart(leader);
        run.ExpectCatchUp(leader, missed);

        CourseNode follower = run.ExpectRoles().Followers[0];
        run.Faults.Crash(follower);
        run.Replicate(copies: 2);
        run.Faults.Restart(follower);
        run.Replicate();
    }

    public static void OfAlternatingSides(CourseRun run)
    {
        for (int round = 0; round < 5; round++)
        {
            run.Replicate();
            (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
            List<CourseNode> behind = followers[..2];
            run.Faults.Crash(behind);
            run.Replicate(copies: 3);
            run.Faults.Crash([leader, .. followers[2..]]);
            run.Faults.Restart(behind);
            run.Wait(TimeSpan.FromSeconds(1));

            // In the new majority, only this node's disk has the last command.
            run.Faults.Restart(followers[2]);
            run.Replicate(copies: 3);
            run.Faults.Recover(run.Nodes);
        }

        run.Replicate();
    }

    public static void OfBothCopies(CourseRun run)
    {
        run.Replicate();
        (CourseNode leader, List<CourseNode> followers) = run.ExpectRoles();
        (CourseNode behind, CourseNode upToDate) = (followers[0], followers[1]);
        run.Faults.CutOff(behind);
        run.Replicate(copies: 2);
        run.Faults.Crash(leader, upToDate);
        run.Faults.Recover(leader, behind);
        run.Replicate(copies: 2);
        run.Faults.Restart(upToDate);
        run.Replicate();
    }
}
