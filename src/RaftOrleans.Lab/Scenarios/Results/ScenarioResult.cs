using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

public sealed record ScenarioResult
{
    public required string Scenario { get; init; }

    public required int Number { get; init; }

    public required string Title { get; init; }

    /// <summary><c>simulated</c> or <c>orleans</c>.</summary>
    public required string World { get; init; }

    public required long Seed { get; init; }

    public required bool Held { get; init; }

    /// <summary>Why the run ended before its last step, or null.</summary>
    public string? Stopped { get; init; }

    /// <summary>The first violation that the world saw, or null. It often explains why an expectation was broken.</summary>
    public ScenarioViolation? Violation { get; init; }

    /// <summary>How long it took, in the world's time.</summary>
    [JsonIgnore]
    public TimeSpan Duration { get; init; }

    [JsonInclude]
    public double DurationMs { get => Duration.TotalMilliseconds; private init => Duration = TimeSpan.FromMilliseconds(value); }

    /// <summary>The longest stall of a process that could disturb the group, in milliseconds; null without one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? StallMs { get; init; }

    /// <summary>Why a run in real time that has not held says nothing about Raft, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Undecided { get; init; }

    /// <summary>Whether grains ran it one event at a time. Its times are then virtual, as in the simulator.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Exact { get; init; }

    internal string KindOfTime => EventHash is null && !Exact ? "real" : "virtual";

    /// <summary>What may make a failed run hold, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }

    /// <summary>The group that a run on the host has left there, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? KeptGroup { get; init; }

    /// <summary>Identifies a run of the simulated world, as 16 hexadecimal digits.</summary>
    public string? EventHash { get; init; }

    /// <summary>Every expectation and what became of it, in order.</summary>
    public required IReadOnlyList<ExpectationResult> Expectations { get; init; }

    public required IReadOnlyList<TimelineEntry> Timeline { get; init; }

    public required OperationCounts Operations { get; init; }

    public required int Elections { get; init; }

    /// <summary>Null if the run has waited for the user, or could not see all nodes.</summary>
    [JsonInclude]
    internal RunMeasures? Measures { get; init; }

    /// <inheritdoc cref="LeaderHistory.Gaps"/>
    internal IReadOnlyDictionary<long, TimeSpan>? LeaderGaps { get; init; }

    /// <summary>The operations of steps and clients; times are ticks of 100 ns of the world's time.</summary>
    [JsonIgnore]
    public OperationHistory History { get; init; } = new([]);

    /// <summary>When the run began, in the world's time; the times of <see cref="Trace"/> count from there, those of the history do not.</summary>
    [JsonIgnore]
    public TimeSpan Began { get; init; }

    /// <summary>Every step of every node, where <see cref="ScenarioRunOptions.RecordsAll"/> was set; empty otherwise.</summary>
    [JsonIgnore]
    public IReadOnlyList<TraceStep> Trace { get; init; } = [];

    /// <summary>The point of the run after each step of <see cref="Trace"/>, in the simulated world; empty otherwise.</summary>
    [JsonIgnore]
    public IReadOnlyList<RunPoint> Points { get; init; } = [];

    /// <summary>The nodes that the steps have given a name.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, NodeId> Names { get; init; } = new Dictionary<string, NodeId>();

    /// <summary>The logs at the end, where <see cref="ScenarioRunOptions.RecordsAll"/> was set; empty otherwise.</summary>
    [JsonIgnore]
    public IReadOnlyList<NodeLog> Logs { get; init; } = [];

    /// <summary>Completes a sentence that begins with the scenario's name.</summary>
    internal string Verdict => Held ? "holds" : Undecided is null ? "does not hold" : "has no verdict";

    /// <summary>The result as JSON, with names in snake_case and times in milliseconds.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, ReportJson.Options);
}

/// <param name="Time">When it happened, since the beginning.</param>
/// <param name="Words">The property and the facts that conflict.</param>
public sealed record ScenarioViolation(string Property, [property: JsonIgnore] TimeSpan Time, string Words)
{
    [JsonInclude]
    public double TimeMs { get => Time.TotalMilliseconds; private init => Time = TimeSpan.FromMilliseconds(value); }
}

