namespace RaftOrleans.Lab.Dashboard;

/// <summary>What moves on the ring. The browser gets it with every sample and animates it. Times are in seconds of the world.</summary>
/// <param name="Speed">Speed of the world's time; 0 if it is stopped.</param>
/// <param name="Timeout">The longest election timeout.</param>
/// <param name="Timers">When the election timer of a node fires; without nodes that wait for none.</param>
/// <param name="Messages">Recently arrived messages, and those under way that have a number.</param>
internal sealed record RingFrame(
    double Time, double Speed, double Timeout, IReadOnlyDictionary<string, double> Timers, IReadOnlyList<RingMessage> Messages)
{
    public static RingFrame Of(GroupSample sample) => new(
        sample.Time.TotalSeconds,
        sample.Speed,
        sample.Options.ElectionTimeoutMax.TotalSeconds,
        GroupMembers.RunningVoters(sample.Status).Where(static node => node.ElectionAt is not null)
            .ToDictionary(static node => $"{node.Id}", static node => node.ElectionAt!.Value.TotalSeconds),
        [
            .. sample.Status.Nodes.SelectMany(static node => node.Received.Select(
                message => new RingMessage(0, message.From, node.Id, message.Kind, message.IsRefusal, message.At, message.What))),
            .. sample.UnderWay.Select(static step => new RingMessage(
                step.Id,
                step.From,
                step.Node,
                step.Message ?? MessageKind.Read,
                step.Fields is { Type: "RVR" or "PVR" or "AER", Ok: false },
                step.At,
                TimeTexts.Message(step))),
        ]);
}

internal sealed record RingMessage(long Id, string From, string To, string Kind, bool Refusal, double At, string What)
{
    /// <param name="id">The number of a message under way; 0 for one that has arrived.</param>
    public RingMessage(long id, NodeId from, NodeId to, MessageKind kind, bool isRefusal, TimeSpan at, string what)
        : this(id, $"{from}", $"{to}", ClassOf(kind), isRefusal, at.TotalSeconds, what)
    {
    }

    private static string ClassOf(MessageKind kind) => kind switch
    {
        MessageKind.Heartbeat => "heartbeat",
        MessageKind.Append => "append",
        MessageKind.Vote => "vote",
        MessageKind.VoteReply => "vote-reply",
        MessageKind.Snapshot => "snapshot",
        MessageKind.TimeoutNow => "transfer",
        _ => "reply",
    };
}

/// <summary>Both directions of a link, as one line of the ring.</summary>
/// <param name="A">The lower end.</param>
/// <param name="B">The higher end.</param>
/// <param name="Class">The classes of its style; empty where all is well.</param>
/// <param name="Mark">What stands in the middle of the line, from A to B along the x axis; a path of an SVG.</param>
internal sealed record RingLink(NodeId A, NodeId B, string Class, string Mark, string Description)
{
    private const string Cross = "M-7 -7L7 7M-7 7L7 -7";
    private const string ArrowToB = "M-6 -7L5 0L-6 7";
    private const string ArrowToA = "M6 -7L-5 0L6 7";

    /// <summary>All links of a sample, once each.</summary>
    /// <param name="sides">The sides of the network: a cut link between two of them is drawn faintly, because the gap shows it.</param>
    public static IReadOnlyList<RingLink> Of(GroupSample sample, IReadOnlyList<IReadOnlyList<NodeId>> sides)
    {
        Dictionary<(int, int), LinkStatus> known = sample.Network.Links.ToDictionary(link => (link.From.Number, link.To.Number));
        IReadOnlyList<NodeId> nodes = [.. sample.Status.Nodes.Select(static node => node.Id)];
        return
        [
            .. nodes.SelectMany((a, place) => nodes.Skip(place + 1).Select(b => Describe(
                a,
                b,
                known.GetValueOrDefault((a.Number, b.Number)),
                known.GetValueOrDefault((b.Number, a.Number)),
                isBetweenSides: !sides.Any(side => side.Contains(a) && side.Contains(b))))),
        ];
    }

    private static RingLink Describe(NodeId a, NodeId b, LinkStatus? there, LinkStatus? back, bool isBetweenSides)
    {
        string words = ClusterTexts.Link(a, b, there, back);
        (bool isCutThere, bool isCutBack) = (there is { IsCut: true }, back is { IsCut: true });
        return (isCutThere, isCutBack) switch
        {
            (true, true) => new(a, b, isBetweenSides ? "parted" : "cut", isBetweenSides ? "" : Cross, words),

            // The arrow shows the way that is still open.
            (true, false) => new(a, b, "one-way", ArrowToA, words),
            (false, true) => new(a, b, "one-way", ArrowToB, words),
            _ when there is { IsClogged: true } || back is { IsClogged: true } => new(a, b, "clogged", "M-5 -8V8M5 -8V8", words),
            _ when there is not null || back is not null => new(a, b, "faulty", "M-10 0Q-5 -9 0 0T10 0", words),
            _ => new(a, b, "", "", words),
        };
    }
}
