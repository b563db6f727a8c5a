using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>Repeats what the class of an application did in a recorded run.</summary>
/// <param name="countStart">Gives the number of the node's start, at its first command or snapshot.</param>
internal sealed class RecordedMachine(RecordedAnswers answers, Func<int> countStart) : IWatchedMachine
{
    private const string Left = "this run has left the one that was recorded, and this program lacks the class that could answer";
    private const string LeftState = $$"""{"unknown":"{{Left}}"}""";

    private string _state = answers.Empty;
    private int _start;
    private int _snapshots;

    private int Start => _start == 0 ? _start = countStart() : _start;

    /// <summary>The state machines of a program with those of a run, whose classes it may lack.</summary>
    public static StateMachineRegistry AddTo(StateMachineRegistry known, IReadOnlyList<RecordedState>? recorded) =>
        (recorded ?? []).Aggregate(known, static (all, state) => all.With(Define(state)));

    private static StateMachineDefinition Define(RecordedState state)
    {
        RecordedAnswers answers = new(state);
        int starts = 0;
        return new StateMachineDefinition
        {
            Name = state.Name,
            Summary = $"Repeats what the class {state.Name} answered in a test.",
            Create = () => new RecordedMachine(answers, () => ++starts),
            Operations = [StateMachineOperation.Query(TypedWords.WholeState, "Everything it holds", static _ => MessageBytes.Write(TypedWords.WholeState, "{}"u8))],
            StateQuery = TypedWords.WholeState,
            ReadResult = TypedWords.ReadResult,
        };
    }

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        if (answers.Find(Start, index, MessageBytes.Describe(command), _state) is not var (answer, state))
        {
            _state = LeftState;
            return HandlerAnswer.Refuse(Left);
        }

        _state = state;
        return Encoding.UTF8.GetBytes(answer);
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        MessageBytes.TryRead(query, out TypedMessage message) && message.Name == TypedWords.WholeState
            ? TypedSnapshot.StateOf(Encoding.UTF8.GetBytes(_state))
            : HandlerAnswer.Refuse("this program lacks the class that could answer");

    public string Describe(ReadOnlyMemory<byte> command) => MessageBytes.Describe(command);

    public void WriteSnapshot(Stream output) => output.Write(Encoding.UTF8.GetBytes(_state));

    public void ReadSnapshot(Stream input)
    {
        if (answers.FindUnreadable(Start, ++_snapshots) is { } unreadable)
        {
            throw unreadable.IsMalformed ? new InvalidDataException(unreadable.Error) : new InvalidOperationException(unreadable.Error);
        }

        using StreamReader text = new(input, Encoding.UTF8, leaveOpen: true);
        _state = text.ReadToEnd();
    }
}

/// <summary>The recorded answers and states, by the places of the commands in the log.</summary>
internal sealed class RecordedAnswers
{
    private readonly Dictionary<(int Start, long Index), Step> _steps = [];
    private readonly IReadOnlyList<UnreadableSnapshot> _unreadable;

    public RecordedAnswers(RecordedState recorded)
    {
        Empty = recorded.Empty;
        _unreadable = recorded.Unreadable ?? [];
        string common = Empty;
        foreach (AppliedMessage applied in recorded.Applied)
        {
            string after = applied.State.ApplyTo(common);
            _steps[(applied.Start, applied.Index)] = new Step(applied.Start == 0 ? common : null, applied.Message, applied.Answer, after);
            common = applied.Start == 0 ? after : common;
        }
    }

    /// <summary>The state before the first command.</summary>
    public string Empty { get; }

    /// <summary>What a node made of a command.</summary>
    /// <returns>The answer and the next state; null where another command or state was recorded.</returns>
    public (string Answer, string State)? Find(int start, long index, string message, string state)
    {
        Step? step = _steps.GetValueOrDefault((start, index)) ?? _steps.GetValueOrDefault((0, index));
        return step is not null && step.Message == message && (step.Before is null || step.Before == state) ? (step.Answer, step.After) : null;
    }

    /// <summary>The snapshot, if the node could not read it.</summary>
    public UnreadableSnapshot? FindUnreadable(int start, int number) =>
        _unreadable.FirstOrDefault(snapshot => snapshot.Start == start && snapshot.Number == number);

    /// <param name="Before">The state that the answer presupposes; null for the nodes that came to a state of their own.</param>
    private sealed record Step(string? Before, string Message, string Answer, string After);
}
