namespace RaftOrleans.Simulation;

/// <summary>All messages that the nodes of a sketch have sent. It finds the one that a move means.</summary>
internal sealed class SketchMessages
{
    /// <summary>How far from its origin a message with the wanted content is looked for.</summary>
    private const int Reach = 40;

    private readonly Dictionary<(int From, int To, MessageTypes Family), List<SketchMessage>> _links = [];

    public SketchMessage Add(Message message, int origin, int move)
    {
        MessageTypes type = MessageFilter.TypeOf(message);
        List<SketchMessage> link = LinkOf(message.From.Number, message.To.Number, type);
        int place = 0;
        for (int i = link.Count - 1; i >= 0 && link[i].Origin == origin; i--)
        {
            place += link[i].Type == type ? 1 : 0;
        }

        link.Add(new SketchMessage(message, type, origin, move, place));
        return link[^1];
    }

    /// <summary>A wiped node takes its messages with it.</summary>
    public void Forget(int sender)
    {
        foreach (((int from, _, _), List<SketchMessage> link) in _links)
        {
            link.RemoveAll(_ => from == sender);
        }
    }

    /// <summary>The very message, even if it has been delivered; or null.</summary>
    public SketchMessage? FindSame(Move.Deliver move) => move.Content is { } content
        ? Nearest(move, sent => sent.Content == content with { Round = sent.Content.Round }, Reach)
        : Nearest(move, sent => sent.Origin == move.Origin && sent.Place == move.Place && sent.Type == move.Type, 2);

    /// <summary>The message in flight whose origin is nearest; or null.</summary>
    public SketchMessage? FindSimilar(Move.Deliver move) => Nearest(move, static sent => sent.Deliveries == 0, Reach);

    /// <summary>The first message that this move itself has made its sender release; or null.</summary>
    public SketchMessage? FindNew(Move.Deliver move) =>
        LinkOf(move.From, move.Node, move.Type) is [.., var last] link && last.Origin == move.Id
            ? link[link.FindLastIndex(sent => sent.Origin != move.Id) + 1]
            : null;

    private SketchMessage? Nearest(Move.Deliver move, Func<SketchMessage, bool> fits, int reach)
    {
        (SketchMessage? best, long least) = (null, long.MaxValue);
        List<SketchMessage> link = LinkOf(move.From, move.Node, move.Type);
        for (int i = link.Count - 1; i >= 0 && reach > 0; i--)
        {
            SketchMessage sent = link[i];
            reach -= sent.Origin < move.Origin ? 1 : 0;
            long distance = (4L * Math.Abs(sent.Origin - move.Origin)) + (sent.Type == move.Type ? 0 : 2)
                + (sent.Place == move.Place ? 0 : 1);
            if (distance <= least && fits(sent))
            {
                (best, least) = (sent, distance);
            }
        }

        return best;
    }

    /// <summary>Entries and heartbeats are one family, because one becomes the other when an earlier move is removed.</summary>
    private List<SketchMessage> LinkOf(int from, int to, MessageTypes type)
    {
        (int, int, MessageTypes) key = (from, to, MessageTypes.AppendEntries.HasFlag(type) ? MessageTypes.AppendEntries : type);
        return _links.GetValueOrDefault(key) ?? (_links[key] = []);
    }
}

/// <param name="Origin">The move during which it was sent, by its number in the sketch.</param>
/// <param name="Move">The same move by its number among those that had an effect.</param>
/// <param name="Place">How many messages of its type that move had sent on this link before.</param>
internal sealed record SketchMessage(Message Message, MessageTypes Type, int Origin, int Move, int Place)
{
    public int Deliveries { get; set; }

    public TraceMessage Content => field ??= TraceMessage.Of(Message);
}
