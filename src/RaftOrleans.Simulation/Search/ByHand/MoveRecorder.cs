using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>Writes a run of the search down as the inputs of its nodes, up to its first violation.</summary>
/// <remarks>Most faults need no move: a lost message is never delivered, and a paused node takes its inputs later.</remarks>
internal sealed class MoveRecorder(SimulatedGroup group) : IInputWatcher
{
    /// <summary>A longer run takes too long to shrink.</summary>
    private const int MaxMoves = 200_000;

    private readonly List<Move> _moves = [];
    private readonly Dictionary<Message, (int Origin, int Place)> _sent = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<int, NodeRecord> _nodes = [];

    /// <summary>The move that has opened each session.</summary>
    private readonly Dictionary<long, int> _sessions = [];

    public IReadOnlyList<Move> Moves => _moves;

    public void Arrived(Message message) => RecordOf(group.Node(message.To)).Untaken = message;

    public void Proposed(SimulatedNode node, ReadOnlyMemory<byte> command) => Queue(node, WriteOf(node, command));

    public void Read(SimulatedNode node, ReadRequest request)
    {
        KeyValueQueryView.Read(request.Query, out KeyValueQueryView query);
        Operation read = Asked(OperationFunction.Read, query.Key);

        // A step has no bounded or session read. The weakest one that it has shows the state of the node too.
        ReadConsistency consistency = request.Consistency is ReadConsistency.Linearizable or ReadConsistency.Lease
            ? request.Consistency
            : ReadConsistency.Stale;
        Queue(node, new Move.Call(node.Id.Number, read, consistency));
    }

    public void Requested(SimulatedNode node, LeaderRequest request) => Queue(node, request switch
    {
        SessionCommandRequest sent =>
            WriteOf(node, sent.Command) with { Session = _sessions.GetValueOrDefault(sent.Session), Sequence = sent.Sequence },
        MembershipRequest members => new Move.Members(node.Id.Number, members.Change),
        TransferRequest transfer => new Move.Transfer(node.Id.Number, transfer.Target.Number),

        // The other requests about sessions add an entry too.
        _ => new Move.OpenSession(node.Id.Number),
    });

    public void Ordered(SimulatedNode node, Move order) => Add(node, order);

    public void Took(SimulatedNode node, StepCause cause, NodeOutput? output)
    {
        (int number, NodeRecord record, RaftNode core) = (node.Id.Number, RecordOf(node), node.Core!);
        bool isElection = core.Term > record.Term
            || output?.Messages.Exists(static sent => sent is RequestVote { IsPreVote: true }) == true;
        bool isIdle = output is { Messages: [], Write: null, Proposals: [], Reads: [], Applied: [] } && core.Role == record.Role;
        (record.Term, record.Role) = (core.Term, core.Role);
        record.Untaken = cause.Message is null ? record.Untaken : null;
        Add(node, cause switch
        {
            { Message: { } message } => DeliveryOf(message),
            { Event: TraceEvents.Tick } when !isIdle || isElection => new Move.Fire(number, isElection),
            { Event: TraceEvents.Synced, Why: null } => new Move.Sync(number),
            { Event: TraceEvents.Client } when record.Calls.TryDequeue(out Move? call) => call,
            _ => null,
        });
        if (_moves is [.., Move.OpenSession opening] && cause.Event == TraceEvents.Client && core.Role == Role.Leader)
        {
            _sessions[core.Log.LastIndex] = opening.Id;
        }

        IEnumerable<Message> messages = output?.Messages ?? [];
        foreach (IGrouping<(NodeId, MessageTypes), Message> alike in messages.GroupBy(static sent => (sent.To, MessageFilter.TypeOf(sent))))
        {
            foreach ((int place, Message message) in alike.Index())
            {
                _sent[message] = (_moves.Count, place);
            }
        }
    }

    public void Crashed(SimulatedNode node)
    {
        PersistentState kept = node.Durable;
        Add(node, new Move.Crash(node.Id.Number, (kept.HardState, kept.LastIndex)));
        RecordOf(node).Calls.Clear();
        RecordOf(node).HasEnded = true;
    }

