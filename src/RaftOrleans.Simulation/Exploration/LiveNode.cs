namespace RaftOrleans.Simulation;

/// <summary>The real node with its disk, while it takes the steps of a search.</summary>
internal sealed class LiveNode
{
    private readonly ExplorationBounds _bounds;
    private readonly NodeOutput _output = new();
    private TimeSpan _now;

    /// <summary>Starts a node from its disk.</summary>
    public LiveNode(ExplorationBounds bounds, NodeId id, PersistentState disk)
    {
        _bounds = bounds;
        Disk = new ExploredDisk(disk, bounds.Host);
        Core = Start(id);
    }

    public RaftNode Core { get; private set; }

    public ExploredDisk Disk { get; private set; }

    /// <summary>The messages of the last step.</summary>
    public List<Message> Sent { get; } = [];

    /// <summary>How many of them came before the heartbeats, which repeat what the leader sent when it came into its state.</summary>
    public int Answers { get; private set; }

    /// <summary>Gets the remarks of the node, if it is not null.</summary>
    public Action<IReadOnlyList<TraceEvent>>? Remarks { get; init; }

    /// <summary>Takes a step.</summary>
    /// <param name="invariants">Watch the step; null if it was judged before.</param>
    /// <returns>False if the node has failed; it is not usable any more.</returns>
    public bool Take(NodeInput input, GroupInvariants? invariants)
    {
        Sent.Clear();
        try
        {
            Handle(input, invariants);
            Settle(invariants);
            Answers = Sent.Count;
            if (Core.Role == Role.Leader)
            {
                // Messages may be late, so a heartbeat after each step covers all later ones.
                _now = Core.NextDeadline;
                Core.Tick(_now);
                Settle(invariants);
            }

            return true;
        }
        catch (Exception error) when (SimulatedNode.IsOfCode(error))
        {
            invariants?.Failed(Core.Id, $"{input}", $"{error.GetType().Name}: {error.Message}", _now);
            return false;
        }
    }

    private void Handle(NodeInput input, GroupInvariants? invariants)
    {
        switch (input.Kind)
        {
            case InputKind.Message:
                Core.Receive(input.Message!, _now);
                break;
            case InputKind.ElectionTimeout:
                _now = Core.ElectionDeadline;
                Core.Tick(_now);
                break;
            case InputKind.Write:
                Core.Propose(input.Number, CounterMachine.Add(input.Number), _now);
                break;
            case InputKind.DiskWrite:
                Core.StorageCompleted(Disk.Complete(), _now);
                break;
            default:
                Disk.Crash(input.Number);
                Disk = new ExploredDisk(input.Kind == InputKind.Wipe ? PersistentState.Empty : Disk.Durable, _bounds.Host);
                Core = Start(Core.Id);
                invariants?.Started(Core, _now);
                break;
        }
    }

    /// <summary>Draws the consequences of an input, and with fast disks of the writes that it causes.</summary>
    private void Settle(GroupInvariants? invariants)
    {
        while (true)
        {
            Core.IsTracing = Remarks is not null;
            Core.Collect(_output);
            invariants?.Stepped(Core, _output, _now);
            Remarks?.Invoke(_output.Trace);
            Sent.AddRange(_output.Messages);
            if (_output.Write is { } write)
            {
                Disk.Begin(write);
            }

            if (_bounds.SlowDisks || !Disk.IsBusy)
            {
                return;
            }

            Core.StorageCompleted(Disk.Complete(), _now);
        }
    }

    private RaftNode Start(NodeId id) =>
        new(id, _bounds.Founders, _bounds.NodeOptions, Disk.Durable, new CounterMachine(), seed: 1, _now, _bounds.Rules)
        {
            IsTracing = Remarks is not null,
            ChecksInvariants = true,
        };
}
