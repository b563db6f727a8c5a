namespace RaftOrleans.Web.Dashboard;

/// <summary>The moment of a run that an address shows.</summary>
/// <param name="Run">The text of a recording (<see cref="SavedRuns"/>), or null.</param>
/// <param name="Scenario">The name of a built-in scenario, the text of a user's own (<see cref="SavedRuns"/>), or null.</param>
/// <param name="Seed">The seed; null for the scenario's own.</param>
/// <param name="Time">The moment; null for the end of a recording, or the beginning of a scenario.</param>
public sealed record RunAddress(string? Run, string? Scenario, long? Seed, TimeSpan? Time)
{
    private const string RunParameter = "run";
    private const string ScenarioParameter = "scenario";
    private const string SeedParameter = "seed";
    private const string TimeParameter = "time";
    private const string StopParameter = "stop";

    /// <summary>The world of the host, now.</summary>
    public static RunAddress Live { get; } = new(null, null, null, null);

    /// <summary>A stop of the run's lesson by its name, or a step by its number; null outside a lesson.</summary>
    public string? Stop { get; init; }

    /// <summary>Whether it means the world of the host.</summary>
    public bool IsLive => Run is null && Scenario is null;

    /// <summary>Whether two addresses show the same run, at any moment.</summary>
    public bool IsSameRun(RunAddress other) => this with { Time = null, Stop = null } == other with { Time = null, Stop = null };

    public static RunAddress From(Func<string, string?> parameter)
    {
        string? run = parameter(RunParameter);
        string? scenario = run is null ? parameter(ScenarioParameter) : null;
        return run is null && scenario is null ? Live : new RunAddress(
            run,
            scenario,
            long.TryParse(parameter(SeedParameter), out long seed) ? seed : null,
            decimal.TryParse(parameter(TimeParameter), out decimal time) && time is >= 0 and < 1e7m
                ? new TimeSpan((long)(time * TimeSpan.TicksPerSecond))
                : null)
        {
            Stop = parameter(StopParameter),
        };
    }

    public IReadOnlyList<KeyValuePair<string, string?>> ToParameters() =>
    [
        new(RunParameter, Run),
        new(ScenarioParameter, Scenario),
        new(SeedParameter, Seed?.ToString()),
        new(TimeParameter, Time is { } time ? (time.Ticks / (decimal)TimeSpan.TicksPerSecond).ToString("0.#######") : null),
        new(StopParameter, Stop),
    ];
}
