using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>A scenario file that may show a failure of a search.</summary>
/// <param name="Steps">Each as one line of YAML.</param>
internal sealed record FoundFile(SketchTarget Target, int Nodes, RaftOptions Options, IReadOnlyList<string> Steps)
{
    private const string Name = "found";

    /// <summary>The seed of the run that it was made from; null for an explored way.</summary>
    public long? Seed { get; init; }

    /// <summary>A group that gets stuck has no last step. Its file lets time pass, and expects progress.</summary>
    private bool IsAboutProgress => Target.Property == SafetyProperty.Liveness;

    private string[] Expectations => Target.Property switch
    {
        SafetyProperty.Liveness => ["value: { key: y, absent: true }"],
        SafetyProperty.Linearizability => ["safety: holds", "history: linearizable"],
        _ => ["safety: holds"],
    };

    /// <summary>Runs the file as a user would, with the bug and without it.</summary>
    /// <returns>The run with the bug if that shows the failure, and the other one holds; otherwise null.</returns>
    public ScenarioResult? Try()
    {
        if (Steps.Count is 0 or > Scenario.MaxSteps || ScenarioFile.Draft(Write(null, []), Name) is not { Errors: [] } scenario)
        {
            return null;
        }

        Scenario broken = Target.Bug is { } bug ? ScenarioFile.WithBrokenRule(scenario, bug.Name) : scenario;
        ScenarioResult result = Target.WithNodes(guests => ScenarioRunner.RunSimulated(broken, new() { Guests = guests }));
        return !result.Held && PropertyOf(result) == Target.Property && (Target.Bug is null || ScenarioRunner.RunSimulated(scenario).Held)
            ? result
            : null;
    }

    /// <param name="result">Its run with the bug, which the comments tell; or null.</param>
    /// <param name="remarks">The comments at its top.</param>
    public string Write(ScenarioResult? result, IEnumerable<string> remarks)
    {
        string[] options = ChangedOptions(PaperPreset.PlainElections, Options);
        string[] lines =
        [
            .. remarks.Select(static remark => $"# {remark}"),
            $"title: A test of {Target.Property}",
            IsAboutProgress ? "exact: true" : "byHand: true",
            "group:",
            $"  nodes: {Nodes}",
            $"  preset: {PaperPreset.Name}",
            .. options is [] ? (string[])[] : ["  options:", .. options.Select(static option => $"    {option}")],
            .. Target.Bug is { } bug ? [$"off: {{ broken: {bug.Name} }}"] : (string[])[],
            "steps:",
            .. Steps.Select((step, place) =>
                result?.Timeline.ElementAtOrDefault(place)?.Report?.Effect is { } effect ? $"  - {step}  # {effect}" : $"  - {step}"),
            "expect:",
            .. Expectations.Select(static fact => $"  - {fact}"),
        ];
        return string.Join('\n', lines) + "\n";
    }

    private SafetyProperty? PropertyOf(ScenarioResult result) => result switch
    {
        { Violation: { } violation } => Enum.Parse<SafetyProperty>(violation.Property),
        _ when IsAboutProgress => SafetyProperty.Liveness,
        { Stopped: null, Expectations: [.., { IsViolation: true }] } when Expectations.Length > 1 => SafetyProperty.Linearizability,
        _ => null,
    };
}
