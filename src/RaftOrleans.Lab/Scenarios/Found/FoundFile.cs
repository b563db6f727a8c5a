using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>A scenario file that may show a failure of a search.</summary>
/// <param name="Steps">Each as one line of YAML.</param>
internal sealed record FoundFile(SketchTarget Target, int Nodes, RaftOptions Options, IReadOnlyList<string> Steps)
{
    private const string Name = "found";

    /// <summary>The seed of the run that it was made from, or null.</summary>
    public long? Seed { get; init; }

    /// <summary>The quorums that it was made from, or null.</summary>
    public QuorumGap? Gap { get; init; }

    /// <summary>
    /// The steps after <see cref="Steps"/> that heal a stuck or costly group and expect it to serve. None of them can go.
    /// </summary>
    public IReadOnlyList<string> Ending { get; init; } = [];

    public int Length => Steps.Count + Ending.Count;

    public bool IsTooLong => Length > Scenario.MaxSteps;

    /// <summary>Why it can fail only in the simulator; null if it fails on grains too.</summary>
    public string? WhyOnlySimulated => Target switch
    {
        { Property: SafetyProperty.Conformance or SafetyProperty.Cost } => "grains check fewer rules and count no messages",
        { Bug: { NeedsSimulator: true } bug } => $"this bug lies in the simulator's {bug.SimulatedPart}",
        _ => null,
    };

    private string[] Expectations => Target.Property == SafetyProperty.Linearizability
        ? ["safety: holds", "history: linearizable"]
        : ["safety: holds"];

    /// <summary>Runs the file as a user would, with the failing nodes, and then with the built-in ones if those are others.</summary>
    /// <param name="failing">The run with the failing nodes, if the file serves.</param>
    /// <returns>Why the file does not serve, or null.</returns>
    public FileObstacle? Try(out ScenarioResult? failing)
    {
        failing = null;
        if (IsTooLong)
        {
            return FileObstacle.TooLong;
        }

        if (Length == 0 || ScenarioFile.Draft(Write(null, []), Name) is not { Errors: [] } scenario)
        {
            return FileObstacle.NotShown;
        }

        Scenario broken = Target.Bug is { } bug ? ScenarioFile.WithBrokenRule(scenario, bug.Name) : scenario;
        ScenarioResult result = Target.WithNodes(guests => ScenarioRunner.RunSimulated(broken, new() { Guests = guests }));
        if (result.Held || PropertyOf(result) != Target.Property)
        {
            return FileObstacle.NotShown;
        }

        Scenario standard = scenario with { Group = scenario.Group with { Options = scenario.Group.Options with { Variant = null } } };
        if (Target.HasControl && !ScenarioRunner.RunSimulated(standard).Held)
        {
            return FileObstacle.FailsWithCorrectNode;
        }

        failing = result;
        return null;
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
            "byHand: true",
            .. WhyOnlySimulated is { } why ? [$"worlds: [simulated]  # {why}"] : (string[])[],
            "group:",
            $"  nodes: {Nodes}",
            $"  preset: {PaperPreset.Name}",
            .. Options.Variant is { } variant ? [$"  variant: {variant}"] : (string[])[],
            .. options is [] ? (string[])[] : ["  options:", .. options.Select(static option => $"    {option}")],
            .. Target.Bug is { } bug ? [$"off: {{ broken: {bug.Name} }}"] : (string[])[],
            "steps:",
            .. Steps.Select((step, place) =>
                result?.Timeline.ElementAtOrDefault(place)?.Report?.Effect is { } effect ? $"  - {step}  # {effect}" : $"  - {step}"),
            .. Ending.Select(static step => $"  - {step}"),
            "expect:",
            .. Expectations.Select(static fact => $"  - {fact}"),
        ];
        return string.Join('\n', lines) + "\n";
    }

    /// <summary>The first step of its ending that has failed, or null. A file continues then, and may violate more.</summary>
    public ExpectationResult? FailedInEnding(ScenarioResult result) =>
        Ending is [] || result.Stopped is not null || result.Expectations.FirstOrDefault(IsBroken) is not { IsViolation: false } first
            ? null
            : first;

    private static bool IsBroken(ExpectationResult one) => one.Verdict == ScenarioVerdict.Broken;

    private SafetyProperty? PropertyOf(ScenarioResult result) => result switch
    {
        _ when FailedInEnding(result) is not null => Target.Property,
        { Violation: { } violation } => Enum.Parse<SafetyProperty>(violation.Property),

        // A step that was impossible says nothing about the nodes.
        { Stopped: not null } => null,
        _ when Ending is not [] => Target.Property,
        { Expectations: [.., { IsViolation: true }] } when Expectations.Length > 1 => SafetyProperty.Linearizability,
        _ => null,
    };
}

/// <summary>Why a failure has no file. Each has come further than the one before it.</summary>
internal enum FileObstacle
{
    /// <summary>The failure does not come again when the events of its run are repeated one by one.</summary>
    NotRepeated,

    TooLong,

    /// <summary>It comes again, but not when the same steps are read from a file.</summary>
    NotShown,

    FailsWithCorrectNode,
}
