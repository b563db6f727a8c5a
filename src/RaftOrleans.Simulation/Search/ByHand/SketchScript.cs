namespace RaftOrleans.Simulation;

/// <summary>Follows a run of a sketch, and then names each message as a file does: by its place among those in flight.</summary>
internal sealed class SketchScript
{
    private readonly List<(Move? Move, SketchMessage? Message, Happening What)> _events = [];

    private enum Happening
    {
        Move,
        Sending,
        Delivery,
        Wipe,
    }

    public void Add(Move move) => _events.Add((move, null, Happening.Move));

    public void Sent(SketchMessage message) => _events.Add((null, message, Happening.Sending));

    public void Delivered(SketchMessage message) => _events.Add((null, message, Happening.Delivery));

    /// <inheritdoc cref="SketchMessages.Forget"/>
    public void Forget(int sender) => _events.Add((new Move.Wipe(sender), null, Happening.Wipe));

    public List<Move> Write()
    {
        List<Move> steps = [];
        List<SketchMessage> inFlight = [];
        Dictionary<SketchMessage, int> deliveries = new(ReferenceEqualityComparer.Instance);
        foreach ((Move? move, SketchMessage? message, Happening what) in _events)
        {
            switch (what)
            {
                case Happening.Move:
                    steps.Add(move!);
                    break;
                case Happening.Sending:
                    inFlight.Add(message!);
                    break;
                case Happening.Wipe:
                    inFlight.RemoveAll(sent => sent.Message.From.Number == move!.Node);
                    break;
                default:
                    deliveries[message!] = deliveries.GetValueOrDefault(message!) + 1;
                    Deliver(message!, isCopied: deliveries[message!] < message!.Deliveries);
                    break;
            }
        }

        return steps;

        void Deliver(SketchMessage message, bool isCopied)
        {
            (int from, int to) = (message.Message.From.Number, message.Message.To.Number);
            int place = inFlight.FindIndex(sent => ReferenceEquals(sent, message));
            int which = inFlight.Take(place + 1)
                .Count(sent => (sent.Message.From.Number, sent.Message.To.Number, sent.Type) == (from, to, message.Type));
            inFlight.RemoveAt(place);
            if (isCopied)
            {
                steps.Add(new Move.Pick(to, from, message.Type, which, IsCopied: true));
                inFlight.Add(message);
            }

            steps.Add(new Move.Pick(to, from, message.Type, which, IsCopied: false));
        }
    }
}