    public void Starts(SimulatedNode node) => Add(node, RecordOf(node).HasEnded ? new Move.Restart(node.Id.Number) : null);

    /// <remarks>It adds each input that may have been the one. Shrinking removes the others.</remarks>
    public void Failed(SimulatedNode node)
    {
        NodeRecord record = RecordOf(node);
        Add(node, record.Untaken is { } message ? DeliveryOf(message) : null);
        Add(node, record.Calls.TryDequeue(out Move? call) ? call : null);
        Add(node, new Move.Sync(node.Id.Number));
        Add(node, new Move.Fire(node.Id.Number));
    }

    public void Wiped(SimulatedNode node) => Add(node, new Move.Wipe(node.Id.Number));

    public void Added(SimulatedNode node)
    {
        RecordOf(node).Time = node.LocalTime;
        Add(node, new Move.Add(node.Id.Number));
    }

    public void DiskChanged(SimulatedNode node) => Add(node, new Move.Disk(
        node.Id.Number, new DiskFaults(Fail: node.DiskTrouble.Fails, Full: node.DiskTrouble.IsFull, Lie: node.DiskTrouble.Lies)));

    public void WorkHeld(SimulatedNode node) => Add(node, new Move.Work(node.Id.Number, node.Injected.HeldWork));

    private static Move.Call WriteOf(SimulatedNode node, ReadOnlyMemory<byte> command)
    {
        KeyValueCommandView.Read(command, out KeyValueCommandView write);
        OperationFunction function = write.Operation switch
        {
            KeyValueOperation.Delete => OperationFunction.Delete,
            KeyValueOperation.CompareAndSet => OperationFunction.Cas,
            KeyValueOperation.Append => OperationFunction.Append,
            _ => OperationFunction.Write,
        };
        return new Move.Call(
            node.Id.Number, Asked(function, write.Key) with { Value = TextOf(write.Value), From = TextOf(write.Expected) });
    }

    private static Operation Asked(OperationFunction function, ReadOnlyMemory<byte> key) =>
        new() { Client = 0, Function = function, Key = TextOf(key)!, Call = 0, Outcome = OperationOutcome.Info };

    private static string? TextOf(ReadOnlyMemory<byte> bytes) => bytes.IsEmpty ? null : Encoding.UTF8.GetString(bytes.Span);

    private Move.Deliver? DeliveryOf(Message message) => _sent.TryGetValue(message, out (int Origin, int Place) sent)
        ? new(message.To.Number, message.From.Number, MessageFilter.TypeOf(message), sent.Origin, sent.Place)
        {
            Content = TraceMessage.Of(message),
        }
        : null;

    private void Queue(SimulatedNode node, Move call)
    {
        if (node.Core is not null)
        {
            RecordOf(node).Calls.Enqueue(call);
        }
    }

    private void Add(SimulatedNode node, Move? move)
    {
        if (move is null || group.Violations.Count > 0 || _moves.Count >= MaxMoves)
        {
            return;
        }

        NodeRecord record = RecordOf(node);
        if (node.LocalTime > record.Time)
        {
            _moves.Add(new Move.Clock(move.Node, node.LocalTime - record.Time) { Id = _moves.Count + 1 });
            record.Time = node.LocalTime;
        }

        _moves.Add(move with { Id = _moves.Count + 1 });
    }

    private NodeRecord RecordOf(SimulatedNode node) => _nodes.GetValueOrDefault(node.Id.Number) ?? (_nodes[node.Id.Number] = new());

    private sealed class NodeRecord
    {
        /// <summary>The calls that have arrived, and that the node has not taken yet.</summary>
        public Queue<Move> Calls { get; } = new();

        /// <summary>The latest message, if the node has not taken it.</summary>
        public Message? Untaken { get; set; }

        public TimeSpan Time { get; set; }

        public long Term { get; set; }

        public Role Role { get; set; }

        public bool HasEnded { get; set; }
    }
}
