namespace RaftOrleans.Lab;

/// <summary>The steps of a course test that ask who leads.</summary>
internal static class LeaderSteps
{
    private static readonly TimeSpan ElectionLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinSettling = TimeSpan.FromMilliseconds(450);
    private static readonly TimeSpan MaxSettling = TimeSpan.FromMilliseconds(550);

    /// <returns>The reachable leader with the highest term.</returns>
    public static CourseNode ExpectLeader(this CourseRun run)
    {
        // A deposed leader that has just returned needs time to learn of its successor.
        TimeSpan settling = run.Random.NextTime(MinSettling, MaxSettling);
        run.Pass(settling);
        IEnumerable<CourseNode> leaders = run.Nodes.Where(static node => node.IsReachable && node.Leads);
        if (!run.PassUntil(leaders.Any, ElectionLimit - settling))
        {
            throw run.Failure(
                $"the connected nodes have a leader within {CourseWords.Time(ElectionLimit)}",
                $"none leads: {CourseWords.Terms(run.Nodes.Where(static node => node.IsReachable))}");
        }

        if (leaders.GroupBy(static node => node.Term).FirstOrDefault(static rivals => rivals.Count() > 1) is { } rivals)
        {
            throw run.Failure("a term has at most one leader", $"{CourseWords.Names(rivals)} lead term {rivals.Key}");
        }

        CourseNode leader = leaders.MaxBy(static node => node.Term)!;
        run.Tell($"{leader} leads term {leader.Term}.");
        return leader;
    }

    /// <returns>The leader, and the other reachable nodes in an order that the seed decides.</returns>
    public static (CourseNode Leader, List<CourseNode> Followers) ExpectRoles(this CourseRun run)
    {
        CourseNode leader = run.ExpectLeader();
        return (leader, run.FollowersOf(leader));
    }

    public static List<CourseNode> FollowersOf(this CourseRun run, CourseNode leader) =>
        run.Shuffle(run.Nodes.Where(node => node.IsReachable && node != leader));
}
