namespace RaftOrleans.Lab;

/// <summary>A place at which a run waits for the user.</summary>
/// <param name="Number">Its position among the <paramref name="Count"/> stops, from 1.</param>
/// <param name="Question">The question that the next step answers, or null.</param>
internal sealed record ScenarioStop(int Number, int Count, string? Question)
{
    /// <inheritdoc cref="StepTelling.Logs"/>
    public IReadOnlyList<string>? Logs { get; init; }
}

internal static class ScenarioStops
{
    /// <summary>The stop before a step, or null. A scenario that names no stops has one before each explained step, or else before each step.</summary>
    public static ScenarioStop? At(Scenario scenario, ScenarioStep step)
    {
        List<ScenarioStep> stops = [.. scenario.Steps.Concat(scenario.Expectations).Where(static one => one.Stop is not null)];
        stops = stops.Count > 0 ? stops : [.. scenario.Steps.Where(static one => one.Say is not null)];
        stops = stops.Count > 0 ? stops : [.. scenario.Steps];
        int place = stops.FindIndex(one => ReferenceEquals(one, step));
        return place < 0 ? null : new ScenarioStop(place + 1, stops.Count, step.Question);
    }
}
