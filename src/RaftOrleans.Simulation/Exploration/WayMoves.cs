using System.Globalization;

namespace RaftOrleans.Simulation;

/// <summary>
/// Writes the steps of an explored way as moves. The writes and heartbeats that a step includes become moves of their own.
/// </summary>
internal sealed class WayMoves(ExplorationBounds bounds)
{
    private readonly List<Move> _moves = [];
    private readonly Dictionary<Message, int> _origins = new(ReferenceEqualityComparer.Instance);

    public Sketch Sketch => new(bounds.Nodes, bounds.NodeOptions, _moves);

    /// <summary>A node has taken a step.</summary>
    public void Add(LiveNode live, NodeInput input)
    {
        int node = live.Core.Id.Number;
        Move[] moves = input.Kind switch
        {
            InputKind.Message => [Delivery(input.Message!)],
            InputKind.ElectionTimeout => [new Move.Fire(node, StartsElection: true)],
            InputKind.Write => [new Move.Call(node, Write(input.Number))],
            InputKind.DiskWrite => [new Move.Sync(node)],
            InputKind.Wipe => [new Move.Wipe(node), new Move.Restart(node)],
            _ => [new Move.Crash(node, (live.Disk.Durable.HardState, live.Disk.Durable.LastIndex)), new Move.Restart(node)],
        };
        Move[] writes = bounds.SlowDisks ? [] : [new Move.Sync(node), new Move.Sync(node)];
        Move[] heartbeat = live.Core.Role == Role.Leader ? [new Move.Fire(node)] : [];
        foreach (Move move in moves.Concat(writes).Concat(heartbeat))
        {
            _moves.Add(move with { Id = _moves.Count + 1 });
        }

        live.Sent.ForEach(sent => _origins[sent] = _moves.Count);
    }

    private static Operation Write(int number) => new()
    {
        Client = 0,
        Function = OperationFunction.Write,
        Key = "x",
        Value = number.ToString(CultureInfo.InvariantCulture),
        Call = 0,
        Outcome = OperationOutcome.Info,
    };

    private Move.Deliver Delivery(Message message) =>
        new(message.To.Number, message.From.Number, MessageFilter.TypeOf(message), _origins[message])
        {
            Content = TraceMessage.Of(message),
        };
}
