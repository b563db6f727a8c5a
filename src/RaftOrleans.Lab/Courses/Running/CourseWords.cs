namespace RaftOrleans.Lab;

/// <summary>The parts of the sentences in which a course test tells its run.</summary>
internal static class CourseWords
{
    private const int MaxQuoted = 20;

    public static string Quote(string command) => command.Length <= MaxQuoted ? $"'{command}'" : $"'{command[..MaxQuoted]}...'";

    public static string Names(IEnumerable<CourseNode> nodes) => Prose.List(nodes.Select(static node => $"{node}"));

    public static string Time(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.###} s");

    public static string Terms(IEnumerable<CourseNode> nodes) => Prose.List(nodes.Select(static node => $"{node} is in term {node.Term}"));

    /// <summary>What has become of a command on each node. Nodes with the same result share a clause.</summary>
    public static string Fate(Acceptance accepted, IEnumerable<CourseNode> nodes)
    {
        IEnumerable<string> results = nodes.GroupBy(node => ResultOn(node, accepted)).Select(static same => $"{Names(same)} {same.Key}");
        return $"{accepted.Leader} accepted {Quote(accepted.Command)} for position {accepted.Position} at {Time(accepted.Time)}; "
            + string.Join("; ", results);
    }

    private static string ResultOn(CourseNode node, Acceptance accepted) => node.AppliedAt(accepted.Position) switch
    {
        null when node.Applied.Count == 0 => "applied nothing",
        null => $"stopped at position {node.Applied.Count}",
        { } command when command == accepted.Command => "applied it",
        { } other => $"applied {Quote(other)} there",
    };
}

/// <param name="Expected">What the test demands, as a clause.</param>
/// <param name="Found">What the nodes did instead, as a clause.</param>
internal sealed record BrokenExpectation(string Expected, string Found)
{
    /// <summary>The indexes of the entries that it is about, which the picture of the logs must show.</summary>
    public IReadOnlyList<long> Entries { get; init; } = [];

    public override string ToString() => $"Expected that {Expected}, but {Found}.";
}
