using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;

namespace RaftOrleans.Testing;

/// <summary>Silos as an application runs them: through <c>AddRaftSilo</c>, with files and sockets. Only names, ports and directories differ from the defaults.</summary>
/// <remarks>Orleans' TestingHost cannot run them, because it replaces clustering, grain directory and transport. Silos are numbered from 0.</remarks>
/// <param name="founders">How many of the first silos found the cluster. With 0, a silo runs alone.</param>
/// <param name="takePorts">Reserves a number of ports, which stay reserved while their silo is down.</param>
/// <param name="settings">The configuration of all silos.</param>
internal class FoundedCluster(int founders, Func<int, int[]> takePorts, params (string Key, string Value)[] settings) : IAsyncDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("raft-cluster-");
    private readonly ConcurrentDictionary<int, int[]> _ports = new();
    private readonly ConcurrentDictionary<int, SiloProcess> _processes = new();
    private readonly Lock _lock = new();
    private bool _isDisposed;

    public SiloNetwork Network { get; } = new();

    public SiloLog Log { get; protected init; } = new();

    public SiloMembership Membership => field ??= new(this);

    public int Founders => founders;

    /// <summary>The silos that have been started at some time.</summary>
    public IEnumerable<int> Silos => _processes.Keys.Order();

    public IEnumerable<int> Running => Silos.Where(silo => _processes[silo].IsRunning);

    /// <summary>The startup code that follows <c>AddRaftSilo</c> in the silos that start from now on.</summary>
    public Action<HostApplicationBuilder>? Application { get; set; }

    /// <summary>The name or address of each founder.</summary>
    public Func<int, string> HostOf { get; init; } = static _ => "127.0.0.1";

    public string Members => string.Join(',', Enumerable.Range(0, founders).Select(SelfOf));

    /// <summary>The first silo that runs.</summary>
    public IHost Any => this[Running.FirstOrDefault()];

    public IHost this[int silo] => ProcessOf(silo) is { IsRunning: true } process
        ? process.Host
        : throw new InvalidOperationException($"{Describe(silo)}, so it has no services");

    public static string NameOf(int silo) => $"silo-{silo}";

    public string PathOf(string name) => Path.Combine(_directory.FullName, name);

    public string DataOf(int silo) => PathOf(NameOf(silo));

    public string SelfOf(int silo) => silo < founders ? $"{HostOf(silo)}:{PortsOf(silo)[0]}" : FoundingMembers.NoFounder;

    public int PortOf(int silo) => PortsOf(silo)[1];

    public int GatewayOf(int silo) => PortsOf(silo)[2];

    /// <summary>Starts a silo without a time limit.</summary>
    public Task LaunchAsync(int silo, params (string Key, string Value)[] own)
    {
        SiloProcess process = new();
        return LaunchAsync(silo, process, () => Build(silo, process, own));
    }

    /// <summary>The latest run of a silo; null before its first start.</summary>
    public SiloProcess? ProcessOf(int silo) => _processes.GetValueOrDefault(silo);

    /// <summary>Kills silos, also one that is just being built.</summary>
    public void Kill(IEnumerable<int> silos)
    {
        lock (_lock)
        {
            silos.ToList().ForEach(silo => ProcessOf(silo)?.Kill());
        }
    }

    /// <summary>Stops a silo in order, if it runs. Its files stay.</summary>
    public async Task StopAsync(int silo)
    {
        if (ProcessOf(silo) is { Ended.IsCompleted: false } process)
        {
            process.Stop();
            await process.Ended;
        }
    }

    public Task StopAsync() => Task.WhenAll(Running.Select(StopAsync));

    public string Describe(int silo) => $"{NameOf(silo)} {ProcessOf(silo)?.State ?? "has not started"}";

    public virtual string Describe() => GroupReport.Section("Silos", Silos.Select(Describe))
        + GroupReport.Section("Cuts", Network.Cuts.Select(static cut => $"{NameOf(cut.From)} to {NameOf(cut.To)}"))
        + Log;

    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        // A test that fails may leave silos that still wait for each other.
        List<SiloProcess> others = [.. _processes.Values.Where(static process => !process.IsRunning)];
        others.ForEach(static process => process.Kill());
        await Task.WhenAll(others.Select(static process => process.Ended)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await StopAsync();
        _directory.Delete(recursive: true);
    }

    protected virtual void Configure(HostApplicationBuilder builder, int silo) => builder.AddRaftSilo();

    protected virtual void OnBuilt(IHost host, SiloProcess process)
    {
    }

    /// <summary>The ports of a silo's seat, of the silo itself, and of its gateway.</summary>
    protected int[] PortsOf(int silo) => _ports.GetOrAdd(silo, _ => takePorts(3));

    /// <remarks>A start that has timed out may still be building its silo when the cluster is disposed.</remarks>
    public Task LaunchAsync(int silo, SiloProcess process, Func<IHost> build)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            IHost host = build();
            Network.Listen(new NetworkEnd(silo, process), PortsOf(silo));
            return (_processes[silo] = process).StartAsync(host);
        }
    }

    private IHost Build(int silo, SiloProcess process, (string Key, string Value)[] own)
    {
        (string, string)[] founding = founders == 0 ? [] : [("Raft:Members", Members), ("Raft:Self", SelfOf(silo))];
        (string Key, string Value)[] all =
        [
            ("Raft:Name", NameOf(silo)), ("Raft:Data", DataOf(silo)), ("Raft:Port", $"{PortOf(silo)}"), ("Raft:GatewayPort", $"{GatewayOf(silo)}"),
            .. founding, .. settings, .. own,
        ];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        Array.ForEach(all, setting => builder.Configuration[setting.Key] = setting.Value);
        NetworkEnd self = new(silo, process);
        builder.Services.AddSingleton<MachineNetwork>(new CutSockets(Network, self));
        Configure(builder, silo);
        Application?.Invoke(builder);

        // The cuts are closest to the socket, below the application's TLS.
        builder.Services.SetDefaults<SiloConnectionOptions>(
            connections => connections.ConfigureSiloOutboundConnection(new CutMiddleware(Network, self).AddTo));
        DirectoryCaches.Limit(builder.Services);
        Log.AddTo(builder.Services, NameOf(silo));
        process.AddTo(builder.Services);
        IHost host = builder.Build();
        OnBuilt(host, process);
        return host;
    }
}
