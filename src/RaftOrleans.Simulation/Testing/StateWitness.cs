using System.Text;

namespace RaftOrleans.Simulation;

/// <summary>Records what the nodes of a run apply, and judges by it what clients were told.</summary>
/// <remarks>
/// The log says in which order all commands took effect. So whether answers are linearizable takes no search, whatever the state is: a replay of
/// the log must give each of them, and what ended before another operation began must not come after it.
/// </remarks>
internal sealed class StateWitness<TState>(Func<TState, bool>? invariant)
    where TState : class, new()
{
    /// <summary>The copies are compared after each of this many first commands, and then after every so many.</summary>
    private const int ComparedEvery = 8;

    private readonly SortedDictionary<long, Entry> _applied = [];
    private Violation? _found;

    /// <summary>What the nodes themselves show to be wrong, or null.</summary>
    public Violation? Found => _found;

    /// <summary>The world of the run.</summary>
    public World? World { get; set; }

    /// <summary>A node has applied a command.</summary>
    public void Applied(long index, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> answer, TypedMachine<TState> machine)
    {
        if (!_applied.TryGetValue(index, out Entry? first))
        {
            bool isCompared = _applied.Count < ComparedEvery || _applied.Count % ComparedEvery == 0;
            _applied.Add(index, new Entry(MessageBytes.Describe(command), command.ToArray(), answer.ToArray(), Now, isCompared ? PartsOf(machine) : []));
            if (WhyNot(machine.State) is { } problem)
            {
                _found ??= Wrong(Now, $"{MessageBytes.Describe(command)} was applied at index {index}", problem);
            }
        }
        else if (!first.Answer.Span.SequenceEqual(answer.Span))
        {
            // The invariants of the group see to it that the commands are the same.
            _found ??= Wrong(
                Now,
                $"a node applied {first.Text} at index {index} and answered {Text(first.Answer)}",
                $"another node answered {Text(answer)}: the state depends on more than its commands, or its snapshot loses something");
        }
        else if (first.Parts.Length > 0 && PartsOf(machine).Except(first.Parts).Select(static part => part.Name).FirstOrDefault() is { } property)
        {
            _found ??= Wrong(
                Now,
                $"two nodes applied {first.Text} at index {index}",
                $"their copies differ in '{property}': the state depends on more than its commands, or its snapshot loses something");
        }
    }

    /// <returns>Two facts that conflict, and when the second became true; null if there are none.</returns>
    public Violation? Find(IReadOnlyList<StateOperation> history) =>
        _found ?? FindRepeated(history) ?? FindWrong([.. history.Where(static operation => operation.Outcome == OperationOutcome.Ok).Select(Place)]);

    private TimeSpan Now => World?.Now ?? default;

    private static Violation Wrong(TimeSpan time, string fact, string conflict) => new(SafetyProperty.Linearizability, time, fact, conflict);

    private Violation? FindWrong(List<StateOperation> answered) => FindWrongAnswer(answered) ?? FindWrongOrder(answered);

    /// <summary>The digests that nodes in silos compare. The nodes of a test do not, because its file must repeat the run without the class.</summary>
    private static CopyPart[] PartsOf(TypedMachine<TState> machine) => [.. StateDigests.Of(machine).Parts];

    private static string Text(ReadOnlyMemory<byte> answer) => Encoding.UTF8.GetString(answer.Span);

    /// <summary>Why the invariant does not hold, or null. It may throw, as the assertions of test frameworks do.</summary>
    private string? WhyNot(TState state)
    {
        try
        {
            return invariant is null || invariant(state) ? null : "the invariant does not hold since then";
        }
        catch (Exception broken)
        {
            return $"the invariant does not hold since then: {broken.Message}";
        }
    }

    /// <summary>Finds a command that was applied more often than clients sent it, or although its client was told that it would not be.</summary>
    private Violation? FindRepeated(IReadOnlyList<StateOperation> history)
    {
        ILookup<string, StateOperation> sent = history
            .Where(static operation => !operation.IsQuery && operation.Outcome != OperationOutcome.Fail)
            .ToLookup(static operation => MessageBytes.Describe(operation.Sent));
        foreach (IGrouping<string, Entry> same in _applied.Values.GroupBy(static entry => entry.Text))
        {
            if (same.Count() > sent[same.Key].Count())
            {
                return Wrong(
                    same.Last().Time, $"{same.Key} was applied {same.Count()} times", $"it may have been applied only {sent[same.Key].Count()} times by what its clients know");
            }
        }

        return null;
    }

    /// <summary>A command of a session may be in the log several times. It took effect with the first one, and the answer can name any.</summary>
    private StateOperation Place(StateOperation told)
    {
        long first = told.IsQuery || IsAt(told.Index, told) ? told.Index : _applied.Keys.LastOrDefault(index => index < told.Index && IsAt(index, told));
        return first == 0 ? told : told with { Index = first };
    }

    private bool IsAt(long index, StateOperation told) =>
        _applied.TryGetValue(index, out Entry? entry) && entry.Command.Span.SequenceEqual(told.Sent.Span);

    private Violation? FindWrongAnswer(List<StateOperation> answered)
    {
        TypedMachine<TState> replay = new();
        using IEnumerator<KeyValuePair<long, Entry>> entries = _applied.GetEnumerator();
        bool hasNext = entries.MoveNext();
        foreach (StateOperation told in answered.OrderBy(static operation => operation.Index))
        {
            for (; hasNext && entries.Current.Key <= told.Index; hasNext = entries.MoveNext())
            {
                replay.Apply(entries.Current.Key, entries.Current.Value.Command);
            }

            if (!told.IsQuery && !IsAt(told.Index, told))
            {
                return Wrong(told.Return, $"{told}", $"index {told.Index} holds {_applied.GetValueOrDefault(told.Index)?.Text ?? "no command"}");
            }

            ReadOnlyMemory<byte> right = told.IsQuery ? replay.Query(told.Sent) : _applied[told.Index].Answer;
            if (!right.Span.SequenceEqual(told.Answer.Span))
            {
                return Wrong(told.Return, $"{told}", $"the right answer is {Text(right)}");
            }
        }

        return null;
    }

    /// <summary>Finds an operation that began after another one had ended, and took effect before it.</summary>
    private static Violation? FindWrongOrder(List<StateOperation> answered)
    {
        Queue<StateOperation> ended = new(answered.OrderBy(static operation => operation.Return));
        StateOperation? latest = null;
        foreach (StateOperation begun in answered.OrderBy(static operation => operation.Call))
        {
            for (; ended.Peek().Return < begun.Call; ended.Dequeue())
            {
                latest = latest is null || ended.Peek().Index > latest.Index ? ended.Peek() : latest;
            }

            if (latest is not null && (begun.IsQuery ? begun.Index < latest.Index : begun.Index <= latest.Index))
            {
                return Wrong(begun.Return, $"{latest}", $"{begun}, which began later and took effect before");
            }
        }

        return null;
    }

    private sealed record Entry(string Text, ReadOnlyMemory<byte> Command, ReadOnlyMemory<byte> Answer, TimeSpan Time, CopyPart[] Parts);
}