/// <param name="Place">Its place: <c>step 3</c> or <c>expectation 2</c>.</param>
/// <param name="Time">When it was judged, since the beginning.</param>
/// <param name="Expected">The expectation as a clause.</param>
/// <param name="Found">The facts that held or broke it.</param>
public sealed record ExpectationResult(
    string Place, int Line, [property: JsonIgnore] TimeSpan Time, ScenarioVerdict Verdict, string Expected, string Found)
{
    private readonly Uncompared<string> _told;

    /// <summary>
    /// The expectation for a reader, with nodes in place of the file's names. <see cref="Expected"/> is the same for all seeds.
    /// </summary>
    internal string Told { get => _told.Value ?? Expected; init => _told = new(value); }

    [JsonInclude]
    public double TimeMs { get => Time.TotalMilliseconds; private init => Time = TimeSpan.FromMilliseconds(value); }

    /// <inheritdoc cref="Finding.IsViolation"/>
    internal bool IsViolation { get; init; }

    public override string ToString() => Verdict == ScenarioVerdict.Held
        ? $"{Place} (line {Line}): {Told}: {Found}"
        : $"{Place} (line {Line}): expected that {Told}, but {Found}";
}

/// <param name="Place">Which: <c>step 3</c> or <c>expectation 2</c>.</param>
/// <param name="Time">When it was done, since the beginning, in the world's time.</param>
/// <param name="Say">The author's comment if it is true of this run, or what was found instead; or null.</param>
/// <param name="Verdict">Whether what it expects held; null where it expects nothing.</param>
/// <param name="Found">The facts that held or broke it, or null.</param>
public sealed record TimelineEntry(
    string Place, int Line, [property: JsonIgnore] TimeSpan Time, string? Say, string What, ScenarioVerdict? Verdict, string? Found)
{
    /// <summary>The place of the check of safety that no step of the file asks for.</summary>
    internal const string SafetyPlace = "safety";

    private readonly Uncompared<StepReport> _report;
    private readonly Uncompared<StepTelling> _telling;

    /// <summary>Null in a result that has passed through JSON.</summary>
    internal StepTelling? Telling { get => _telling.Value; init => _telling = new(value); }

    /// <summary>What the step itself did, without the condition for which it has waited; null outside of the runner's process.</summary>
    internal StepReport? Report { get => _report.Value; init => _report = new(value); }

    [JsonInclude]
    public double TimeMs { get => Time.TotalMilliseconds; private init => Time = TimeSpan.FromMilliseconds(value); }

    /// <summary>The question that <see cref="Say"/> answers, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Question { get; init; }

    /// <summary>The earlier faults that the step has ended, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Ended { get; init; }

    /// <summary>Why the step probably does not do what its author meant, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Hint { get; init; }

    /// <summary>The lines that every view shows below the step.</summary>
    internal IEnumerable<string> Remarks =>
        new[] { Ended is null ? null : $"this clears an earlier fault ({Ended})", Hint is null ? null : $"hint: {Hint}" }.OfType<string>();

    /// <summary>The point at which it began, after its condition had come to hold; null outside the simulated world.</summary>
    [JsonIgnore]
    public RunPoint? Begun { get; init; }

    /// <summary>The point at which it was done; null outside the simulated world.</summary>
    [JsonIgnore]
    public RunPoint? Done { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<ScenarioVerdict>))]
public enum ScenarioVerdict
{
    [JsonStringEnumMemberName("held")]
    Held,

    [JsonStringEnumMemberName("broken")]
    Broken,

    [JsonStringEnumMemberName("not_reached")]
    NotReached,
}

/// <summary>The outcomes of a run's operations, of steps and clients.</summary>
/// <param name="Failed">Operations that certainly did nothing, and reads without an answer.</param>
public sealed record OperationCounts(int All, int AcknowledgedWrites, int Unknown, int Failed);
