using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>A run of the search as a file: all that it takes to make it again, and what it violates.</summary>
public sealed record FailingRun
{
    /// <summary>Runs that are usually tried in order to make one smaller: enough for most.</summary>
    public const int UsualShrinkRuns = 500;

    /// <summary>More than any command of the search's own clients has.</summary>
    private const int MaxKeyValueCommandBytes = 128;

    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
        AllowOutOfOrderMetadataProperties = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Converters = { new JsonStringEnumConverter() },
        Encoder = ReadableJsonEncoder.Instance,
    };

    /// <summary>The broken rule: a name of <see cref="BrokenRule"/>, or null for the real node.</summary>
    public string? Broken { get; init; }

    /// <summary>The property it violates first, or null.</summary>
    public required Violation? Violation { get; init; }

    /// <summary>Stands for everything that happens, as 16 hexadecimal digits: a repetition must come to the same.</summary>
    public required string EventHash { get; init; }

    /// <summary>The group, the world, the load and the faults.</summary>
    public required SearchPlan Plan { get; init; }

    /// <summary>The messages and answers of a class with handlers; null where the group replicates keys and values.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal RecordedState? State { get; init; }

    /// <summary>The answers of the user's nodes; null where the nodes are those of this project.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal RecordedGuests? Guest { get; init; }

    /// <summary>The name of its file.</summary>
    [JsonIgnore]
    public string FileName => State is null
        ? FormattableString.Invariant(
            $"run-{Plan.Seed}{((Broken ?? KnownVariants.BareName(Plan.Options.Variant)) is { } name ? $"-{name}" : "")}.json")
        : FormattableString.Invariant($"{State.Name}-seed-{Plan.Seed}.json");

    /// <summary>The moment of its violation, or the end of its faults where it has none.</summary>
    [JsonIgnore]
    public TimeSpan End => Violation?.Time ?? Plan.FaultTime;

    /// <summary>The rule that is broken, or null.</summary>
    [JsonIgnore]
    public BrokenRule? Rule => Broken is null ? null : BrokenRule.Find(Broken);

    /// <summary>The file of a run.</summary>
    /// <param name="broken">The broken rule, or null for the real node.</param>
    public static FailingRun Of(SearchResult result, BrokenRule? broken) =>
        new FailingRun
        {
            Broken = broken?.Name,
            Violation = result.Violations.Count > 0 ? result.Violations[0] : null,
            EventHash = HashText(result.EventHash),
            Plan = result.Plan with { Schedule = result.Plan.Schedule ?? result.Plan.DrawSchedule() },
        };

    /// <summary>Reads a file.</summary>
    /// <exception cref="LabException">The text is not a run, or the run is invalid; the message says why.</exception>
    public static FailingRun Parse(string json)
    {
        FailingRun run = RunFiles.Parse<FailingRun>(json, Json, "run of the search", static run => run.WhyNot());
        return run with { Plan = run.Plan with { Schedule = run.Plan.Schedule ?? run.Plan.DrawSchedule() } };
    }

    /// <summary>The file.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Makes the run again.</summary>
    /// <param name="text">Receives a line per event, or null.</param>
    public SearchResult Repeat(TextWriter? text = null) => SearchRun.Execute(Plan, Rule, new SearchObserver { Text = text }, NewWorkload());

    /// <summary>Makes the run again and keeps all that a report shows.</summary>
    public RecordedSearchRun Record()
    {
        List<TraceStep> trace = [];
        IReadOnlyList<NodeLog> logs = [];
        SearchObserver observer = new() { Steps = trace.Add, AtEnd = group => logs = NodeLogs.Of(group) };
        SearchResult result = SearchRun.Execute(Plan, Rule, observer, NewWorkload());
        return new RecordedSearchRun(this, result, trace, logs);
    }

    /// <summary>A smaller run that violates the same property.</summary>
    /// <param name="maxRuns">Most runs to try; 1 or more.</param>
    /// <param name="progress">Called after each run with the number of runs so far and the smallest plan so far.</param>
    /// <exception cref="ArgumentException">The run violates nothing.</exception>
    /// <exception cref="LabException">The run is one of <see cref="RaftSimulation"/>, which takes the class and the test.</exception>
    public FailingRun Shrink(int maxRuns, Action<int, SearchPlan>? progress = null) => Guest is not null
        ? throw new LabException(LabFailure.Unsupported, $"only the program '{Guest.Name}' can make this run smaller; name it with --node")
        : State is null ? Of(SearchRun.Execute(Shrinker.Shrink(Plan, Rule, maxRuns, progress), Rule), Rule)
        : throw new LabException(LabFailure.Unsupported, $"only the test with the class {State.Name} can make this run smaller, and it has done so");

    /// <summary>A hash as it stands in files and answers.</summary>
    public static string HashText(ulong hash) => hash.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>What the group of this run replicates.</summary>
    internal string StateMachine => State?.Name ?? StateMachineRegistry.KeyValue;

    /// <summary>The clients and the state of this run.</summary>
    internal Workload NewWorkload() => State is not null ? new RecordedWorkload(this, State)
        : Guest is not null ? ReplayGuests(Guest)
        : new KeyValueWorkload();

    private static KeyValueWorkload ReplayGuests(RecordedGuests recorded)
    {
        IGuestNode all = recorded.Replay();
        return new KeyValueWorkload(guest: _ => all);
    }

    /// <summary>Why it is invalid, or null.</summary>
    internal string? WhyNot()
    {
        if (Broken is not null && Rule is null)
        {
            return $"there is no broken rule '{Broken}'";
        }

        return RunChecks.WhyNot(Plan) ?? RunChecks.WhyNot(Violation) ?? State?.WhyNot() ?? Guest?.WhyNot() ?? WhyCommandsDoNotFit();
    }

    /// <summary>A node rejects a command above its limit with an exception, which the clients of a run do not expect.</summary>
    private string? WhyCommandsDoNotFit()
    {
        int needed = State is null
            ? MaxKeyValueCommandBytes
            : State.Sent.Where(static sent => !sent.IsQuery).Select(static sent => MessageText.ToBytes(sent.Message).Length).DefaultIfEmpty().Max();
        int limit = Plan.Options.MaxCommandBytes;
        return limit < needed ? $"MaxCommandBytes is {limit}; it must be at least {needed} for the commands of its clients" : null;
    }
}

/// <summary>A run of the search that was made again, with all that a report shows.</summary>
/// <param name="Trace">Every step of every node.</param>
public sealed record RecordedSearchRun(FailingRun Run, SearchResult Result, IReadOnlyList<TraceStep> Trace, IReadOnlyList<NodeLog> Logs)
{
    /// <summary>The operations that no order explains, where that is what it violates first; null otherwise.</summary>
    public LinearizabilityViolation? FindConflict() => Result.Violations is [{ Property: SafetyProperty.Linearizability }, ..]
        ? LinearizabilityChecker.Check(new OperationHistory(Result.History)).Violation
        : null;
}
