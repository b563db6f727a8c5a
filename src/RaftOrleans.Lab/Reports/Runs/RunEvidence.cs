using System.Text.Encodings.Web;
using System.Text.Json;

namespace RaftOrleans.Lab;

internal sealed record RunEvidence
{
    public required string Title { get; init; }

    public string? Lead { get; init; }

    public required bool Held { get; init; }

    public required string Verdict { get; init; }

    /// <summary>Names and values: seed, world, hash, and so on.</summary>
    public required IReadOnlyList<(string Name, string Value)> Facts { get; init; }

    /// <summary>The expectations and their verdicts; empty if there is only the verdict of the run.</summary>
    public IReadOnlyList<ExpectationResult> Expectations { get; init; } = [];

    public IReadOnlyList<TimelineEntry> Timeline { get; init; } = [];

    public IReadOnlyList<string> Violations { get; init; } = [];

    public required IReadOnlyList<string> Commands { get; init; }

    public required TimeSpan Duration { get; init; }

    /// <summary>Every step of every node; times since the run began.</summary>
    public required IReadOnlyList<TraceStep> Trace { get; init; }

    /// <summary>The clients' operations; times are ticks of 100 ns.</summary>
    public required OperationHistory History { get; init; }

    public IReadOnlyList<NodeLog> Logs { get; init; } = [];

    /// <inheritdoc cref="LeaderHistory.Gaps"/>
    internal IReadOnlyDictionary<long, TimeSpan>? LeaderGaps { get; init; }

    /// <summary>The report for programs as JSON without what the trace tells: an object.</summary>
    public required string Json { get; init; }

    /// <summary>A text without the line ends that are only there because the lines of its file are short.</summary>
    private static string Unwrapped(string text) => string.Join(
        "\n\n", text.ReplaceLineEndings("\n").Trim().Split("\n\n").Select(paragraph => paragraph.Replace('\n', ' ')));

    /// <summary>Of a run of a scenario that has recorded all.</summary>
    public static RunEvidence Of(ScenarioResult result, Scenario scenario, IReadOnlyList<string> commands)
    {
        int held = result.Expectations.Count(expectation => expectation.Verdict == ScenarioVerdict.Held);
        List<(string, string)> facts =
        [
            ("world", result.World),
            ("nodes", $"{scenario.Group.Nodes}"),
            ("seed", $"{result.Seed}"),
            (result.EventHash is null ? "time" : "virtual time", $"{result.Duration.TotalSeconds:0.000} s"),
            ("elections", $"{result.Elections}"),
            ("acknowledged writes", $"{result.Operations.AcknowledgedWrites}"),
            ("unknown outcomes", $"{result.Operations.Unknown}"),
        ];
        if (scenario.Group.Options.Variant is { } variant)
        {
            facts.Add(("variant", variant));
        }

        if (scenario.NetworkText is { } network)
        {
            facts.Add(("network, beneath the faults", network));
        }

        facts.AddRange(result.Measures?.Texts().Where(static measure => measure.Name != "elections") ?? []);
        if (result.EventHash is { } hash)
        {
            facts.Add(("event hash", hash));
        }

        if (result.StallMs is { } stall)
        {
            facts.Add(("longest stall of the machine", $"{stall:0} ms"));
        }

        string stopped = result.Undecided is { } excuse ? $"; {excuse}" : result.Stopped is null ? "" : $"; it stopped at {result.Stopped}";
        return new RunEvidence
        {
            Title = scenario.Heading,
            Lead = Unwrapped(scenario.Introduction),
            Held = result.Held,
            Verdict =
                $"{scenario.Name} {result.Verdict}: {held} of {Plural.Of(result.Expectations.Count, "expectation")} met{stopped}",
            Facts = facts,
            Expectations = result.Expectations,
            Timeline = result.Timeline,
            Commands = commands,
            Duration = result.Duration,
            Trace = result.Trace,
            History = RunHistory.Since(result.Began, result.History.Operations),
            Logs = result.Logs,
            LeaderGaps = result.LeaderGaps,
            Json = result.ToJson(),
        };
    }
}

/// <summary>How reports are written as JSON: indented, with names in snake_case.</summary>
internal static class ReportJson
{
    public static JsonSerializerOptions Options { get; } = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };
}

internal static class SearchEvidence
{
    public static RunEvidence Evidence(this RecordedSearchRun recorded, IReadOnlyList<string> commands)
    {
        (FailingRun run, SearchResult result, IReadOnlyList<TraceStep> trace, IReadOnlyList<NodeLog> logs) = recorded;
        SearchPlan plan = run.Plan;
        string hash = FailingRun.HashText(result.EventHash);
        bool held = result.Violations.Count == 0;
        IReadOnlyList<Violation> violations = RunFaults.Dated(result);
        return new RunEvidence
        {
            Title = $"Run {plan.Seed} of the search",
            Lead = run.Rule is { } rule ? $"Planted bug: {rule.Broken}" : null,
            Held = held,
            Verdict = held ? "no property was violated" : $"{result.Violations[0].Property} is violated",
            Facts =
            [
                ("seed", $"{plan.Seed}"),
                ("nodes", $"{plan.Nodes}"),
                ("clients", $"{plan.Clients}"),
                ("faults", $"{plan.Schedule?.Count ?? 0} in {plan.FaultTime.TotalSeconds:0.###} s"),
                ("virtual time", $"{result.SimulatedTime.TotalSeconds:0.000} s"),
                ("committed entries", $"{result.Committed}"),
                ("event log hash", hash),
            ],
            Violations =
            [
                .. violations.Select(violation =>
                    $"{violation.Property} at {violation.Time.TotalSeconds:0.000000} s:\n{violation.Fact}\nbut {violation.Conflict}"),
            ],
            Commands = commands,
            Duration = result.SimulatedTime,
            Trace = trace,
            History = new OperationHistory(result.History),
            Logs = logs,
            Json = JsonSerializer.Serialize(
                new
                {
                    plan.Seed,
                    run.Broken,
                    Held = held,
                    EventHash = hash,
                    DurationMs = result.SimulatedTime.TotalMilliseconds,
                    Violations = violations.Select(violation => new
                    {
                        Property = violation.Property.ToString(),
                        TimeMs = violation.Time.TotalMilliseconds,
                        violation.Fact,
                        violation.Conflict,
                    }),
                },
                ReportJson.Options),
        };
    }
}
