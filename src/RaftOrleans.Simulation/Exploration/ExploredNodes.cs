using System.Collections.Concurrent;

namespace RaftOrleans.Simulation;

/// <summary>All states of single nodes that were met, and what each input does to them. Several threads may use it.</summary>
internal sealed class ExploredNodes(ExplorationBounds bounds, Renamings renamings)
{
    private readonly Pool<KnownMessage> _messages = new();
    private readonly Pool<ExploredNode> _states = new();
    private readonly ConcurrentDictionary<(int State, InputKind Kind, int Input), NodeStep> _steps = new();
    private readonly ConcurrentDictionary<(int, int, int, bool), Omission> _omissions = new();
    private int _lastStep;

    /// <summary>All steps so far, in the order in which they were made.</summary>
    public IEnumerable<NodeStep> Steps => _steps.Values.OrderBy(static step => step.Number);

    public IEnumerable<Omission> Omissions => _omissions.Values.OrderBy(static omission => omission.Key);

    /// <summary>Keeps an omission for <see cref="DetourAudit"/>.</summary>
    public void Note(Omission omission) => _omissions.TryAdd(omission.Key, omission);

    /// <summary>What the input of a step does in another state.</summary>
    public NodeStep Repeat(NodeStep step, ExploredNode state) => Step(state, step.Input, step.InputNumber);

    /// <summary>The state of a node that has never run.</summary>
    public ExploredNode Start(NodeId id)
    {
        LiveNode live = new(bounds, id, PersistentState.Empty);
        GroupInvariants invariants = new(new AnyDisks());
        invariants.Started(live.Core, TimeSpan.Zero);
        return Know(ExploredNode.Of(live, invariants.MemoryOf(id)!, null, default, renamings));
    }

    /// <summary>What a message does to a node.</summary>
    public NodeStep Receive(ExploredNode state, KnownMessage message) =>
        Step(state, new NodeInput(InputKind.Message, message.Message), message.Number);

    /// <summary>What another input does to a node.</summary>
    public NodeStep Step(ExploredNode state, NodeInput input) => Step(state, input, input.Number);

    /// <summary>The one object for a message.</summary>
    public KnownMessage Know(Message message)
    {
        UInt128[] fingerprints = renamings.Of(ContentFact.Of(message));
        return _messages.Get(fingerprints[0], number => new KnownMessage(message, fingerprints, number));
    }

    private ExploredNode Know(ExploredNode state) => _states.Get(state.Fingerprints[0], number =>
    {
        state.Number = number;
        return state;
    });

    private NodeStep Step(ExploredNode state, NodeInput input, int number) =>
        _steps.TryGetValue((state.Number, input.Kind, number), out NodeStep? known)
            ? known
            : _steps.GetOrAdd((state.Number, input.Kind, number), Take(state, input) with { InputNumber = number });

    private NodeStep Take(ExploredNode state, NodeInput input)
    {
        // Invariants without a past show whether a step concerns the group: if so, it leaves something in them or violates them.
        AnyDisks disks = new();
        GroupInvariants invariants = new(disks);
        invariants.Remember(state.Id, state.Memory);
        LiveNode live = state.Revive(bounds);
        bool isWell = live.Take(input, invariants);
        NodeMemory memory = invariants.MemoryOf(state.Id)!;
        ExploredNode? next = isWell ? Know(ExploredNode.Of(live, memory, state, input, renamings)) : null;
        List<ContentFact> past = [];
        invariants.Describe(past);
        return new NodeStep(
            state,
            input,
            next,
            [.. live.Sent.Take(next == state ? live.Answers : live.Sent.Count).Select(Know).Distinct()],
            past.Count == 0 && !disks.WereAsked && invariants.Violations.Count == 0,
            Interlocked.Increment(ref _lastStep));
    }

    private sealed class AnyDisks : IDurableLogs
    {
        public bool WereAsked { get; private set; }

        public bool Holds(NodeId node, LogPosition position)
        {
            WereAsked = true;
            return true;
        }
    }
}
