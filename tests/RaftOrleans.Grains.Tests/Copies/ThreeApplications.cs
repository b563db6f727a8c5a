using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Copies;

/// <summary>Three founding silos of an application with files. Each has groups of <see cref="Tally"/> with faults of its own.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1001", Justification = "The test framework calls DisposeAsync.")]
public sealed class ThreeApplications : IAsyncLifetime, ILoggerProvider, ILogger
{
    private static readonly string[] Tallies = ["drifting", "asked", "unwritten", "versioned", "poisoned"];

    private readonly TemporaryDirectory _directory = new();
    private readonly System.Collections.Concurrent.ConcurrentQueue<string> _logged = new();
    private readonly Dictionary<(int Silo, string Group), TallyFaults> _faults =
        Tallies.SelectMany(static group => Enumerable.Range(0, 3).Select(silo => (silo, group))).ToDictionary(static key => key, static _ => new TallyFaults());

    private IHost[] _hosts = [];

    public IEnumerable<string> Logged => _logged;

    public T Service<T>(int silo = 0)
        where T : notnull => _hosts[silo].Services.GetRequiredService<T>();

    public IRaftGroup Group(string name) => Service<IRaftGroups>().Group(name);

    public TallyFaults Faults(int silo, string group) => _faults[(silo, group)];

    public async Task<NodeStatus> NodeOnAsync(int silo, string group) => (await Group(group).GetStatusAsync()).Nodes.Single(node => node.Silo == $"silo-{silo}");

    /// <summary>Starts the node of a silo from its disk, as a start of the silo does.</summary>
    public async Task RestartAsync(int silo, string group) =>
        await Service<IGrainFactory>().GetNode(group, (await NodeOnAsync(silo, group)).Id).Restart();

    public async Task<HealthReportEntry> HealthAsync(int silo, string check) =>
        (await Service<HealthCheckService>(silo).CheckHealthAsync(registration => registration.Name == check)).Entries[check];

    /// <summary>Waits until a health check has a status and says something.</summary>
    public async Task UntilHealthAsync(int silo, string check, HealthStatus status, string text = "")
    {
        HealthReportEntry last = default;
        await UntilAsync(
            async () => (last = await HealthAsync(silo, check)).Status == status && last.Description!.Contains(text, StringComparison.OrdinalIgnoreCase),
            () => $"{check} is {last.Status}: {last.Description}");
    }

    public async Task UntilAsync(Func<Task<bool>> condition, Func<string> otherwise)
    {
        using CancellationTokenSource late = new(TimeSpan.FromMinutes(1));
        while (!await condition())
        {
            Assert.False(late.IsCancellationRequested, $"{otherwise()}\n{string.Join('\n', Logged)}");
            await Task.Delay(50);
        }
    }

    public async Task InitializeAsync()
    {
        int[] ports = TestPorts.Take(6);
        _hosts = [.. Enumerable.Range(0, 3).Select(silo => Build(silo, ports))];
        await Task.WhenAll(_hosts.Select(static host => host.StartAsync()));
        foreach (string group in Tallies.Append("stamps"))
        {
            await Service<GroupMaker>().WhenMade(group);
        }
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.StopAsync()));
        Array.ForEach(_hosts, static host => host.Dispose());
        _directory.Dispose();
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    void IDisposable.Dispose()
    {
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _logged.Enqueue($"{logLevel}: {formatter(state, exception)} {exception?.Message}");

    private IHost Build(int silo, int[] ports)
    {
        // Orleans would end the process of the tests if a busy machine got a silo declared dead.
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(
        [
            new("Raft:Name", $"silo-{silo}"), new("Raft:Data", _directory.At($"silo-{silo}")), new("Raft:Self", $"127.0.0.1:{ports[silo]}"),
            new("Raft:Port", $"{ports[3 + silo]}"), new("Raft:GatewayPort", "0"), new("Raft:LostAfter", "30s"),
            .. ports[..3].Select(static (port, place) => new KeyValuePair<string, string?>($"Raft:Members:{place}", $"127.0.0.1:{port}")),
        ]);
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<Stamps>("stamps");
        foreach (string group in Tallies)
        {
            builder.Services.AddRaftStateMachine(new StateMachineDefinition { Name = group, Summary = "Adds.", Create = () => new Tally(Faults(silo, group)) });
            builder.Services.AddServedGroup(new GroupSpecification { Name = group, StateMachine = group, Options = RaftGroupExtensions.PatientOptions });
        }

        builder.Logging.ClearProviders().AddProvider(this).SetMinimumLevel(LogLevel.Warning).AddFilter("Microsoft", LogLevel.None);
        return builder.Build();
    }
}

public sealed record Stamp : ICommand<int>;

public sealed class Stamps : IApply<Stamp, int>
{
    public int Count { get; set; }

    public DateTime Last { get; set; }

    public int Apply(Stamp command, long index)
    {
        Last = DateTime.UtcNow;
        return ++Count;
    }
}
