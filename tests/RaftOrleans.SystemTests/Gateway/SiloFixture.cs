using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using RaftOrleans.Consensus;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

/// <summary>A silo in this process with a real gateway on a loopback port.</summary>
public sealed class SiloFixture : IAsyncLifetime
{
    /// <summary>A cluster and a service of its own, not those of a host that may run on the same machine.</summary>
    public const string ClusterId = "console-tests";
    public const string ServiceId = "ConsoleTests";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private IHost? _host;
    private int _groups;

    /// <summary>The gateway's address.</summary>
    public string Gateway { get; private set; } = "";

    internal Action<ISiloBuilder>? Configure { get; init; }

    /// <summary>The lab inside the silo.</summary>
    public OrleansLab Lab => _host!.Services.GetRequiredService<OrleansLab>();

    public string Address => _host!.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress.ToParsableString();

    public async Task InitializeAsync()
    {
        int[] ports = TestPorts.Take(2);
        (_host, Gateway) = (Build(ports[0], ports[1]), $"127.0.0.1:{ports[1]}");
        await _host.StartAsync().WaitAsync(Deadline);
    }

    public async Task DisposeAsync()
    {
        await _host!.StopAsync();
        _host.Dispose();
    }

    /// <summary>A new group of three nodes that has a leader.</summary>
    public async Task<string> NewGroupAsync()
    {
        RaftOptions options = new() { ElectionTimeoutMin = TimeSpan.FromSeconds(1), ElectionTimeoutMax = TimeSpan.FromSeconds(2) };
        string name = $"g{Interlocked.Increment(ref _groups)}";
        await Lab.CreateGroupAsync(new GroupSpecification { Name = name, Nodes = 3, Options = options });
        await Lab.Group(name).CampaignAsync(NodeId.Of(1));
        await UntilAsync($"group {name} has a leader", async () => !(await Lab.Group(name).GetStatusAsync()).Leader.IsNone);

        // From the next heartbeat on, a stall of the machine deposes no leader that a test has asked for.
        await Lab.Group(name).ChangeOptionsAsync(options with { ElectionTimeoutMin = TimeSpan.FromSeconds(4), ElectionTimeoutMax = TimeSpan.FromSeconds(6) });
        await UntilAsync($"all nodes of group {name} follow it", async () => await Lab.Group(name).GetStatusAsync() is { Leader.IsNone: false } status
            && status.Nodes.All(node => node.Leader == status.Leader && (node.ElectionAt is not { } at || at > status.Time + options.ElectionTimeoutMax)));
        return name;
    }

    /// <summary>Runs a command through the gateway, in the group if the command takes one.</summary>
    internal Task<Raft> RaftAsync(string group, params string[] arguments) => Raft.RunAsync(
        new RunOptions(null),
        [
            .. arguments, "--gateway", Gateway, "--cluster-id", ClusterId, "--service-id", ServiceId,
            .. arguments[0] is "groups" or "cluster" or "silos" or "states" ? [] : (string[])["--group", group],
            .. arguments.Contains("--timeout") ? [] : (string[])["--timeout", "1m"],
        ]);

    /// <summary>Waits for a condition, and fails with its description.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Assert.True(await Lab.WaitUntilAsync(condition, Deadline), $"not within {Deadline.TotalSeconds} s: {what}");

    private IHost Build(int siloPort, int gatewayPort)
    {
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Logging.ClearProviders();
        builder.Configuration["Raft:AllowInMemory"] = "true";
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(siloPort, gatewayPort, serviceId: ServiceId, clusterId: ClusterId);
            silo.Configure<EndpointOptions>(endpoints => endpoints.AdvertisedIPAddress = IPAddress.Loopback);
            silo.AddRaftGrains();
            Configure?.Invoke(silo);
        });
        return builder.Build();
    }
}
