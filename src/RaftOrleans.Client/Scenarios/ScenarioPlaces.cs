using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Where and how a scenario runs: the options that <c>scenario run</c> and <c>menu</c> share.</summary>
internal sealed class ScenarioPlaces
{
    public const string Simulated = StudyPlan.Simulated;

    public const string Host = "host";

    public const string Orleans = "orleans";

    private static readonly string[] All = [Simulated, Orleans, Host];

    public ScenarioPlaces() => On.CompletionSources.Add(All);

    public Option<string?> On { get; } = new("--on")
    {
        Description = "Where to run: host (the running silo host), simulated (virtual time) or orleans (a silo in this process); "
            + "a study takes several, as in simulated,host [default: host with --server or --gateway, otherwise simulated]",
        HelpName = "host|simulated|orleans",
    };

    public Option<bool> Step { get; } = new("--step") { Description = "Wait for Enter at each stop" };

    public Option<bool> Verbose { get; } = new("--verbose") { Description = "List every step with what it has found, and the statistics" };

    public Option<bool> Keep { get; } = new("--keep") { Description = "Leave the group on the host for further commands" };

    /// <summary>The places that the user has chosen, if any.</summary>
    public IReadOnlyList<string> AllChosen(Invocation run)
    {
        string? typed = run.Get(On) ?? (run.NamesHost ? Host : null);
        return [.. (typed?.Split(',', StringSplitOptions.TrimEntries) ?? []).Select(Read).Distinct()];

        static string Read(string place) =>
            ValueText.Word(place, All) ?? throw CommandException.Usage($"--on is '{place}'; it must be {Simulated}, {Orleans} or {Host}");
    }

    /// <summary>The one place that the user has chosen, or null.</summary>
    public string? Chosen(Invocation run) => AllChosen(run) switch
    {
        [] => null,
        [var only] => only,
        _ => throw CommandException.Usage("--on names several places, which only 'scenario run' can compare"),
    };

    /// <inheritdoc cref="Check"/>
    public string Of(Scenario scenario, Invocation run) => Check(scenario, Chosen(run));

    /// <param name="place">Null for the scenario's default.</param>
    /// <exception cref="CommandException">The scenario cannot run in the chosen place.</exception>
    public static string Check(Scenario scenario, string? place)
    {
        place ??= scenario.Worlds.Contains(Simulated) ? Simulated : Orleans;
        return scenario.Worlds switch
        {
            [] => throw CommandException.Usage($"{scenario.Name} needs a silo, which cannot run it with this bug"),
            _ when place == Host => LiveScenario.WhyNotLive(scenario) is { } reason ? throw CommandException.Usage(reason, "run it with --on simulated") : place,
            [var only] when only != place =>
                throw CommandException.Usage($"{scenario.Name} runs in the {only} world only", $"use --on {only}"),
            _ => place,
        };
    }
}
