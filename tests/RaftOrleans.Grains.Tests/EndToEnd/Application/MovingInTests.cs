using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Application;

/// <summary>The code of docs/guide/09-move-grains-in.md, on the older <see cref="IHostBuilder"/>.</summary>
[Tier(Tier.Gate)]
public sealed class MovingInTests
{
    [Fact]
    public async Task A_moved_application_keeps_states_and_reminders_and_both_kinds_of_clients_find_it()
    {
        await using FoundedCluster cluster = new(founders: 1, TestPorts.Take);
        string[] members = cluster.Members.Split(',');
        await cluster.StartAsync(0, Silo(cluster));
        await CallAsync(client => client.UseRaftClustering(raft => raft.Members = members), static async notebook =>
        {
            await notebook.WriteAsync("kept");
            await notebook.RemindAsync(TimeSpan.FromDays(1));
        });

        await cluster.StopAsync();
        await cluster.StartAsync(0, Silo(cluster));

        await CallAsync(
            client => client.UseStaticClustering(new IPEndPoint(IPAddress.Loopback, cluster.GatewayOf(0))).AddRaftGrains(),
            static async notebook => Assert.Equal(["kept"], await notebook.ReadAsync()));
        Assert.Single((await cluster.Any.Get<IReminderTable>().ReadRows(0, 0)).Reminders);
    }

    private static IHost Silo(FoundedCluster cluster)
    {
        IHostBuilder builder = NewBuilder().ConfigureAppConfiguration(settings => settings.AddCommandLine(
            [$"Raft:Members={cluster.Members}", $"Raft:Data={cluster.DataOf(0)}", $"Raft:Port={cluster.PortOf(0)}", $"Raft:GatewayPort={cluster.GatewayOf(0)}"]));
        builder.UseOrleans(silo => silo
            .Configure<ClusterOptions>(ids => (ids.ClusterId, ids.ServiceId) = ("shop", "shop"))
            .AddRaftGrainStorageAsDefault()
            .UseRaftReminders());
        return builder.Build();
    }

    private static async Task CallAsync(Action<IClientBuilder> findSilos, Func<INotebook, Task> call)
    {
        using IHost host = NewBuilder()
            .UseOrleansClient(client => findSilos(client.Configure<ClusterOptions>(static ids => (ids.ClusterId, ids.ServiceId) = ("shop", "shop")))).Build();
        await host.StartAsync();
        await call(host.Get<IClusterClient>().GetGrain<INotebook>("moved"));
        await host.StopAsync();
    }

    /// <summary>Only in development does Orleans check the serializers of all loaded grains.</summary>
    private static IHostBuilder NewBuilder() => Host.CreateDefaultBuilder().UseEnvironment(Environments.Development).ConfigureLogging(static log => log.ClearProviders());
}
