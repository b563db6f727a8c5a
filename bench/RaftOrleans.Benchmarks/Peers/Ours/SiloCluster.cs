using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using RaftOrleans.Grains;
using RaftOrleans.Storage;

namespace RaftOrleans.Benchmarks;

/// <summary>Silos and clients in this process, which talk by TCP on loopback.</summary>
internal sealed class SiloCluster(int silos) : IAsyncDisposable
{
    private readonly Stack<IHost> _hosts = [];

    /// <summary>The ports of the silos, then those of their gateways.</summary>
    private readonly int[] _ports = FreePorts(2 * silos);

    /// <param name="files">The place for the logs, or null for memory.</param>
    /// <returns>The groups, as a caller in one of the silos sees them.</returns>
    public async Task<IRaftGroups> StartAsync(ScratchDirectory? files)
    {
        foreach (int number in Enumerable.Range(0, silos))
        {
            await StartHostAsync(host => host.UseOrleans(silo => Configure(silo, number, files)));
        }

        // Nodes are placed on the silos that are known when a group is made.
        await Task.WhenAll(_hosts.Select(static host => host.Services.GetRequiredService<IClusterMembershipService>().Refresh().AsTask()));
        return _hosts.Peek().Services.GetRequiredService<IRaftGroups>();
    }

    /// <returns>The groups, as an Orleans client of all gateways sees them.</returns>
    public async Task<IRaftGroups> ConnectAsync()
    {
        await StartHostAsync(host => host.UseOrleansClient(client => client.UseLocalhostClustering(_ports[silos..]).AddRaftGrains()));
        return _hosts.Peek().Services.GetRequiredService<IRaftGroups>();
    }

    public async ValueTask DisposeAsync()
    {
        // A graceful stop would hand all nodes over to silos that are about to stop, too.
        using CancellationTokenSource late = new(TimeSpan.FromSeconds(1));
        while (_hosts.TryPop(out IHost? host))
        {
            await host.StopAsync(late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            host.Dispose();
        }
    }

    private static int[] FreePorts(int count)
    {
        List<TcpListener> listeners = [.. Enumerable.Range(0, count).Select(static _ => new TcpListener(IPAddress.Loopback, 0))];
        listeners.ForEach(static listener => listener.Start());
        int[] ports = [.. listeners.Select(static listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(static listener => listener.Dispose());
        return ports;
    }

    private Task StartHostAsync(Action<HostApplicationBuilder> configure)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        configure(builder);
        _hosts.Push(builder.Build());
        return _hosts.Peek().StartAsync();
    }

    private void Configure(ISiloBuilder silo, int number, ScratchDirectory? files)
    {
        silo.UseLocalhostClustering(_ports[number], _ports[silos + number], new IPEndPoint(IPAddress.Loopback, _ports[0]));
        silo.Configure<SiloOptions>(options => options.SiloName = $"silo-{number}");
        silo.AddRaftGrains();
        silo.Services.AddRaftStateMachine(GrainGroups.Machine).AddRaftStateMachine(CopiesTable.Machine);
        if (files is not null)
        {
            silo.AddRaftFiles(WriteAheadLog.Open(files.NewPath()));
        }
    }
}
