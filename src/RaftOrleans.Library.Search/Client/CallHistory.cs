using System.Text.Json.Nodes;

namespace RaftOrleans.Library.Search;

/// <summary>All commands and reads of a run of the <see cref="CallsWorkload"/>, and their judgement.</summary>
/// <remarks>Every value is written once. So a list shows what was applied how often, and the checker decides about the order.</remarks>
internal sealed class CallHistory(ApplicationWorld world)
{
    public const string List = "list", Register = "register";
    public const string Once = "once", TrueOutcomes = "true outcomes", WeakReads = "weak reads", Linearizable = "linearizable";

    /// <summary>A history that takes longer than a second would hold up the search.</summary>
    private const long CheckerSteps = 500_000;

    private readonly List<Operation> _operations = [];
    private readonly List<(Operation Append, CommandWay Way, ProposalAnswer Answer)> _appends = [];
    private readonly List<(ReadConsistency Consistency, string[] Values)> _lists = [];
    private readonly SortedSet<string> _registers = new(StringComparer.Ordinal);

    public Operation Begin(int caller, OperationFunction function, string key) =>
        new() { Client = caller, Function = function, Key = key, Call = world.Now.Ticks, Outcome = OperationOutcome.Info };

    public void Wrote(Operation write, CommandWay way, ProposalAnswer answer)
    {
        write = answer.Outcome switch
        {
            ProposalOutcome.Unknown => write,
            ProposalOutcome.Applied => Ended(write, OperationOutcome.Ok, write.Function == OperationFunction.Cas ? Swapped(answer) : null),
            _ => Ended(write, OperationOutcome.Fail, null),
        };
        world.Note($"{way}: {write}");
        _operations.Add(write);
        if (write.Key == List)
        {
            _appends.Add((write, way, answer));
        }
    }

    /// <returns>The value that was read.</returns>
    public string? Read(Operation read, ReadRequest request, ReadAnswer answer)
    {
        string? value = KeyValueResult.Parse(answer.Result) is { Status: KeyValueStatus.Ok } result ? result.Value : null;
        world.Require(
            answer.Index >= request.MinIndex, WeakReads, () => $"a read after entry {request.MinIndex} gets entry {answer.Index}");
        if (request.Consistency is ReadConsistency.Linearizable or ReadConsistency.Lease)
        {
            _operations.Add(Ended(read, OperationOutcome.Ok, value));
        }

        if (read.Key == List)
        {
            string[] values = value is null ? [] : [.. JsonNode.Parse(value)!.AsArray().Select(static element => element!.ToJsonString())];
            CheckValues(values);
            CheckAge(read, request, answer.Index, values);
            _lists.Add((request.Consistency, values));
        }
        else if (value is not null)
        {
            _registers.Add(value);
        }

        return value;
    }

    /// <summary>Call it after each caller's last read.</summary>
    public void Judge()
    {
        string[] longest = _lists.MaxBy(static list => list.Values.Length).Values;
        CheckValues(longest);
        foreach ((ReadConsistency consistency, string[] values) in _lists)
        {
            world.Require(longest.AsSpan().StartsWith(values), WeakReads, () => $"a read ({consistency}) gets a list that never was");
        }

        IEnumerable<string?> written = _operations
            .Where(static write => write is { Key: Register, Outcome: not OperationOutcome.Fail, IsRefusedCas: false })
            .Select(static write => write.Value);
        string? unwritten = _registers.Except(written).FirstOrDefault();
        world.Require(unwritten is null, TrueOutcomes, () => $"a read has got {unwritten}, whose write was refused or never made");
        LinearizabilityResult result =
            LinearizabilityChecker.Check(new OperationHistory(_operations), new LinearizabilityOptions { MaxSteps = CheckerSteps });
        world.Require(result.Violation is null, Linearizable, () => $"{result.Violation}");
        world.IsHistoryJudged = result.Verdict != LinearizabilityVerdict.Unknown;
    }

    private static string Swapped(ProposalAnswer answer) =>
        KeyValueResult.Parse(answer.Result).Status == KeyValueStatus.Ok ? "true" : "false";

    private Operation Ended(Operation call, OperationOutcome outcome, string? output) =>
        call with { Outcome = outcome, Output = output, Return = world.Now.Ticks };

    private void CheckValues(string[] values)
    {
        foreach ((Operation append, CommandWay way, ProposalAnswer answer) in _appends)
        {
            int times = values.Count(append.Value!);
            world.Require(times <= 1, Once, () => $"{Describe(append, way, answer)}, and it was applied {times} times");
            world.Require(
                times == 0 || append.Outcome != OperationOutcome.Fail,
                TrueOutcomes,
                () => $"{Describe(append, way, answer)}, but it was applied");
        }
    }

    /// <summary>A list has what was acknowledged up to its index, and before the oldest time that its read allows.</summary>
    private void CheckAge(Operation read, ReadRequest request, long index, string[] values)
    {
        long oldest = request.Consistency is ReadConsistency.Session or ReadConsistency.Stale
            ? long.MinValue
            : read.Call - (request.MaxAge * world.Plan.Nodes.Options.LeaseDriftBound).Ticks;
        foreach ((Operation append, CommandWay way, ProposalAnswer answer) in _appends)
        {
            bool isDue = append.Outcome == OperationOutcome.Ok && (append.Return < oldest || (answer.Index > 0 && answer.Index <= index));
            world.Require(
                !isDue || values.Contains(append.Value),
                request.Consistency is ReadConsistency.Linearizable or ReadConsistency.Lease ? Linearizable : WeakReads,
                () => $"{Describe(append, way, answer)}, but a later read ({request.Consistency}) at entry {index} lacks it");
        }
    }

    private static string Describe(Operation append, CommandWay way, ProposalAnswer answer) =>
        $"caller {append.Client} has appended {append.Value} by a command of the kind {way} and was told {answer.Outcome}";
}
