using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using RaftOrleans.Grains.Tests.Typed;

namespace RaftOrleans.Grains.Tests.Storage;

[Tier(Tier.Gate)]
public sealed class ServiceIdentityTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Another_service_is_refused_until_it_names_the_former_one()
    {
        await RunAsync(Silo("one", "default"), SellAsync);
        string[] before = ContentOf("one");
        HostApplicationBuilder inCode = Silo("one", "default", ("Orleans:FormerServiceId", "other"));
        inCode.Services.Configure<ClusterOptions>(static cluster => cluster.ServiceId = "6b7f0c1de2a94c3f8d5e6a7b8");

        Assert.Matches(@"'6b7f\w+' .*Aspire.* the data in .*one belongs to the service 'default' \(Orleans' default\).*FormerServiceId=default", await RefusalOfAsync(inCode));
        Assert.Equal(before, ContentOf("one"));

        await RunAsync(Silo("one", "shop", ("Orleans:FormerServiceId", "default")), RequireSoldAsync);
        Assert.Contains("the service 'shop'", await RefusalOfAsync(Silo("one", "default")), StringComparison.Ordinal);
        await RunAsync(Silo("one", "shop"), RequireSoldAsync);
    }

    [Fact]
    public async Task Older_data_takes_the_ID_of_the_first_start_that_succeeds()
    {
        await RunAsync(Silo("one", "forgotten"), static async silo =>
        {
            await SellAsync(silo);
            LogDocuments files = new(silo.Get<WriteAheadLog>());
            foreach (string name in (string[])[IdentityCheck.OwnName, IdentityCheck.SharedName])
            {
                await files.RemoveAsync(name, (await files.ReadAsync(name)).Version);
            }
        });
        HostApplicationBuilder failing = Silo("one", "mistyped");
        failing.UseOrleans(static silo => silo.AddStartupTask(static (_, _) => throw new OrleansConfigurationException("failed"), ServiceLifecycleStage.RuntimeInitialize));
        Assert.Equal("failed", await RefusalOfAsync(failing));

        await RunAsync(Silo("one", "shop"), RequireSoldAsync);

        Assert.Contains("the service 'shop'", await RefusalOfAsync(Silo("one", "forgotten")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_can_be_restored_under_another_ID()
    {
        await RunAsync(Silo("one", "shop"), async silo =>
        {
            await SellAsync(silo);
            await silo.Get<IRaftBackup>().SaveAsync(_directory.At("backup"));
        });

        await RunAsync(Silo("two", "staging", ("Raft:Backup:Restore", _directory.At("backup"))), RequireSoldAsync);
    }

    [Fact]
    public Task A_new_founder_of_another_service_stores_nothing_and_joins_once_it_is_corrected()
    {
        string[] seats = [.. TestPorts.Take(2).Select(static port => $"127.0.0.1:{port}")];
        return RefuseAndJoinAsync([("Raft:Members", seats[0])], [("Raft:Members", string.Join(',', seats)), ("Raft:Self", seats[1])]);
    }

    [Fact]
    public async Task A_new_founder_of_another_service_that_starts_before_its_cluster_claims_no_seat()
    {
        int[] ports = TestPorts.Take(2);
        string[] seats = [.. ports.Select(static port => $"127.0.0.1:{port}")];
        await RunAsync(Silo("one", "shop", ("Raft:Members", seats[0])), SellAsync);

        // It listens once its first check has found no cluster.
        Task<string> refusal = RefusalOfAsync(Silo("two", "staging", ("Raft:Members", string.Join(',', seats)), ("Raft:Self", seats[1])));
        await Repeated.UntilAsync(
            () => PortProbe.RunAsync(new(IPAddress.Loopback, ports[1]), MachineNetwork.Real, TimeProvider.System, default),
            static port => port == PortState.Open);

        await RunAsync(Silo("one", "shop", ("Raft:Members", seats[0])), async silo =>
        {
            Assert.Contains("belongs to the service 'shop'", await refusal, StringComparison.Ordinal);
            Assert.Empty(ContentOf("two"));
            await RequireSoldAsync(silo);
        });
    }

    [Fact]
    public Task A_shared_directory_refuses_another_service_in_the_same_way() =>
        RefuseAndJoinAsync([("Raft:Cluster", _directory.At("shared"))], [("Raft:Cluster", _directory.At("shared"))]);

    private static async Task SellAsync(IHost silo) => await silo.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"));

    private static async Task RequireSoldAsync(IHost silo) => Assert.Equal(["A1"], (await silo.Get<IRaftGroup<Hall>>().AskAsync(new WhatIsSold())).Keys);

    private static async Task RunAsync(HostApplicationBuilder builder, Func<IHost, Task> work)
    {
        using IHost host = builder.Build();
        await host.StartAsync();
        await work(host);
        await host.StopAsync();
    }

    private static async Task<string> RefusalOfAsync(HostApplicationBuilder builder) =>
        (await Assert.ThrowsAsync<OrleansConfigurationException>(() => RunAsync(builder, static _ => Task.CompletedTask))).Message;

    private Task RefuseAndJoinAsync((string, string)[] first, (string, string)[] second) => RunAsync(Silo("one", "shop", first), async silo =>
    {
        await SellAsync(silo);

        Assert.Contains("'staging', but the data of its cluster belongs to the service 'shop'", await RefusalOfAsync(Silo("two", "staging", second)), StringComparison.Ordinal);
        Assert.Empty(ContentOf("two"));

        using IHost corrected = Silo("two", "shop", second).Build();
        await corrected.StartAsync();
        await RequireSoldAsync(corrected);
        await Task.WhenAll(corrected.StopAsync(), silo.StopAsync());
    });

    private string[] ContentOf(string silo)
    {
        LogInspection log = LogInspection.Of(_directory.At(silo));
        return [.. log.Documents.Select(static one => $"{one.Key} {Convert.ToHexString(one.Value.Span)}"), .. log.Nodes.Select(static node => $"{node.Name} {node.State!.HardState}")];
    }

    private HostApplicationBuilder Silo(string name, string service, params (string, string)[] settings)
    {
        HostApplicationBuilder builder = TestApplication.Lone([("Raft:Name", name), ("Raft:Data", _directory.At(name)), ("Raft:Silos", "1"), ("Orleans:ServiceId", service), .. settings]);
        builder.AddRaftSilo();
        builder.Services.AddRaftGroup<Hall>("opera", nodes: 1);
        return builder;
    }
}
