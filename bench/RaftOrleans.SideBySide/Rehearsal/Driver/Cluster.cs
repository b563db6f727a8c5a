using System.Security.Cryptography;
using RaftOrleans.Lab;

namespace RaftOrleans.Rehearsal;

/// <summary>What the command line says about the application.</summary>
/// <remarks>Each setting has the form <c>key=value</c>.</remarks>
internal sealed record Setup(int Groups, int Rate, string[] Settings, string Binaries)
{
    public override string ToString() => $"{Groups:N0} typed groups, {Rate} typed commands and {Rate} grain writes a second on each silo, "
        + (Settings.Length == 0 ? "default settings" : string.Join(", ", Settings));
}

/// <summary>The silos of one application, and the steps that an operator takes with them.</summary>
internal sealed class Cluster : ProcessSet
{
    private const int FirstSilos = 3;

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>The time that a load balancer needs to take a silo out.</summary>
    private static readonly TimeSpan LastCalls = TimeSpan.FromSeconds(1);

    private readonly Setup _setup;
    private Func<int, string[]> _providers = static _ => [];
    private volatile Silo[] _silos = [];

    private Cluster(Workspace workspace, string name, Setup setup)
        : base(workspace, name) => _setup = setup;

    public string Title { get; private set; } = "Raft";

    /// <summary>All silos that were ever added.</summary>
    public IReadOnlyList<Silo> Silos => _silos;

    public Silo[] Up => Array.FindAll(_silos, static silo => silo.IsUp);

    /// <summary>Starts three founding silos with Raft providers, usually under load.</summary>
    public static async Task<Cluster> StartOnRaftAsync(Workspace workspace, Setup setup, string name = "raft", bool hasLoad = true)
    {
        Cluster cluster = OnRaft(workspace, setup, name);
        await cluster.FoundAsync(hasLoad);
        return cluster;
    }

    /// <summary>A cluster without silos, whose first three will be the founders.</summary>
    public static Cluster OnRaft(Workspace workspace, Setup setup, string name)
    {
        Cluster cluster = new(workspace, name, setup);
        string[] founders = Array.ConvertAll(cluster.NextPorts(FirstSilos), static port => $"127.0.0.1:{port}");
        string secret = RandomNumberGenerator.GetHexString(32);
        cluster._providers = number =>
        [
            $"--Groups={setup.Groups}",
            $"--Raft:Members={string.Join(',', founders)}",
            $"--Raft:Self={founders.ElementAtOrDefault(number) ?? "none"}",
            $"--Raft:Port={workspace.Ports.Next()}",
            $"--Raft:GatewayPort={workspace.Ports.Next()}",
            $"--Raft:Secret={secret}",
            "--Raft:ProtectPorts=true",
        ];
        return cluster;
    }

    /// <summary>Starts a server and three silos without typed groups, under load.</summary>
    public static async Task<Cluster> StartOnPostgreSqlAsync(Workspace workspace, Setup setup)
    {
        Cluster cluster = new(workspace, "postgresql", setup);
        PostgreSqlServer server = await PostgreSqlServer.StartAsync(cluster, standbys: 0);
        await PostgreSqlServer.RunScriptAsync(server.Database, "reminders.sql");
        cluster.Title = $"PostgreSQL {server.Version}";
        cluster._providers = _ => [$"--Database={server.Database}", $"--Port={workspace.Ports.Next()}"];
        await cluster.FoundAsync(hasLoad: true);
        return cluster;
    }

    public static void Log(string text) => Console.Error.WriteLine($"{DateTime.Now:HH:mm:ss.fff} {text}");

    /// <summary>Takes a silo out of the load, and stops it a moment later by SIGTERM.</summary>
    public static async Task LeaveAsync(Silo silo)
    {
        // The stop does not wait for calls that hang.
        silo.TellAsync(Question.StopLoad).Ignore();
        await Task.Delay(LastCalls);
        Log($"{silo.Name} gets SIGTERM");
        await silo.StopAsync(Signal.Terminate);
        Log($"{silo.Name} has stopped");
    }

