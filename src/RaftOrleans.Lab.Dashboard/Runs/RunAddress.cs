namespace RaftOrleans.Lab.Dashboard;

/// <summary>The moment of a run that an address shows.</summary>
/// <param name="Run">The text of a recording (<see cref="SavedRuns"/>), or null.</param>
/// <param name="Scenario">The name of a built-in scenario, the text of a user's own (<see cref="SavedRuns"/>), or null.</param>
/// <param name="Seed">The seed; null for the scenario's own.</param>
/// <param name="Time">Alone, it means the last event of that time; null for the end of a recording, or the beginning of a scenario.</param>
public sealed record RunAddress(string? Run, string? Scenario, long? Seed, TimeSpan? Time)
{
    internal const string SeedParameter = "seed";
    internal const string TimeParameter = "time";
    internal const string EventsParameter = "events";
    internal const string CommandsParameter = "commands";
    internal const string OffParameter = "off";
    internal const string VariantParameter = "variant";
    internal const string RunParameter = "run";
    internal const string ScenarioParameter = "scenario";
    internal const string StopParameter = "stop";

    /// <summary>The world of the host, now.</summary>
    public static RunAddress Live { get; } = new(null, null, null, null);

    /// <summary>A stop of the run's lesson by its name, or a step by its number. A time that disagrees with it wins.</summary>
    public string? Stop { get; init; }

    /// <summary>Whether the scenario runs without its safeguard.</summary>
    public bool IsOff { get; init; }

    /// <summary>The variant that runs the scenario, as <c>--variant</c> takes it; null for that of its file.</summary>
    public string? Variant { get; init; }

    /// <summary>The exact moment, since many events may have the same time; null in an address with only a time.</summary>
    public RunPoint? Point => Time is { } time && Counts is var (events, commands) ? new RunPoint(events, commands, time) : null;

    /// <summary>Whether it means the world of the host.</summary>
    public bool IsLive => Run is null && Scenario is null;

    private (long Events, int Commands)? Counts { get; init; }

    public static RunAddress From(Func<string, string?> parameter)
    {
        string? run = parameter(RunParameter);
        string? scenario = run is null ? parameter(ScenarioParameter) : null;
        return run is null && scenario is null
            ? Live
            : new RunAddress(run, scenario, AddressValues.Whole(parameter(SeedParameter)), AddressValues.Time(parameter(TimeParameter)))
            {
                Stop = parameter(StopParameter),
                IsOff = AddressValues.Flag(parameter(OffParameter)) == true,
                Variant = parameter(VariantParameter),
                Counts = (AddressValues.Count(parameter(EventsParameter)), AddressValues.Count(parameter(CommandsParameter)))
                    is ({ } events, { } commands) ? (events, (int)Math.Min(commands, int.MaxValue)) : null,
            };
    }

    /// <summary>The same run at another moment.</summary>
    public RunAddress At(RunPoint point) => this with { Time = point.Time, Counts = (point.Events, point.Commands), Stop = null };

    /// <inheritdoc cref="At(RunPoint)"/>
    public RunAddress At(TimeSpan? time, string? stop) => this with { Time = time, Counts = null, Stop = stop };

    /// <summary>Its stop, unless its time names another moment. The steps of a lesson differ between versions.</summary>
    internal string? StopIn(Lesson? lesson)
    {
        RunPoint? stop = lesson?.PlaceOf(Stop) is { } place ? lesson.Moments[place].Point : null;
        return Time is null || (Time == stop?.Time && (Point ?? stop) == stop) ? Stop : null;
    }

    /// <summary>Whether two addresses show the same run, at any moment.</summary>
    public bool IsSameRun(RunAddress other) => At(null, null) == other.At(null, null);

    public IReadOnlyList<KeyValuePair<string, string?>> ToParameters() =>
    [
        new(RunParameter, Run),
        new(ScenarioParameter, Scenario),
        new(SeedParameter, Seed?.ToString()),
        new(OffParameter, IsOff ? "1" : null),
        new(VariantParameter, Variant),
        new(TimeParameter, Time is { } time ? (time.Ticks / (decimal)TimeSpan.TicksPerSecond).ToString("0.#######") : null),
        new(EventsParameter, Counts?.Events.ToString()),
        new(CommandsParameter, Counts?.Commands.ToString()),
        new(StopParameter, Stop),
    ];
}
