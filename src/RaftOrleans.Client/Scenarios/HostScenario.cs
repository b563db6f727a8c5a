namespace RaftOrleans.Client;

/// <summary>Has the running host run a scenario, and prints what the host reports.</summary>
internal static class HostScenario
{
    /// <param name="teller">Null for a silent run without stops.</param>
    /// <exception cref="CommandException">The host is missing, refuses the scenario, or is lost during the run.</exception>
    public static async Task<ScenarioResult> RunAsync(
        Invocation run, Scenario scenario, ScenarioRequest request, ScenarioTeller? teller, CancellationToken cancellation)
    {
        RaftConnection host = await run.ConnectAsync(cancellation);
        string? route = null;
        Dictionary<string, string?> told = [];
        try
        {
            await foreach (ScenarioUpdate update in host.RunScenarioAsync(request, cancellation))
            {
                switch (update)
                {
                    case { Started: { } start }:
                        route = $"{ScenarioRoutes.Path}/{start.Group}";
                        teller?.Begin(
                            scenario, start.World, request.Seed!.Value, Watch(run.Settings, start), $"{host.Target}");
                        break;
                    case { Step: { } step }:
                        told[step.Place] = update.Telling?.Expected;
                        teller?.Tell(step with { Telling = update.Telling });
                        break;
                    case { Repeat: { } reason }:
                        teller?.Repeat(reason);
                        told.Clear();
                        break;
                    case { Stop: { } stop }:
                        await teller!.WaitAsync(stop, cancellation);
                        await host.PostAsync<ControlAnswer>($"{route}/continue", new NoRequest(), cancellation);
                        break;
                    case { Result: { } result, Record: var record }:
                        IEnumerable<ExpectationResult> expectations =
                            result.Expectations.Select(one => one with { Told = told.GetValueOrDefault(one.Place) ?? one.Expected });
                        return (record?.AddTo(result) ?? result) with { Expectations = [.. expectations] };
                    case { Error: { } error }:
                        throw CommandException.Unavailable(error, "run it again, or without the host: --on simulated, --on orleans");
                    default:
                        break;
                }
            }

            throw Refusals.RunLost(host.Target, null);
        }
        catch (Exception failure) when (route is not null && failure is not RequestException)
        {
            // The host also notices the closed connection, but the user's next command must not find the group.
            await host.DeleteAsync(route, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private static string Watch(ConnectionSettings settings, ScenarioStart start) =>
        (settings.Gateway is null ? settings.Server.AbsoluteUri : start.Dashboard) is { } dashboard
            ? $"watch it at {dashboard.TrimEnd('/')}/?view=cluster&group={start.Group}"
            : $"its group is {start.Group}";
}