    /// <summary>Adds a silo that has not started yet.</summary>
    public Silo AddSilo()
    {
        string[] settings = [$"--Rate={_setup.Rate}", .. _providers(_silos.Length), .. _setup.Settings.Select(static setting => $"--{setting}")];
        _silos = [.. _silos, new Silo(this, $"silo{_silos.Length + 1}", _setup.Binaries, settings)];
        return _silos[^1];
    }

    /// <summary>Starts a silo, and gives it load once it is ready.</summary>
    public async Task JoinAsync(Silo silo)
    {
        await silo.StartAsync();
        await UntilHealthyAsync(silo, RaftHealthChecks.Ready);
        await silo.TellAsync(Question.StartLoad);
        Log($"{silo.Name} gets load");
    }

    public Task UntilHealthyAsync(Silo silo, string check) => WaitAsync($"{check} on {silo.Name}", async () =>
        await silo.AskAsync<Verdict>(Question.Health, check) is { IsHealthy: false } verdict ? $"{verdict.Description}" : null);

    public Task UntilReportAsync(string what, Func<ClusterReport, bool> condition) => WaitAsync(what, async () =>
        await Up[^1].AskAsync<ClusterReport>(Question.Report) is var report && condition(report) ? null
        : $"{report.Summary}; nodes: {string.Join(", ", report.Silos.Select(static silo => $"{silo.Name} {silo.Nodes} {silo.Obstacle}".TrimEnd()))}");

    /// <summary>Ends the load, stops all silos together, and starts them again without load.</summary>
    public async Task RestartAllAsync()
    {
        Silo[] silos = Up;
        await Task.WhenAll(silos.Select(static silo => silo.TellAsync(Question.StopLoad)));
        await Task.WhenAll(silos.Select(static silo => silo.StopAsync(Signal.Terminate)));
        await StartTogetherAsync(silos);
    }

    public Task KillAllAsync() => Task.WhenAll(Up.Select(static silo => silo.StopAsync(Signal.Kill)));

    /// <summary>Starts silos that are down, gives them load, and waits until the cluster is healthy.</summary>
    public async Task RecoverAsync(params Silo[] silos)
    {
        await Task.WhenAll(silos.Select(JoinAsync));
        await UntilHealthyAsync(silos[0], RaftHealthChecks.Cluster);
    }

    private async Task FoundAsync(bool hasLoad)
    {
        await StartTogetherAsync([.. Enumerable.Range(0, FirstSilos).Select(_ => AddSilo())]);
        await Task.WhenAll(Up.Where(_ => hasLoad).Select(static silo => silo.TellAsync(Question.StartLoad)));
    }

    private async Task StartTogetherAsync(Silo[] silos)
    {
        await Task.WhenAll(silos.Select(static silo => silo.StartAsync()));
        await Task.WhenAll(silos.Select(silo => UntilHealthyAsync(silo, RaftHealthChecks.Ready)));
        await UntilHealthyAsync(silos[0], RaftHealthChecks.Cluster);
    }

    /// <summary>Polls until there is no obstacle.</summary>
    private async Task WaitAsync(string what, Func<Task<string?>> findObstacle)
    {
        const double logEverySeconds = 10;
        double began = Machine.Seconds;
        double logged = began;
        while (await findObstacle() is { } obstacle)
        {
            Array.ForEach(_silos, static silo => silo.ThrowIfExited());
            if (Machine.Seconds - began > StepTimeout.TotalSeconds)
            {
                throw new BenchmarkException($"The wait for {what} has timed out after {StepTimeout.TotalMinutes} minutes: {obstacle}");
            }

            if (Machine.Seconds - logged > logEverySeconds)
            {
                logged = Machine.Seconds;
                Log($"waiting for {what}: {obstacle}");
            }

            await Task.Delay(LookAgainAfter);
        }
    }
}
