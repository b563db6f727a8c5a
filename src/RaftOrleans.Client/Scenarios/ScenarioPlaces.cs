using System.CommandLine;

namespace RaftOrleans.Client;

/// <summary>Where and how a scenario runs: the options that <c>scenario run</c> and <c>menu</c> share.</summary>
internal sealed class ScenarioPlaces
{
    public const string Simulated = "simulated";

    public const string Host = "host";

    public const string Orleans = "orleans";

    public ScenarioPlaces() => On.AcceptOnly(Simulated, Orleans, Host);

    public Option<string?> On { get; } = new("--on")
    {
        Description = "Where to run: host (the running silo host), simulated (virtual time) or orleans (a silo in this process) "
            + "[default: host with --server or --gateway, otherwise simulated]",
        HelpName = "host|simulated|orleans",
    };

    public Option<bool> Step { get; } = new("--step") { Description = "Wait for Enter at each stop" };

    public Option<bool> Keep { get; } = new("--keep") { Description = "Leave the group on the host for further commands" };

    /// <summary>The place that the user has chosen, or null.</summary>
    public string? Chosen(Invocation run) => run.Get(On) ?? (run.NamesHost ? Host : null);

    /// <exception cref="CommandException">The scenario cannot run in the chosen place.</exception>
    public string Of(Scenario scenario, Invocation run)
    {
        string place = Chosen(run) ?? (scenario.Worlds.Contains(Simulated) ? Simulated : Orleans);
        return scenario.Worlds switch
        {
            [] => throw CommandException.Usage($"{scenario.Name} needs a silo, and rules can be broken in the simulated world only"),
            _ when place == Host => LiveScenario.WhyNotLive(scenario) is { } reason ? throw CommandException.Usage(reason, "run it with --on simulated") : place,
            [var only] when only != place =>
                throw CommandException.Usage($"{scenario.Name} runs in the {only} world only, and this is to be the {place} one", $"say --on {only}"),
            _ => place,
        };
    }
}
