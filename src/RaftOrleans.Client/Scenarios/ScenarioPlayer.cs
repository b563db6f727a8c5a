namespace RaftOrleans.Client;

/// <summary>Runs a scenario in the place that the command line names, and prints its steps.</summary>
internal sealed class ScenarioPlayer(Invocation run, ScenarioPlaces places)
{
    /// <param name="scenario">The scenario with the user's changes.</param>
    /// <param name="request">The same changes, for the host, and the seed.</param>
    /// <param name="guests">The nodes of the user, in the simulated world alone; null for those of this project.</param>
    /// <exception cref="CommandException">It cannot run there.</exception>
    public async Task<ScenarioResult> RunAsync(Scenario scenario, ScenarioRequest request, GuestNodes? guests, CancellationToken cancellation)
    {
        string place = places.Of(scenario, run);
        run.Use.WarnIf(place != ScenarioPlaces.Host, "without --on host", places.Keep);
        ScenarioTeller teller = new(run, run.Get(places.Verbose));
        long seed = request.Seed!.Value;
        bool steps = run.Get(places.Step);
        ScenarioRunOptions options = new() { Seed = seed, Narrate = teller.Tell, RecordsAll = request.Record, Guests = guests };
        ScenarioResult result;
        if (place == ScenarioPlaces.Host)
        {
            result = await HostScenario.RunAsync(run, scenario, request with { Step = steps, Keep = run.Get(places.Keep) }, teller, cancellation);
        }
        else if (place == ScenarioPlaces.Orleans)
        {
            await using ScenarioSilo silo = await ScenarioSilo.StartAsync(cancellation);
            teller.Begin(scenario, place, seed, Hint());
            LiveScenario live = new(silo.Lab, scenario, options with { AtStop = steps ? teller.WaitAsync : null }) { Repeating = teller.Repeat };
            result = await live.RunAsync(cancellation);
        }
        else
        {
            teller.Begin(scenario, place, seed, Hint());
            result = ScenarioRunner.RunSimulated(scenario, options with { AtStop = steps ? Block : null }, cancellation);
        }

        teller.End(scenario, result);
        return result;

        string? Hint() => places.Chosen(run) is null && guests is null && LiveScenario.WhyNotLive(scenario) is null
            ? "to run it on the silo host, add --on host"
            : null;

        // Virtual time stands still while the world's thread waits.
        Task Block(ScenarioStop stop, CancellationToken token)
        {
            Task.Run(() => teller.WaitAsync(stop, token), token).GetAwaiter().GetResult();
            return Task.CompletedTask;
        }
    }
}
