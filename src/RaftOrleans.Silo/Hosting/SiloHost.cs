namespace RaftOrleans.Silo;

/// <summary>Starts a world and the API over it, and runs until it is told to stop.</summary>
internal sealed class SiloHost(SiloSettings settings, TextWriter output, TextWriter error)
{
    // Ctrl+C has to work within a few seconds, whatever still keeps the server busy.
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan DisposeTimeout = TimeSpan.FromSeconds(2);

    // After this time the host tells users what it waits for. It is time of the world.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public async Task RunAsync()
    {
        (IWorld world, string why) = WorldChooser.Choose(settings);
        Listeners listeners = new(settings);
        if (AddressInUseError.Find([.. listeners.Ports, .. world.Ports]) is { Count: > 0 } taken)
        {
            throw new AddressInUseError(taken);
        }

        WebApplication app = Build(world, listeners);
        try
        {
            await ServeAsync(app, listeners, $"{world.Name} ({why})");
        }
        catch
        {
            // The error must be the first line, also where a busy machine is slow to clean up.
            await TryDisposeAsync(app);
            throw;
        }

        if (!await TryDisposeAsync(app))
        {
            await error.WriteLineAsync($"the world did not stop within {Duration.Format(DisposeTimeout)}; exiting anyway");
        }
    }

