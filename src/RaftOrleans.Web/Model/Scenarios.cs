using System.Text.Json;
using System.Text.Json.Serialization;
using RaftOrleans.Verification;

namespace RaftOrleans.Web;

/// <summary>A scenario to run on the host.</summary>
/// <param name="Text">The content of the scenario's file.</param>
/// <param name="Seed">Replaces the scenario's own seed.</param>
/// <param name="Off">Whether to apply the scenario's <c>off</c>.</param>
/// <param name="Set">Options, parameters and other settings as <c>option=value</c>.</param>
/// <param name="Step">Whether the run waits at each stop until the client continues it.</param>
/// <param name="Keep">Whether the group stays when the run has reached its end.</param>
/// <param name="Record">Whether the result comes with trace, history and logs.</param>
/// <param name="Name">The name of a scenario whose text gives none.</param>
/// <param name="Study">Whether the run belongs to a study. It then waits for other such runs, and is not repeated after a stall.</param>
/// <param name="Break">A known bug for the nodes of this run, by its number or name.</param>
internal sealed record ScenarioRequest(
    string Text,
    [Allowed(long.MinValue, long.MaxValue)] long? Seed = null,
    bool Off = false,
    [Allowed("an array of strings like preVote=false")] IReadOnlyList<string>? Set = null,
    bool Step = false,
    bool Keep = false,
    bool Record = false,
    string? Name = null,
    bool? Study = null,
    string? Break = null);

/// <summary>One line of the answer to a <see cref="ScenarioRequest"/>. A line without members is a keep-alive.</summary>
internal sealed record ScenarioUpdate
{
    public const string ContentType = "application/x-ndjson";

    public static JsonSerializerOptions Json { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        IgnoreReadOnlyProperties = true,
        Encoder = ReadableJsonEncoder.Instance,
    };

    public ScenarioStart? Started { get; init; }

    public TimelineEntry? Step { get; init; }

    /// <summary>It belongs to <see cref="Step"/>.</summary>
    public StepTelling? Telling { get; init; }

    public ScenarioStop? Stop { get; init; }

    /// <summary>Why the scenario starts again.</summary>
    public string? Repeat { get; init; }

    public ScenarioResult? Result { get; init; }

    public ScenarioRecord? Record { get; init; }

    /// <summary>Why the run has ended without a result.</summary>
    public string? Error { get; init; }
}

/// <param name="Dashboard">The address of a silo's dashboard, or null.</param>
internal sealed record ScenarioStart(string Group, string World, string? Dashboard);

/// <summary>The parts of a result that only a report needs.</summary>
internal sealed record ScenarioRecord(TimeSpan Began, IReadOnlyList<TraceStep> Trace, IReadOnlyList<Operation> History, IReadOnlyList<NodeLog> Logs)
{
    public IReadOnlyDictionary<long, TimeSpan>? LeaderGaps { get; init; }

    public static ScenarioRecord Of(ScenarioResult result) =>
        new(result.Began, result.Trace, result.History.Operations, result.Logs) { LeaderGaps = result.LeaderGaps };

    public ScenarioResult AddTo(ScenarioResult result) =>
        result with { Began = Began, Trace = Trace, History = new OperationHistory(History), Logs = Logs, LeaderGaps = LeaderGaps };
}
