using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Orleans.Storage;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.StateFormats;

/// <summary>A state takes the name of its serializer into a cluster whose storage has another key.</summary>
[Tier(Tier.Gate)]
public sealed class MarkTransferTests : IDisposable
{
    private const string Section = "Orleans:GrainStorage:Default";

    private readonly TemporaryDirectory _directory = new();

    [Fact]
    public async Task A_backup_an_export_and_a_client_s_write_keep_it()
    {
        (string backup, string export) = (_directory.At("all.backup"), _directory.At("all.jsonl"));
        await using (FoundedCluster first = await StartAsync("json"))
        {
            IGrainStorageSerializer json = first[0].Services.GetRequiredKeyedService<IGrainStorageSerializer>("json");
            await PayAsync(first[0].Get<IGrainStorage>(), "silo");
            await PayAsync(await first[0].Get<IRaftTransfer>().OpenStorageAsync("Default", json), "client");
            Assert.Equal(100, await ReadAsync(first[0].Get<IGrainStorage>(), "client"));
            await first[0].Get<IRaftBackup>().SaveAsync(backup);
            await first[0].Get<IRaftTransfer>().ExportAsync(export);
        }

        await using FoundedCluster restored = await StartAsync("binary");

        // An export waits for the storage's groups. A restore refuses a group that is created while it runs.
        await restored[0].Get<IRaftTransfer>().ExportAsync(Stream.Null);
        await restored[0].Get<IRaftBackup>().RestoreAsync(backup);
        await using FoundedCluster imported = await StartAsync("binary");
        await imported[0].Get<IRaftTransfer>().ImportAsync(export);

        Assert.Equal(100, await ReadAsync(restored[0].Get<IGrainStorage>(), "silo"));
        Assert.Equal(100, await ReadAsync(imported[0].Get<IGrainStorage>(), "silo"));
        Assert.Contains(
            """key":"silo","json":{"Balance":100},"serializer":"key/SystemTextJsonGrainStorageSerializer/json"}""",
            await File.ReadAllTextAsync(export),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_with_older_silos_imports_only_what_they_can_read()
    {
        await using FoundedCluster cluster = await StartAsync("json", ClusterVersions.Marks);

        ImportFormatException refusal = await Assert.ThrowsAsync<ImportFormatException>(() => ImportAsync(cluster[0], "whole"));
        await ImportAsync(cluster[0], "chosen");

        Assert.Contains("raft upgrade finish", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(100, await ReadAsync(cluster[0].Get<IGrainStorage>(), "line"));
        Assert.Equal("serializer", (await Assert.ThrowsAsync<ImportFormatException>(() => ImportAsync(cluster[0], "json"))).Field);
    }

    [Fact]
    public async Task A_client_must_bring_the_serializer_that_the_silos_use()
    {
        await using FoundedCluster cluster = await StartAsync("json");
        IGrainStorageSerializer binary = cluster[0].Services.GetRequiredKeyedService<IGrainStorageSerializer>("binary");

        Exception refusal = await Assert.ThrowsAsync<LabException>(
            () => cluster[0].Get<IRaftTransfer>().OpenStorageAsync("Default", binary));

        Assert.Contains($"with {nameof(SystemTextJsonGrainStorageSerializer)}", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_that_cannot_read_a_stored_mark_holds_the_rollout_before_any_grain_asks()
    {
        await using FoundedCluster cluster = await StartAsync("json");
        await PayAsync(cluster[0].Get<IGrainStorage>(), "silo");
        Action<HostApplicationBuilder> first = cluster.Application!;

        // The first start finds the marks and records them, so the next ones start from that record.
        Assert.Null(await RestartAsync(first));
        string? obstacle = await RestartAsync(first + (static builder =>
            builder.Services.AddKeyedSingleton<IGrainStorageSerializer, OrleansGrainStorageSerializer>("json")));

        Assert.Contains("\"raft:key/SystemTextJsonGrainStorageSerializer/json\"", obstacle, StringComparison.Ordinal);
        Assert.Equal(
            obstacle, (await cluster[0].Get<HealthCheckService>().CheckHealthAsync()).Entries[RaftHealthChecks.Rollout].Description);
        Assert.Null(await RestartAsync(first));

        async Task<string?> RestartAsync(Action<HostApplicationBuilder> application)
        {
            await cluster.StopAsync(0);
            cluster.Application = application;
            await cluster.StartAsync(0);
            await cluster[0].Get<MarkWatch>().Done;
            return await cluster[0].Get<MarkWatch>().FindObstacleAsync(CancellationToken.None);
        }
    }

    public void Dispose() => _directory.Dispose();

    private static Task<RaftTransferSummary> ImportAsync(IHost silo, string serializer) => silo.Get<IRaftTransfer>().ImportAsync(
        new MemoryStream(Encoding.UTF8.GetBytes(
            $$$"""{"state":"account","type":"account","key":"line","serializer":"{{{serializer}}}","json":{"Balance":100}}""")));

    private static async Task<FoundedCluster> StartAsync(string key, int version = ClusterVersions.WholeStates)
    {
        FoundedCluster cluster = new(founders: 1, TestPorts.Take, ($"{Section}:ProviderType", "Raft"), ($"{Section}:SerializerKey", key));
        cluster.Application = builder => builder.Services
            .AddKeyedSingleton<IGrainStorageSerializer, SystemTextJsonGrainStorageSerializer>("json")
            .AddKeyedSingleton<IGrainStorageSerializer, OrleansGrainStorageSerializer>("binary")
            .PostConfigure<RaftGrainsOptions>(options => options.Versions = new VersionRange(ClusterVersions.Marks, version));
        await cluster.StartAsync(0);
        return cluster;
    }

    private static Task PayAsync(IGrainStorage storage, string key)
    {
        GuardedAccount account = new();
        account.Pay(100);
        return storage.WriteStateAsync("account", GrainId.Create("account", key), new GrainState<GuardedAccount>(account));
    }

    private static async Task<long> ReadAsync(IGrainStorage storage, string key)
    {
        GrainState<ComputingAccount> state = new();
        await storage.ReadStateAsync("account", GrainId.Create("account", key), state);
        return state.State!.Balance;
    }
}