    private async Task ServeAsync(WebApplication app, Listeners listeners, string world)
    {
        CancellationToken stopping = app.Lifetime.ApplicationStopping;
        if (!await StartAsync(app))
        {
            return;
        }

        ILab lab = app.Services.GetRequiredService<ILab>();
        EventPrinter events = new(lab, settings, lab.Now, output);
        Task telling = Task.CompletedTask;
        try
        {
            await WaitForSilosAsync(lab, stopping);
            await WaitForRestoreAsync(lab, app.Services.GetService<Grains.StartRestore>(), stopping);
            Dictionary<string, GroupStatus> kept = await CreateGroupsAsync(lab, stopping);
            Banner.Write(output, settings, kept, world, lab.Capabilities.Storage, listeners);
            foreach (GroupSpecification group in settings.Groups)
            {
                IReadOnlyList<string> differences = await WaitForLeaderAsync(lab, group, stopping);
                Banner.WriteKept(output, kept.ContainsKey(group.Name) ? differences : []);
            }

            await output.WriteLineAsync($"ready {listeners.Main}");
            await output.FlushAsync(CancellationToken.None);
            telling = events.RunAsync(stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The user stopped the host before it was ready.
        }

        await app.WaitForShutdownAsync();

        // A pipe that nobody reads must not keep the host from ending.
        await telling.WaitAsync(DisposeTimeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private WebApplication Build(IWorld world, Listeners listeners)
    {
        // The empty builder reads no files, no environment and no arguments: the settings have been read and checked.
        WebApplicationOptions options = new() { ApplicationName = "RaftOrleans.Silo" };
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(options);
        builder.Configuration.AddConfiguration(settings.Raw);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Logging.AddConfiguration(builder.Configuration.GetSection(SettingKeys.Logging));
        builder.Logging.AddSimpleConsole(console => console.SingleLine = true);
        builder.Services.Configure<Microsoft.Extensions.Logging.Console.ConsoleLoggerOptions>(
            console => console.LogToStandardErrorThreshold = LogLevel.Trace);

        // The program reports a failed start in one line. The host would add a stack trace.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);
        if (!builder.Configuration.GetSection(SettingKeys.Logging).Exists() && settings.Telemetry.Otlp.Endpoint is null)
        {
            // At any other level, the server creates an activity and a logging scope for each request.
            builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        }

        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownTimeout);
        builder.Services.Configure<ConsoleLifetimeOptions>(console => console.SuppressStatusMessages = true);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(listeners.Configure);
        builder.Services.AddRaftApi(api =>
        {
            settings.Http.Apply(api);
            api.Meters = settings.Telemetry.Meters;
            api.GroupOptions = settings.Raft;
        });
        builder.Services.AddRaftDashboard();
        builder.Services.AddSingleton<Grains.DashboardAddress>(() => listeners.Main);
        if (settings.Telemetry.Otlp.Endpoint is not null)
        {
            builder.Services.AddSingleton(_ => new OtlpExport(settings.Telemetry));
        }

        builder.Services.AddSingleton(HostStateMachines.Registry);
        world.Configure(builder);
        if (settings.Logs.Path is { } logs)
        {
            // Services stop in reverse order, and the last round of the files needs the nodes.
            builder.Services.AddHostedService(services => ActivatorUtilities.CreateInstance<LogFiles>(services, logs));
        }

        WebApplication app = builder.Build();
        app.Services.GetService<OtlpExport>();
        app.UseRaftApi();

        // The guards have run before routing. What follows it is for the dashboard.
        RouteGroupBuilder api = app.MapGroup("");
        api.ShortCircuit();
        api.MapRaftApi();
        app.MapRaftDashboard();
        app.MapRaftSite(Path.Combine(AppContext.BaseDirectory, "lab"));
        return app;
    }

    /// <returns>False if the user has stopped the host while it waited for the founding silos.</returns>
    private static async Task<bool> StartAsync(WebApplication app)
    {
        try
        {
            await app.StartAsync();
            return true;
        }
        catch (Exception exception) when (exception is OperationCanceledException or OrleansLifecycleCanceledException
            && app.Lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception exception) when (AddressInUseError.IsBehind(exception))
        {
            throw new AddressInUseError(exception);
        }
    }

    /// <summary>Waits for the other silos, because a new group places its nodes on those that are there.</summary>
    private async Task WaitForSilosAsync(ILab lab, CancellationToken stopping)
    {
        int wanted = settings.Cluster.Silos;
        int active = 0;
        if (lab.Capabilities.Silos && wanted > 1)
        {
            await UntilAsync(
                lab, AreThereAsync,
                () => $"{active} of {wanted} silos are running ({SettingKeys.Silos}); waiting for the others", stopping);
        }

        async Task<bool> AreThereAsync()
        {
            if ((await lab.GetGroupsAsync(stopping)).Count > 0)
            {
                return true;
            }

            active = (await lab.GetSilosAsync(stopping)).Count(silo => silo.Status == "active");
            return active >= wanted;
        }
    }

    /// <summary>A restore refuses a group that is created beside it, and a recovered silo would then never start.</summary>
    private Task WaitForRestoreAsync(ILab lab, Grains.StartRestore? restore, CancellationToken stopping) => restore is null
        ? Task.CompletedTask
        : UntilAsync(lab, async () => !await restore.IsPendingAsync(stopping), static () => "waiting for a restore to end", stopping);

    /// <summary>Creates the groups of the settings.</summary>
    /// <returns>The groups that existed before, with their status, which may differ from the settings.</returns>
    private async Task<Dictionary<string, GroupStatus>> CreateGroupsAsync(ILab lab, CancellationToken stopping)
    {
        Dictionary<string, GroupStatus> kept = [];
        foreach (GroupSpecification group in settings.Groups)
        {
            await UntilAsync(
                lab, () => CreateAsync(group), () => $"group '{group.Name}' cannot be created yet; waiting for the silos", stopping);
        }

        return kept;

        async Task<bool> CreateAsync(GroupSpecification group)
        {
            try
            {
                await lab.CreateGroupAsync(group, stopping);
            }
            catch (LabException failure) when (failure.Reason == LabFailure.Conflict)
            {
                // An earlier start created the group, or another silo that starts at the same time.
                kept[group.Name] = await lab.Group(group.Name).GetStatusAsync(stopping);
            }

            return true;
        }
    }

    /// <summary>Waits until a group has a leader, unless its stored faults prevent that.</summary>
    /// <returns>The settings that the group does not have, and those faults.</returns>
    private async Task<IReadOnlyList<string>> WaitForLeaderAsync(ILab lab, GroupSpecification wanted, CancellationToken stopping)
    {
        ILabGroup group = lab.Group(wanted.Name);
        GroupStatus? status = null;
        IReadOnlyList<string> differences = [];
        TimeSpan began = lab.Now;
        await UntilAsync(lab, HasLeaderAsync, Explain, stopping);
        return differences;

        async Task<bool> HasLeaderAsync()
        {
            status = await group.GetStatusAsync(stopping);
            NetworkStatus network = await group.GetNetworkAsync(stopping);
            if (status.Leader.IsNone && !StartupAdvice.BlamesFaults(status, network, hasWaited: lab.Now - began > Patience / 2))
            {
                return false;
            }

            RaftOptions options = await group.GetOptionsAsync(stopping);
            differences = [.. KeptSettings.Find(wanted, status, options), .. KeptSettings.Faults(status, network)];
            return true;
        }

        string Explain()
        {
            string reason = status is null ? "no silo answers for it" : StartupAdvice.Explain(status);
            return Prose.Sentences($"group '{group.Name}' has had no leader for {Duration.Format(Patience)}", reason);
        }
    }

    /// <summary>Waits until a condition holds, and tells users what it waits for: once for each reason, because it may take hours.</summary>
    private async Task UntilAsync(ILab lab, Func<Task<bool>> condition, Func<string> explain, CancellationToken stopping)
    {
        string? told = null;
        while (!await lab.WaitUntilAsync(HoldsAsync, Patience, stopping))
        {
            if (explain() is var reason && reason != told)
            {
                told = reason;
                await error.WriteLineAsync(reason, CancellationToken.None);
            }
        }

        async Task<bool> HoldsAsync()
        {
            try
            {
                return await condition();
            }
            catch (LabException failure) when (lab.Capabilities.Silos && failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
            {
                // Any of several silos may be lost at any moment, and then another one answers.
                return false;
            }
        }
    }

    private static async Task<bool> TryDisposeAsync(WebApplication app)
    {
        try
        {
            await app.DisposeAsync().AsTask().WaitAsync(DisposeTimeout);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
