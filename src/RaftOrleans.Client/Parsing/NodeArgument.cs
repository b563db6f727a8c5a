namespace RaftOrleans.Client;

/// <summary>
/// Nodes as people write them: <c>n3</c> or <c>3</c>, or a word that is looked up when the command runs: <c>leader</c>, <c>follower</c>,
/// <c>random</c>, and where several nodes are allowed <c>all</c>, <c>crashed</c>, <c>followers</c> and <c>others</c>.
/// </summary>
internal static class NodeArgument
{
    public const string Leader = "leader";

    /// <summary>Some node that runs and does not lead.</summary>
    public const string Follower = "follower";

    public const string Random = "random";

    public const string Others = "others";

    /// <summary>The help of an argument that takes several nodes.</summary>
    public const string Several = "n1, a list (n1,n2), or leader, follower, followers, random, crashed, others, all";

    /// <summary>The words that stand for one node.</summary>
    public static readonly IReadOnlyList<string> Words = [Leader, Follower, Random];

    /// <summary>The words of an argument that takes several nodes.</summary>
    public static readonly IReadOnlyList<string> AllWords = [.. Words, "followers", "crashed", Others, "all"];

    /// <summary>Reads one node or word and writes it the one way the server does.</summary>
    /// <exception cref="CommandException">It is neither.</exception>
    public static string Parse(string text, bool allowAll = false)
    {
        NodeSelector selector = CommandException.AsUsage(() => NodeSelector.Parse(text));
        return selector.IsMany && !allowAll
            ? throw CommandException.Usage($"'{text}' can mean several nodes; name a single node here")
            : selector.ToString();
    }

    /// <summary>
    /// The one node that a name or word means now, for requests that must name the node itself. Controls send the words as they are: the
    /// server knows best which node leads at that moment.
    /// </summary>
    /// <exception cref="CommandException">No node is meant: no leader in time, or no follower that runs.</exception>
    public static async Task<string> FindAsync(Invocation run, string nameOrWord, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);

        // Even a name means a node of the chosen group.
        connection.NoteGroupUsed();
        if (!Words.Contains(nameOrWord))
        {
            return nameOrWord;
        }

        if (nameOrWord == Leader)
        {
            return await new ElectionWait(run, connection).LeaderAsync(cancellation);
        }

        GroupStatusAnswer status = await connection.GetStatusAsync(cancellation);
        NodeRow[] candidates = [.. status.Nodes.Where(node => node.IsAlive && (nameOrWord != Follower || node.NodeId != status.Leader))];
        return candidates.Length > 0
            ? candidates[System.Random.Shared.Next(candidates.Length)].NodeId
            : throw CommandException.Failed($"no running node matches '{nameOrWord}'", "check the group with `raft status`");
    }

    /// <summary>Whether two names, such as <c>n3</c>, <c>3</c> and <c>n3.1</c>, are of the same server.</summary>
    public static bool IsSameServer(string one, string other) => NumberedNodes.Server(one) == NumberedNodes.Server(other);

    public static IReadOnlyList<string> ParseList(params IEnumerable<string> texts) =>
        [.. texts.SelectMany(static text => text.Split(',')).Select(static part => Parse(part, allowAll: true))];

    /// <summary>A node that is named twice counts once. <c>follower follower</c> are two nodes, and stay.</summary>
    public static IReadOnlyList<string> WithoutRepeats(IReadOnlyList<string> names) =>
        [.. names.Where((name, place) => name is Follower or Random || !names.Take(place).Contains(name))];

    /// <summary>Reads nodes and words, and writes them as one field of a request.</summary>
    public static string ParseSeveral(params IEnumerable<string> texts) => string.Join(',', ParseList(texts));

    /// <summary>Reads the sides of a partition, such as <c>n1,n2 n3,n4,n5</c>.</summary>
    /// <exception cref="CommandException">A side is malformed.</exception>
    public static IReadOnlyList<IReadOnlyList<string>> ParseSides(IReadOnlyList<string> texts)
    {
        List<IReadOnlyList<string>> sides = [.. texts.Select(text => ParseList(text))];
        // 'follower,follower' means two of them; a named node may be on one side only.
        string? twice = sides.SelectMany(side => side).Where(node => !Words.Contains(node)).CountBy(node => node)
            .Where(node => node.Value > 1).Select(node => node.Key).FirstOrDefault();
        return twice is null
            ? sides
            : throw CommandException.Usage(
                $"{twice} is named twice, but a node can be on only one side",
                "try `raft partition n1 n2,n3`");
    }
}
