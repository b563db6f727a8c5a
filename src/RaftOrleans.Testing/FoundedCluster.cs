using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Silos as an application runs them: through <c>AddRaftSilo</c>, with files and sockets. Only names, ports and directories differ from the defaults.</summary>
/// <remarks>Orleans' TestingHost cannot run them, because it replaces clustering, grain directory and transport. Silos are numbered from 0.</remarks>
/// <param name="founders">How many of the first silos found the cluster. With 0, a silo runs alone.</param>
/// <param name="takePorts">Reserves a number of ports, which stay reserved while their silo is down.</param>
/// <param name="settings">The configuration of all silos.</param>
internal class FoundedCluster(int founders, Func<int, int[]> takePorts, params (string Key, string Value)[] settings) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("raft-cluster-");
    private readonly ConcurrentDictionary<int, int[]> _ports = new();
    private readonly ConcurrentDictionary<int, IHost> _running = new();
    private readonly ConcurrentQueue<Task> _starts = new();
    private readonly ConcurrentQueue<string> _logged = new();
    private readonly CancellationTokenSource _disposed = new();

    /// <summary>The startup code that follows <c>AddRaftSilo</c> in the silos that start from now on.</summary>
    public Action<HostApplicationBuilder>? Application { get; set; }

    /// <summary>The name or address of each founder.</summary>
    public Func<int, string> HostOf { get; init; } = static _ => "127.0.0.1";

    public string Members => string.Join(',', Enumerable.Range(0, founders).Select(SelfOf));

    /// <summary>The warnings and errors of all silos, each with its level in front.</summary>
    public IEnumerable<string> Logged => _logged;

    /// <summary>The first silo that runs.</summary>
    public IHost Any => _running.MinBy(static silo => silo.Key).Value;

    public IRaftCluster Cluster => Any.Services.GetRequiredService<IRaftCluster>();

    public IHost this[int silo] => _running[silo];

    public static string NameOf(int silo) => $"silo-{silo}";

    public string PathOf(string name) => Path.Combine(_directory.FullName, name);

    public string DataOf(int silo) => PathOf(NameOf(silo));

    public string SelfOf(int silo) => silo < founders ? $"{HostOf(silo)}:{PortsOf(silo)[0]}" : FoundingMembers.NoFounder;

    public int PortOf(int silo) => PortsOf(silo)[1];

    public int GatewayOf(int silo) => PortsOf(silo)[2];

    public Task StartAsync(params int[] silos) => Task.WhenAll(silos.Select(silo => StartAsync(silo, [])));

    /// <param name="own">Settings for this start alone.</param>
    public Task StartAsync(int silo, (string Key, string Value)[] own) => StartAsync(silo, Build(silo, own));

    /// <summary>Starts a host, and disposes it when it stops or fails to start.</summary>
    public Task StartAsync(int silo, IHost host)
    {
        // The few threads of a test framework's context would delay the silo.
        Task start = Task.Run(async () =>
        {
            using CancellationTokenSource late = CancellationTokenSource.CreateLinkedTokenSource(_disposed.Token);
            late.CancelAfter(Timeout);
            try
            {
                await host.StartAsync(late.Token);
                _running[silo] = host;
            }
            catch
            {
                await ((IAsyncDisposable)host).DisposeAsync();
                throw;
            }
        });
        _starts.Enqueue(start);
        return start;
    }

    /// <summary>Stops a silo in order, if it runs. Its files stay.</summary>
    public async Task StopAsync(int silo)
    {
        if (_running.TryRemove(silo, out IHost? host))
        {
            await using IAsyncDisposable disposal = (IAsyncDisposable)host;
            await host.StopAsync();
        }
    }

    public Task StopAsync() => Task.WhenAll(_running.Keys.Select(StopAsync));

    public async Task<HealthReportEntry> HealthAsync(int silo, string check) =>
        (await this[silo].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(registration => registration.Name == check)).Entries[check];

    /// <summary>Waits until a health check has a status and says something.</summary>
    public Task UntilHealthAsync(int silo, string check, HealthStatus status, string text = "") => UntilAsync(
        () => HealthAsync(silo, check),
        health => health.Status == status && health.Description!.Contains(text, StringComparison.Ordinal),
        health => $"'{check}' of {NameOf(silo)} is {status} {text}; it is {health.Status}: {health.Description}");

    /// <summary>Waits until the running silos have found the groups that they register.</summary>
    public Task UntilGroupsExistAsync() => Task.WhenAll(
        from host in _running.Values
        from specification in host.Services.GetServices<GroupSpecification>()
        select host.Services.GetRequiredService<StartStages>().WhenCreated(specification.Name)).WaitAsync(Timeout);

    public Task<ClusterReport> UntilAsync(Func<ClusterReport, bool> condition, string what) => UntilAsync(
        () => Cluster.GetReportAsync(), condition, report => $"{what}: {report.Summary}; {string.Join("; ", report.Silos)}; {string.Join("; ", report.Repairs)}");

    public Task UntilAsync(Func<Task<bool>> condition, string what) => UntilAsync(condition, static holds => holds, _ => what);

    public Task UntilAsync(Func<bool> condition, string what) => UntilAsync(() => Task.FromResult(condition()), what);

    public async ValueTask DisposeAsync()
    {
        // A test that fails may leave silos that still wait for each other.
        await _disposed.CancelAsync();
        await Task.WhenAll(_starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAsync();
        _disposed.Dispose();
        _directory.Delete(recursive: true);
    }

    protected virtual void Configure(HostApplicationBuilder builder, int silo) => builder.AddRaftSilo();

    private IHost Build(int silo, (string Key, string Value)[] own)
    {
        (string, string)[] founding = founders == 0 ? [] : [("Raft:Members", Members), ("Raft:Self", SelfOf(silo))];
        (string Key, string Value)[] all =
        [
            ("Raft:Name", NameOf(silo)), ("Raft:Data", DataOf(silo)), ("Raft:Port", $"{PortOf(silo)}"), ("Raft:GatewayPort", $"{GatewayOf(silo)}"),
            .. founding, .. settings, .. own,
        ];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        Array.ForEach(all, setting => builder.Configuration[setting.Key] = setting.Value);
        builder.Services.AddSingleton<ILoggerProvider>(_ => new WarningLog(NameOf(silo), _logged));
        Configure(builder, silo);
        Application?.Invoke(builder);
        return builder.Build();
    }

    private int[] PortsOf(int silo) => _ports.GetOrAdd(silo, _ => takePorts(3));

    private async Task<T> UntilAsync<T>(Func<Task<T>> look, Func<T, bool> condition, Func<T, string> what)
    {
        using CancellationTokenSource late = new(Timeout);
        T seen;
        while (!condition(seen = await look()))
        {
            if (late.IsCancellationRequested)
            {
                throw new TimeoutException($"The cluster waited {Timeout.TotalSeconds} s until {what(seen)}\n{string.Join('\n', Logged.TakeLast(20))}");
            }

            await Task.Delay(PollInterval);
        }

        return seen;
    }

    private sealed class WarningLog(string silo, ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                lines.Enqueue($"{logLevel}: {formatter(state, exception)} {exception?.Message} ({silo})");
            }
        }

        public void Dispose()
        {
        }
    }
}
