namespace RaftOrleans.Lab;

/// <summary>A part of a history with its own keys, which can be judged alone: an endless history needs bounded memory.</summary>
internal sealed class HistoryPart(ILab lab, ILabGroup group, string prefix)
{
    /// <summary>The checker's budget. A history of this size needs a few thousand steps; only many unknown outcomes need more.</summary>
    private static readonly LinearizabilityOptions Budget = new()
    {
        MaxSteps = 100_000,
        MaxConfigurations = 100_000,
        MaxMinimizationSteps = 100_000,
    };

    private int _begun;
    private int _ended;
    private (int Ended, JudgedHistory Judged)? _last;

    public OperationRecorder Recorder { get; } = new(lab, group);

    public string Prefix => prefix;

    public int Begun => Volatile.Read(ref _begun);

    /// <summary>Whether no operation is under way.</summary>
    public bool IsQuiet => Volatile.Read(ref _ended) == Volatile.Read(ref _begun);

    /// <summary>Takes the place of one more operation; <see cref="End"/> gives it back.</summary>
    public void Begin() => Interlocked.Increment(ref _begun);

    public void End() => Interlocked.Increment(ref _ended);

    public JudgedHistory Judge()
    {
        int ended = Volatile.Read(ref _ended);
        if (_last is { } last && last.Ended == ended && IsQuiet)
        {
            return last.Judged;
        }

        JudgedHistory judged = Judge(Recorder.Operations, static operations => operations);
        _last = (ended, judged);
        return judged;
    }

    public static JudgedHistory Judge(IReadOnlyList<Operation> operations, Func<IReadOnlyList<Operation>, IReadOnlyList<Operation>> choose)
    {
        OperationHistory history = new(operations);
        IReadOnlyList<Operation> chosen = choose(history.Operations);
        return new JudgedHistory(history.Operations, chosen.Count, LinearizabilityChecker.Check(new OperationHistory(chosen), Budget));
    }
}

/// <summary>
/// Judges manual operations on keys that others may use too: from the first write on that makes the earlier value irrelevant, and only if
/// the log shows no foreign write.
/// </summary>
internal sealed class ManualHistory(ILab lab, ILabGroup group)
{
    private const int MaxOperations = 2_000;
    private const int LinesPerPage = 10_000;

    private readonly HashSet<string> _others = new(StringComparer.Ordinal);
    private readonly HistoryPart _part = new(lab, ManualLab.For(lab, group).Group, "");
    private (int Count, JudgedHistory Judged)? _last;

    public OperationRecorder Recorder => _part.Recorder;

    /// <summary>Keys that are not judged, because others write them too.</summary>
    public IReadOnlyCollection<string> Others => _others;

    /// <summary>Whether there are more operations than are judged.</summary>
    public bool IsFull => Recorder.Operations.Count >= MaxOperations;

    public async Task<JudgedHistory> JudgeAsync(CancellationToken cancellation)
    {
        IReadOnlyList<Operation> operations = [.. Recorder.Operations.Take(MaxOperations)];
        int settled = operations.Count(operation => operation.Return is not null);
        if (_last is { } last && last.Count == settled + operations.Count)
        {
            return last.Judged;
        }

        JudgedHistory judged = HistoryPart.Judge(operations, Judgeable);
        while (judged.Result.Violation is { } violation && await IsWrittenByOthersAsync(violation.Key, cancellation))
        {
            _others.Add(violation.Key);
            judged = HistoryPart.Judge(operations, Judgeable);
        }

        _last = (settled + operations.Count, judged);
        return judged;
    }

    private List<Operation> Judgeable(IReadOnlyList<Operation> operations) =>
    [
        .. operations.Where(operation => !_others.Contains(operation.Key))
            .GroupBy(operation => operation.Key, StringComparer.Ordinal)
            .SelectMany(key => SinceKnown([.. key])),
    ];

    /// <summary>The operations of a key since its value is known: the first acknowledged write that met no other, and later ones.</summary>
    private static IEnumerable<Operation> SinceKnown(List<Operation> operations)
    {
        foreach (Operation first in operations)
        {
            bool sets = first is { Function: OperationFunction.Write or OperationFunction.Delete, Outcome: OperationOutcome.Ok, Return: not null };
            if (sets && operations.TrueForAll(other => ReferenceEquals(other, first) || IsHarmless(other, first)))
            {
                return operations.Where(operation => ReferenceEquals(operation, first) || operation.Call > first.Return);
            }
        }

        return [];

        static bool IsHarmless(Operation other, Operation first) =>
            other.Function == OperationFunction.Read || other.Outcome == OperationOutcome.Fail || other.Call > first.Return
            || (!other.IsOpen && other.Return < first.Call);
    }

    /// <summary>Whether the log holds a write of the key that is none of ours, or does not go back far enough to tell.</summary>
    private async Task<bool> IsWrittenByOthersAsync(string key, CancellationToken cancellation)
    {
        HashSet<long> ours = [.. Recorder.Acknowledged.Where(write => write.Call.Key == key).Select(write => write.Index)];
        GroupStatus status = await group.GetStatusAsync(cancellation);
        if (ours.Count == 0 || status.Leader.IsNone || status.Node(status.Leader).FirstIndex > ours.Min())
        {
            return true;
        }

        HashSet<LoggedWrite> unanswered =
        [
            .. Recorder.Operations.Where(operation => operation.Key == key && operation.IsOpen && operation.Function != OperationFunction.Read)
                .Select(operation => LoggedWrite.Of(KeyValueClient.CommandOf(operation.Function, key, operation.Value, operation.From))),
        ];
        IReadOnlyList<LogLine> lines = await group.ReadLogAsync(status.Leader, ours.Min(), LinesPerPage, cancellation);
        return lines.Count == LinesPerPage
            || lines.Where(line => !ours.Contains(line.Index)).Select(static line => line.ReadWrite())
                .Any(write => write.Key == key && !unanswered.Contains(write));
    }
}

internal sealed record JudgedHistory(IReadOnlyList<Operation> Operations, int Judged, LinearizabilityResult Result);
