namespace RaftOrleans.Lab;

/// <summary>A command that was applied twice, or an answer that has reached the wrong client.</summary>
/// <param name="Words">A sentence without its full stop.</param>
internal sealed record CallMishap(TimeSpan Time, string Words);

/// <summary>Compares the entries that the nodes of a search's run apply and answer with the history of its clients.</summary>
internal sealed class CallWatch
{
    private readonly KeyValueStore _words = new();
    private readonly Dictionary<long, LogEntry> _applied = [];
    private readonly Dictionary<(long Session, long Sequence), long> _firstIndex = [];
    private readonly List<(TimeSpan Time, NodeId Node, long First, LogEntry Again)> _retries = [];
    private readonly List<(TimeSpan Time, NodeId Node, LogEntry Entry)> _answers = [];

    /// <summary>Repeats a run, and finds the mishaps of one key up to a moment.</summary>
    public static IReadOnlyList<CallMishap> Find(FailingRun run, string key, TimeSpan end)
    {
        CallWatch watch = new();
        SearchObserver observer = new()
        {
            AtBegin = group => group.Stepped += (node, output) => watch.See(group.World.Now, node.Id, output),
        };
        SearchResult result = SearchRun.Execute(run.Plan, run.Rule, observer, run.NewWorkload());

        // A correct node has retries in its log too, but answers them from the session.
        bool appliesRetries = run.Rule?.Rules?.IsDuplicate(isAnswerKnown: true) == false;
        IEnumerable<CallMishap> retries = appliesRetries ? watch.Retries(key) : [];
        return [.. retries.Concat(watch.WrongAnswers(result.History, key)).Where(one => one.Time <= end).OrderBy(static one => one.Time)];
    }

    private static ReadOnlyMemory<byte> CommandOf(LogEntry entry) =>
        entry.Kind == EntryKind.SessionCommand ? SessionCommand.Decode(entry.Command).Command : entry.Command;

    private void See(TimeSpan now, NodeId node, NodeOutput output)
    {
        foreach (LogEntry entry in output.Applied)
        {
            if (!_applied.TryAdd(entry.Index, entry) || entry.Kind != EntryKind.SessionCommand)
            {
                continue;
            }

            SessionCommand command = SessionCommand.Decode(entry.Command);
            if (!_firstIndex.TryAdd((command.Session, command.Sequence), entry.Index))
            {
                _retries.Add((now, node, _firstIndex[(command.Session, command.Sequence)], entry));
            }
        }

        foreach ((_, ProposalAnswer answer) in output.Proposals)
        {
            if (answer.Outcome == ProposalOutcome.Applied && _applied.TryGetValue(answer.Index, out LogEntry? entry))
            {
                _answers.Add((now, node, entry));
            }
        }
    }

    /// <summary>A retry whose session has expired is in the log too, so only its answer shows that it took effect.</summary>
    private IEnumerable<CallMishap> Retries(string key) =>
        from retry in _retries
        let command = CommandOf(retry.Again)
        where LoggedWrite.Of(command).Key == key && _answers.Exists(answer => answer.Entry.Index == retry.Again.Index)
        select new CallMishap(
            retry.Time,
            $"{retry.Node} applies {_words.Describe(command)} again with entry {retry.Again.Index}, "
            + $"which is a client's retry of entry {retry.First}");

    /// <summary>The clients of a search get an answer in the event in which a node gives it.</summary>
    private IEnumerable<CallMishap> WrongAnswers(IReadOnlyList<Operation> history, string key)
    {
        ILookup<long?, (TimeSpan Time, NodeId Node, LogEntry Entry)> answersAt = _answers.ToLookup(static one => (long?)one.Time.Ticks);
        foreach (Operation write in history.Where(one => one.Key == key && one.Outcome == OperationOutcome.Ok))
        {
            if (write.Function == OperationFunction.Read)
            {
                continue;
            }

            ReadOnlyMemory<byte> own = KeyValueClient.CommandOf(write.Function, write.Key, write.Value, write.From);
            (TimeSpan Time, NodeId Node, LogEntry Entry)[] given = [.. answersAt[write.Return]];
            if (given is [var (time, node, _), ..] && !given.Any(one => CommandOf(one.Entry).Span.SequenceEqual(own.Span)))
            {
                IEnumerable<string> entries = given.Select(one => $"{one.Entry.Index} ({LogLines.Of(one.Entry, _words, true).Command})");
                yield return new CallMishap(
                    time, $"{node} gives client {write.Client} the answer to entry {string.Join(" or ", entries)}, "
                    + $"although that client has asked for {_words.Describe(own)}");
            }
        }
    }
}
