using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>One silo and a client. A test that counts states has storages of its own.</summary>
public sealed class TransferCluster : IAsyncLifetime
{
    private static readonly (string Name, int Groups)[] Storages =
    [
        ("Default", 1), ("three", 3), ("three-2", 2), ("upgraded", 1), ("fresh", 2), ("used", 1), ("paged", 1), ("broken", 2), ("binary", 1), ("small", 1),
    ];

    private RaftTestCluster _cluster = null!;

    public IServiceProvider Silo => _cluster.Host.Silos[0].ServiceProvider;

    public IServiceProvider Client => _cluster.Client.ServiceProvider;

    public IGrainFactory Grains => _cluster.Client;

    public IRaftTransfer Transfer => Client.GetRequiredService<IRaftTransfer>();

    public async Task InitializeAsync()
    {
        _cluster = await RaftTestCluster.DeployAsync(1, static silo =>
        {
            silo.AddMemoryGrainStorage("old").UseRaftReminders(static reminders => reminders.Nodes = 1);
            silo.Services.AddKeyedSingleton<IGrainStorageSerializer, OrleansGrainStorageSerializer>("binary");
            foreach ((string name, int groups) in Storages)
            {
                silo.AddRaftGrainStorage(name, storage =>
                {
                    (storage.Groups, storage.Nodes) = (groups, 1);
                    if (name == "small")
                    {
                        (storage.QuotaBytes, storage.Raft) = (100_000, storage.Raft with { MaxCommandBytes = 64 << 10 });
                    }
                });
            }
        });

        // In a silo, a transfer waits until the groups exist.
        await Silo.GetRequiredService<IRaftTransfer>().ExportAsync(Stream.Null);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    public IGrainStorage Storage(string name) => Silo.GetRequiredKeyedService<IGrainStorage>(name);

    public async Task<GrainState<string>> ReadAsync(string storage, GrainId grain, string state = "s")
    {
        GrainState<Providers.Notes> read = new();
        await Storage(storage).ReadStateAsync(state, grain, read);
        return new GrainState<string> { State = read.RecordExists ? string.Concat(read.State!.Lines) : null, ETag = read.ETag };
    }

    /// <summary>Writes a state as a grain does, or clears it.</summary>
    public async Task WriteAsync(string storage, GrainId grain, string? line, string state = "s")
    {
        GrainState<Providers.Notes> stored = new();
        await Storage(storage).ReadStateAsync(state, grain, stored);
        stored.State = new Providers.Notes { Lines = [line!] };
        await (line is null ? Storage(storage).ClearStateAsync(state, grain, stored) : Storage(storage).WriteStateAsync(state, grain, stored));
    }

    /// <summary>Exports some storages, or the reminders.</summary>
    public async Task<string> ExportAsync(params string[] storages)
    {
        using MemoryStream output = new();
        await Transfer.ExportAsync(output, new RaftExportOptions { Storages = storages, Reminders = storages.Length == 0 });
        return Encoding.UTF8.GetString(output.ToArray());
    }

    public Task<RaftTransferSummary> ImportAsync(string file, RaftImportOptions? options = null, CancellationToken cancellationToken = default) =>
        Transfer.ImportAsync(new MemoryStream(Encoding.UTF8.GetBytes(file)), options, cancellationToken);

    public static string Line(string key, string line, string storage = "Default") =>
        $$$"""{"storage":"{{{storage}}}","state":"s","type":"t","key":"{{{key}}}","json":{"Lines":["{{{line}}}"]}}""" + "\n";

    public static GrainId Id(string key) => GrainId.Create("t", key);

    public static (long Written, long Unchanged, long Kept) Counts(RaftTransferSummary summary) => (summary.Written, summary.Unchanged, summary.Kept);
}

[CollectionDefinition(nameof(TransferCluster))]
public sealed class TransferClusterDefinition : ICollectionFixture<TransferCluster>;
