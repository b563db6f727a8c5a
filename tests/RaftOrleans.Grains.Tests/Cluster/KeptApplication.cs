using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Cluster;

/// <summary>The silos of an application with files, typed groups and a grain storage. The first three found the cluster.</summary>
internal sealed class KeptApplication(params (string Key, string Value)[] settings) : IAsyncDisposable
{
    private const int MaxSilos = 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    private readonly TemporaryDirectory _directory = new();
    private readonly int[] _ports = TestPorts.Take(2 * MaxSilos);
    private readonly IHost?[] _silos = new IHost?[MaxSilos];
    private readonly ConcurrentDictionary<string, long> _acknowledged = new(StringComparer.Ordinal);

    public static IReadOnlyList<string> Groups { get; } = [.. Enumerable.Range(1, LongTests.Count(3, 3, 200)).Select(static number => $"sum-{number}")];

    /// <summary>The zone of each silo, as a letter; empty for none.</summary>
    public string Zones { get; init; } = "";

    /// <summary>The program with which the next silo starts.</summary>
    public VersionRange Versions { get; set; } = VersionRange.Current;

    public IHost Any => _silos.First(static silo => silo is not null)!;

    public IRaftCluster Cluster => Any.Get<IRaftCluster>();

    public IHost this[int silo] => _silos[silo]!;

    public static string NameOf(int silo) => $"silo-{silo}";

    public string DataOf(int silo) => _directory.At(NameOf(silo));

    public Task StartAsync(params int[] silos) => Task.WhenAll(silos.Select(silo => StartAsync(silo, [])));

    public async Task StartAsync(int silo, (string Key, string Value)[] own)
    {
        // Orleans would end the process of the tests if a busy machine got a silo declared dead.
        HostApplicationBuilder builder = TestApplication.Builder(
        [
            ("Raft:Name", NameOf(silo)), ("Raft:Data", DataOf(silo)), ("Raft:Self", silo < 3 ? $"127.0.0.1:{_ports[silo]}" : "none"), ("Raft:LostAfter", "30s"),
            ("Raft:Port", $"{_ports[MaxSilos + silo]}"), ("Raft:GatewayPort", "0"), ("Raft:Members", string.Join(',', _ports[..3].Select(static port => $"127.0.0.1:{port}"))),
            ("Orleans:GrainStorage:Default:ProviderType", "Raft"), ("Orleans:GrainStorage:Default:Groups", "2"), .. settings, .. own,
            .. Zones.Skip(silo).Take(1).Select(static zone => ("Raft:Zone", $"{zone}")),
        ]);
        builder.AddRaftSilo();
        builder.Services.PostConfigure<RaftGrainsOptions>(static options => options.Keeper = options.Keeper with { BalanceAfter = TimeSpan.FromSeconds(1) });
        VersionRange versions = Versions;
        builder.Services.PostConfigure<RaftGrainsOptions>(options => options.Versions = versions);
        foreach (string group in Groups)
        {
            builder.Services.AddRaftGroup<Sum>(group);
        }

        IHost host = builder.Build();
        try
        {
            await host.StartAsync();
            _silos[silo] = host;
        }
        catch (OrleansConfigurationException)
        {
            await ((IAsyncDisposable)host).DisposeAsync();
            throw;
        }
    }

    public async Task StopAsync(int silo)
    {
        using IHost? host = Interlocked.Exchange(ref _silos[silo], null);
        await (host?.StopAsync() ?? Task.CompletedTask);
    }

    /// <summary>Writes once to each group and to the storage, and checks that all earlier writes are there.</summary>
    public Task WriteAsync(IHost silo) => Parallel.ForEachAsync(Groups, async (group, stop) =>
    {
        long expected = _acknowledged.GetValueOrDefault(group) + 1;
        Assert.Equal(expected, await silo.Services.GetRequiredKeyedService<IRaftGroup<Sum>>(group).SendAsync(new Increment(), stop));
        IGrainStorage storage = silo.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainState<List<long>> state = new([]);
        await storage.ReadStateAsync("sum", GrainId.Create("sum", group), state);
        Assert.Equal(expected - 1, state.State!.LastOrDefault());
        state.State = [expected];
        await storage.WriteStateAsync("sum", GrainId.Create("sum", group), state);
        _acknowledged[group] = expected;
    });

    /// <summary>Writes without a pause while something happens.</summary>
    public async Task UnderLoadAsync(int silo, Func<Task> change)
    {
        IHost writer = this[silo];
        Task changing = Task.Run(change);
        do
        {
            await WriteAsync(writer);
            await Task.WhenAny(changing, Task.Delay(20));
        }
        while (!changing.IsCompleted);
        await changing;
    }

    public Task<ClusterReport> UntilAsync(Func<ClusterReport, bool> condition, string what) => UntilAsync(report => Task.FromResult(condition(report)), what);

    public async Task<ClusterReport> UntilAsync(Func<ClusterReport, Task<bool>> condition, string what)
    {
        using CancellationTokenSource late = new(Timeout);
        while (true)
        {
            ClusterReport report = await Cluster.GetReportAsync();
            if (await condition(report))
            {
                return report;
            }

            Assert.False(late.IsCancellationRequested, $"waited until {what}: {report.Summary}; {string.Join("; ", report.Silos)}; {string.Join("; ", report.Repairs)}");
            await Task.Delay(100);
        }
    }

    public Task<ClusterReport> UntilHealthyAsync() => UntilAsync(static report => report is { Health: ClusterHealth.Healthy, Repairs.Count: 0 }, "the cluster is healthy");

    /// <summary>Waits until a survey shows something that the report leaves out.</summary>
    public Task UntilSeenAsync(Func<ClusterView, bool> condition, string what) => UntilAsync(_ => condition(Any.Get<ClusterWatch>().Latest!), what);

    /// <summary>Whether the files of a running silo hold a disk of a typed group.</summary>
    public async Task<bool> HasDisksAsync(int silo) => (await Task.WhenAll(
        from name in Groups
        from number in Enumerable.Range(1, MaxSilos)
        select new FileNodeStorage(this[silo].Get<WriteAheadLog>(), $"{name}/n{number}").PeekAsync())).Any(static disk => disk != default);

    /// <summary>Repeats a command while the cluster does not answer, as the console does.</summary>
    public async Task CommandAsync(Func<IRaftCluster, Task> command)
    {
        using CancellationTokenSource late = new(Timeout);
        while (true)
        {
            try
            {
                await command(Cluster);
                return;
            }
            catch (LabException failure) when (failure.Reason is LabFailure.TimedOut or LabFailure.Unavailable && !late.IsCancellationRequested)
            {
                await Task.Delay(100);
            }
        }
    }

    public async Task<HealthStatus> CheckAsync(string check) => (await Any.Get<HealthCheckService>().CheckHealthAsync(registration => registration.Tags.Contains(check))).Entries[check].Status;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, MaxSilos).Select(StopAsync));
        _directory.Dispose();
    }

    public sealed record Increment : ICommand<long>;

    public sealed class Sum : IApply<Increment, long>
    {
        public long Value { get; private set; }

        public long Apply(Increment command, long index) => ++Value;
    }
}
