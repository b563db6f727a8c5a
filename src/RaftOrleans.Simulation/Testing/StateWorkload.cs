using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>Clients that send the messages of a test to a state with handlers.</summary>
/// <param name="next">Chooses the next command or query of a client.</param>
/// <param name="invariant">What must hold after every command, or null.</param>
/// <param name="recorder">Records the run, or null.</param>
internal sealed class StateWorkload<TState>(Func<Random, object> next, Func<TState, bool>? invariant, StateRecorder? recorder = null) : Workload
    where TState : class, new()
{
    private readonly StateWitness<TState> _witness = new(invariant);
    private readonly List<StateOperation> _history = [];

    public override void Begin(World world) => _witness.World = world;

    public override IStateMachine NewStateMachine() => new WitnessedMachine<TState>(_witness, recorder);

    public override SearchClient NewClient(World world, SimulatedGroup group, SearchPlan plan, long number)
    {
        SeededRandom? numbers = null;
        return new StateClient(world, group, plan, number, random => Choose(number, numbers ??= new SeededRandom(random)), _history)
        {
            Answered = recorder is null ? null : answer => recorder.Answered(number, answer),
        };
    }

    public override bool Judge(World world, List<Violation> violations)
    {
        if (_witness.Find(_history) is { } found)
        {
            violations.Add(found);
        }

        return true;
    }

    private ClientMessage Choose(long client, SeededRandom numbers)
    {
        int before = numbers.Drawn;
        object message = next(numbers);
        TypedModel<TState> model = TypedModel<TState>.Instance;
        ClientMessage chosen = new(model.Encode(message), model.Handlers.Of(message).IsQuery);
        recorder?.Sent(client, chosen.Bytes, chosen.IsQuery, numbers.Drawn - before);
        return chosen;
    }
}

/// <summary>A command or a query for a group.</summary>
internal sealed record ClientMessage(ReadOnlyMemory<byte> Bytes, bool IsQuery)
{
    /// <summary>The answer that was recorded, or null.</summary>
    public string? Answer { get; init; }
}

/// <summary>A client that sends one message after the other.</summary>
/// <param name="next">Gives the next message, or null after the last one.</param>
internal sealed class StateClient(
    World world, SimulatedGroup group, SearchPlan plan, long number, Func<DeterministicRandom, ClientMessage?> next, List<StateOperation> history)
    : SearchClient(world, group, plan, number)
{
    private ClientMessage? _sent;
    private StateOperation? _question;

    /// <summary>Gets each answer, or null.</summary>
    public Action<string>? Answered { get; init; }

    protected override void Operate(long operation)
    {
        _sent = next(Random);
        if (_sent is not var (sent, isQuery))
        {
            return;
        }

        Tell("sends", MessageBytes.Describe, sent);
        _question = new StateOperation(Number, isQuery, sent, World.Now);
        if (isQuery)
        {
            Read(operation, sent);
        }
        else
        {
            Propose(operation, sent);
        }
    }

    protected override void OnSilence(long operation) => Complete(operation, OperationOutcome.Info);

    protected override void OnRead(long operation, ReadAnswer answer) =>
        Complete(operation, answer.Outcome == ReadOutcome.Answered ? OperationOutcome.Ok : OperationOutcome.Fail, answer.Index, answer.Result);

    protected override void OnAnswer(long operation, OperationOutcome outcome, ProposalAnswer answer) =>
        Complete(operation, outcome, answer.Index, answer.Result);

    private void Complete(long operation, OperationOutcome outcome, long index = 0, ReadOnlyMemory<byte> answer = default)
    {
        // A test may send commands alone, or queries alone.
        bool isOk = outcome == OperationOutcome.Ok;
        if (TryEnd(operation, hasRead: isOk, hasWritten: isOk))
        {
            Tell(isOk ? "gets" : outcome == OperationOutcome.Fail ? "is refused" : "gets no answer", Read, answer);
            if (isOk)
            {
                Answered?.Invoke(Read(answer));
            }

            history.Add(_question! with { Outcome = outcome, Return = World.Now, Index = index, Answer = answer.ToArray() });
            Think();
        }
    }

    private string Read(ReadOnlyMemory<byte> answer) => _sent?.Answer ?? Encoding.UTF8.GetString(answer.Span);

    /// <summary>Writes a line among the events of the run, if users read them.</summary>
    private void Tell(string what, Func<ReadOnlyMemory<byte>, string> read, ReadOnlyMemory<byte> message) =>
        World.Log.Text?.Write(FormattableString.Invariant($"{World.Now.TotalSeconds:F7} client {Number} {what} {(message.IsEmpty ? "" : read(message))}").TrimEnd() + '\n');
}

/// <summary>A message of a client, with what it learned of its outcome.</summary>
internal sealed record StateOperation(long Client, bool IsQuery, ReadOnlyMemory<byte> Sent, TimeSpan Call)
{
    public OperationOutcome Outcome { get; init; } = OperationOutcome.Info;

    public TimeSpan Return { get; init; }

    /// <summary>The entry that the command became, or the last one that the answered state had applied.</summary>
    public long Index { get; init; }

    public ReadOnlyMemory<byte> Answer { get; init; }

    public override string ToString() => FormattableString.Invariant(
        $"client {Client} sent {MessageBytes.Describe(Sent)} at {Call.TotalSeconds:0.000} s, and was answered {Encoding.UTF8.GetString(Answer.Span)} at {Return.TotalSeconds:0.000} s from index {Index}");
}