/// <summary>The state machine of a node, which tells the witness what it applies.</summary>
internal sealed class WitnessedMachine<TState> : IWatchedMachine
    where TState : class, new()
{
    private readonly TypedMachine<TState> _machine = new();
    private readonly StateWitness<TState> _witness;
    private readonly StateRecorder? _recorder;

    /// <summary>The number of the node's start; 0 before its first command or snapshot.</summary>
    private int _start;

    /// <summary>The state as JSON; only if it is recorded.</summary>
    private string _state = "";
    private int _snapshots;

    /// <param name="recorder">Records the run, or null.</param>
    public WitnessedMachine(StateWitness<TState> witness, StateRecorder? recorder) => (_witness, _recorder) = (witness, recorder);

    public ReadOnlyMemory<byte> Apply(long index, ReadOnlyMemory<byte> command)
    {
        Begin();
        ReadOnlyMemory<byte> answer = _machine.Apply(index, command);
        _witness.Applied(index, command, answer, _machine);
        if (_recorder is not null)
        {
            string before = _state;
            _state = Write();
            _recorder.Applied(_start, index, command, answer, before, _state);
        }

        return answer;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _machine.Query(query);

    public string Describe(ReadOnlyMemory<byte> command) => _machine.Describe(command);

    public void WriteSnapshot(Stream output) => _machine.WriteSnapshot(output);

    public void ReadSnapshot(Stream input)
    {
        Begin();
        _snapshots++;
        try
        {
            _machine.ReadSnapshot(input);
            _state = _recorder is null ? "" : Write();
        }
        catch (Exception error)
        {
            _recorder?.Failed(_start, _snapshots, error);
            throw;
        }
    }

    /// <summary>Machines that only describe commands do not count as starts.</summary>
    private void Begin()
    {
        if (_recorder is not null && _start == 0)
        {
            _start = _recorder.Started(_state = Write());
        }
    }

    private string Write()
    {
        using MemoryStream written = new();
        _machine.WriteSnapshot(written);
        return Encoding.UTF8.GetString(written.GetBuffer(), 0, (int)written.Length);
    }
}
