using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;
using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Grains.Tests.Cluster;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>Silos whose grain storage is in RocksDB. Each group gets more bytes than it keeps in its log.</summary>
[Tier(Tier.Gate)]
public sealed class EngineTests
{
    private const int States = 100, StateBytes = 50_000;

    private static readonly (string, string) OnDisk = ("Raft:Engine", "rocksdb"), InMemory = ("Raft:Engine", "Memory"), LeastMemory = ("Raft:EngineMemory", "33554432");

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_silo_changes_its_engine_in_both_directions_under_load()
    {
        await using KeptApplication application = new(LeastMemory);
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await FillAsync(application[0]);
        await SnapshotAsync(application[0]);

        foreach ((string, string) engine in ((string, string)[])[OnDisk, InMemory])
        {
            await application.UnderLoadAsync(0, async () =>
            {
                await application.StopAsync(1);
                await application.StartAsync(1, [engine]);
                await application.UntilHealthyAsync();
            });
            await application.UntilAsync(() => SnapshotBytes(application.DataOf(1)) > States * StateBytes == (engine == InMemory), "the old form is deleted");
        }

        await CheckAsync(application[1]);
        await application.Time.SkipUntilAsync(TimeSpan.FromSeconds(3), () => Task.FromResult(StoresIn(application.DataOf(1)).Length == 0), "the stores are deleted");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_node_whose_store_loses_a_file_is_refilled_under_load_and_its_silo_alone_has_all_states()
    {
        await using KeptApplication application = new(OnDisk, LeastMemory);
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await FillAsync(application[0]);
        await SnapshotAsync(application[0]);
        await application.UntilAsync(() => StoresIn(application.DataOf(2)).Count(static store => Directory.GetFiles(store, "*.sst").Length > 0) == 2, "both stores have files");

        string[] damaged = StoresIn(application.DataOf(2));
        await application.UnderLoadAsync(0, async () =>
        {
            Array.ForEach([.. damaged.SelectMany(static store => Directory.GetFiles(store, "*.sst"))], File.Delete);
            await application.UntilAsync(
                () => application.Logged.Count(static line => line.Contains("has got its state", StringComparison.Ordinal)) >= 2, "both are refilled");
            await application.UntilAsync(() => StoresIn(application.DataOf(2)).Except(damaged).Count() >= 2, "the nodes have new stores");
            await application.UntilHealthyAsync();
        });
        await application.StopAsync();

        string backup = application.PathOf("recovered.backup");
        await (await RaftRecovery.PlanAsync([application.DataOf(2)])).SaveAsync(backup);
        await using KeptApplication other = new(OnDisk, ("Orleans:GrainStorage:Default:Groups", "3"), ("Raft:Backup:Restore", backup));
        await other.StartAsync(0, 1, 2);
        await other.UntilGroupsExistAsync();
        await CheckAsync(other[1]);
        Assert.InRange(SnapshotBytes(other.DataOf(0)), 0, StateBytes);
    }

    [Theory]
    [InlineData("RocksDb", "*.sst")]
    [InlineData("Memory", "*.snapshot")]
    public async Task A_node_with_a_damaged_state_keeps_its_vote_so_that_another_silo_may_lose_its_disk(string engine, string pattern)
    {
        await using KeptApplication application = new(("Raft:Engine", engine), LeastMemory);
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await FillAsync(application[0]);
        await SnapshotAsync(application[0]);
        FileInfo[] Large() => Array.FindAll(
            new DirectoryInfo(application.DataOf(1)).GetFiles(pattern, SearchOption.AllDirectories),
            static file => file.Exists && file.Length > StateBytes);
        await application.UntilAsync(() => AreAllSavedAsync(application[1]), "the states are saved");
        await application.StopAsync();

        using EventNames events = new();
        application.Application = builder => builder.Logging.AddProvider(events).AddFilter<EventNames>("RaftOrleans", LogLevel.Information);
        Array.ForEach(Large(), static file => file.Delete());
        Directory.Delete(application.DataOf(2), recursive: true);
        await application.StartAsync(0, 1, 2);

        Assert.All((await application.UntilHealthyAsync()).Silos, silo => Assert.Equal(engine, silo.Engine));
        await CheckAsync(application[1]);
        await application.UntilAsync(() => events.Names.Contains("ReplacedDiskLost"), "the repair has its own log event");
        Assert.Contains(application.Logged, static line => line.Contains("has got its state", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_older_log_beside_newer_stores_is_refused_and_a_recovery_saves_them()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, OnDisk, LeastMemory).StartAsync();
        string data = cluster.DataOf(0);
        await cluster.StopAsync();
        Dictionary<string, byte[]> older = Directory.GetFiles(data, "*log*").ToDictionary(static path => path, File.ReadAllBytes);
        await cluster.StartAsync();
        await FillAsync(cluster.Any);
        await SnapshotAsync(cluster.Any);
        await cluster.UntilAsync(() => AreAllSavedAsync(cluster.Any), "the states are saved");
        await cluster.StopAsync();
        Array.ForEach(Directory.GetFiles(data, "*.log"), File.Delete);
        older.ToList().ForEach(static file => File.WriteAllBytes(file.Key, file.Value));

        StorageDamagedException refusal = Assert.Throws<StorageDamagedException>(() => WriteAheadLog.Open(data));
        Assert.Contains("is an older copy", refusal.Message, StringComparison.Ordinal);
        WriteAheadLog.Open(data, options: null, replacesDamaged: true).Dispose();
        RaftRecovery recovery = await RaftRecovery.PlanAsync([data, .. DamagedLog.AllIn(data)]);
        Assert.NotEmpty(recovery.Losses);
        await recovery.ApplyAsync();
        await cluster.StartAsync();
        await CheckAsync(cluster.Any);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("Memory")]
    [InlineData("RocksDb")]
    public async Task An_idle_silo_frees_the_log_of_cleared_states(string engine)
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, ("Raft:Engine", engine)).StartAsync();
        IGrainStorage storage = cluster.Any.Services.GetRequiredKeyedService<IGrainStorage>("Default");
        GrainState<string>[] states = [.. Enumerable.Range(0, 40).Select(static _ => new GrainState<string>(new string('x', 1 << 20)))];
        await Task.WhenAll(states.Select((state, key) => storage.WriteStateAsync("large", GrainId.Create("large", $"{key}"), state)));

        await Task.WhenAll(states.Select((state, key) => storage.ClearStateAsync(
            "large", GrainId.Create("large", $"{key}"), new GrainState<List<long>>([], state.ETag!))));

        await cluster.UntilAsync(
            () => Directory.GetFiles(cluster.DataOf(0), "*.log").Length <= 4 && SnapshotBytes(cluster.DataOf(0)) < 30 << 20,
            "the room is back");
    }

    [Fact]
    public async Task A_restart_does_not_postpone_the_verification_that_is_due()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, OnDisk, LeastMemory).StartAsync();
        await FillAsync(cluster.Any);
        await SnapshotAsync(cluster.Any);
        await cluster.StopAsync();
        new VerificationMark(DateTimeOffset.UnixEpoch, StorePlace.Start).TryWrite(cluster.DataOf(0));

        await cluster.StartAsync();

        await cluster.UntilAsync(() => VerificationMark.Read(cluster.DataOf(0))?.Ended > DateTimeOffset.UnixEpoch, "a pass has ended");
    }

    [Fact]
    public async Task A_state_over_the_limit_is_logged_with_its_grain()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        IGrainStorage storage = cluster.Any.Services.GetRequiredKeyedService<IGrainStorage>("Default");

        await Assert.ThrowsAsync<InvalidOperationException>(
            () => storage.WriteStateAsync("events", GrainId.Create("account", "7"), new GrainState<string>(new string('x', 17 << 20))));

        Assert.Matches("(?m)^Error: .*account/7", string.Join('\n', cluster.Logged));
    }

    [Fact]
    public async Task The_only_silo_serves_again_when_its_stores_are_put_back_and_frees_the_disk_of_cleared_states()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, OnDisk, LeastMemory).StartAsync();
        await FillAsync(cluster.Any);
        await SnapshotAsync(cluster.Any);
        await cluster.UntilAsync(() => AreAllSavedAsync(cluster.Any), "the states are saved");
        await cluster.StopAsync();
        string stores = Assert.Single(Directory.GetDirectories(cluster.DataOf(0), "states-*"));

        Directory.Move(stores, cluster.PathOf("away"));
        await cluster.StartAsync(0);
        await cluster.UntilAsync(
            () => cluster.Logged.Any(static line => line.Contains("put it back", StringComparison.Ordinal)), "it notices");
        Directory.Move(cluster.PathOf("away"), stores);
        await CheckAsync(cluster.Any);

        long full = TableBytes();
        await ForEachStateAsync(cluster.Any, static async (storage, grain, _) =>
        {
            GrainState<string> state = new("");
            await storage.ReadStateAsync("large", grain, state);
            await storage.ClearStateAsync("large", grain, new GrainState<List<long>>([], state.ETag!));
        });
        await cluster.UntilAsync(() => TableBytes() < full / 2, "the room is back");

        long TableBytes() => new DirectoryInfo(cluster.DataOf(0)).GetFiles("*.sst", SearchOption.AllDirectories)
            .Sum(static file => file.Exists ? file.Length : 0);
    }

    [Fact]
    public async Task A_backup_of_stores_restores_and_a_silo_does_not_leave_them_for_a_memory_that_is_too_small()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1, OnDisk, LeastMemory).StartAsync();
        await FillAsync(cluster.Any);
        await cluster.WriteAsync(1);
        string backup = cluster.PathOf("stores.backup");
        await cluster.Backups.SaveAsync(backup);
        await cluster.WriteAsync(2);
        await cluster.Backups.RestoreAsync(backup, new RestoreOptions { Replace = true });
        await cluster.StopAsync();

        cluster.Application = static builder => builder.Services.PostConfigure<RaftGrainsOptions>(static options => options.MemoryBytes = 16 << 20);
        string refusal = (await Assert.ThrowsAsync<OrleansConfigurationException>(() => cluster.StartAsync(0, [InMemory]))).Message;
        Assert.Matches(@"^Raft:Engine is Memory, and its states in RocksDb would take \d+ MiB of memory, which has room for 6 MiB", refusal);

        cluster.Application = static builder => builder.Services.PostConfigure<RaftGrainsOptions>(static options => options.FreeDiskBytes = 1 << 20);
        refusal = (await Assert.ThrowsAsync<OrleansConfigurationException>(() => cluster.StartAsync(0, [InMemory]))).Message;
        Assert.Matches(@"^Raft:Engine is Memory, and its states need \d+ MiB of the disk while they move, which has room for 0 MiB", refusal);

        // The first hint of both refusals is to give the silo room.
        cluster.Application = null;
        await cluster.StartAsync(InMemory);
        await CheckAsync(cluster.Any);
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
    }

    [Fact]
    public async Task A_silo_does_not_move_its_states_to_a_disk_without_room_and_leaves_the_stores_of_another_log()
    {
        await using BackedUpCluster cluster = await new BackedUpCluster(1).StartAsync();
        await cluster.WriteAsync(1);
        await SnapshotAsync(cluster.Any);
        await cluster.StopAsync();

        // They would fit, but only into the reserve.
        cluster.Application = static builder => builder.Services.PostConfigure<RaftGrainsOptions>(static options => options.FreeDiskBytes = 1 << 20);
        string refusal = (await Assert.ThrowsAsync<OrleansConfigurationException>(() => cluster.StartAsync(0, [OnDisk]))).Message;
        Assert.Matches("^Raft:Engine is RocksDb, and its states need .* of the disk while they move, which has room for 0 MiB", refusal);
        Assert.Empty(StoresIn(cluster.DataOf(0)));

        string other = Path.Combine(cluster.DataOf(0), $"states-{Guid.NewGuid():N}");
        string store = Directory.CreateDirectory(Path.Combine(other, $"{Guid.NewGuid():N}")).FullName;
        cluster.Application = null;
        await cluster.StartAsync(OnDisk);
        Assert.Equal((1, "1"), await cluster.ValuesAsync());
        Assert.Contains(cluster.Logged, line => line.StartsWith($"Warning: {other} has states of a log that is gone", StringComparison.Ordinal));
        Assert.Contains(store, StoresIn(cluster.DataOf(0)));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_node_that_cannot_fit_into_memory_stays_behind_and_says_why_until_its_silo_has_the_engine()
    {
        await using KeptApplication application = new(OnDisk, LeastMemory);
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await FillAsync(application[0]);

        // After so many entries, the logs no longer have the first ones.
        IGrainStorage storage = application[0].Services.GetRequiredKeyedService<IGrainStorage>("Default");
        await Task.WhenAll(Enumerable.Range(0, 2_500).Select(key => storage.WriteStateAsync("small", GrainId.Create("small", $"{key}"), new GrainState<string>("x"))));
        await SnapshotAsync(application[0]);
        await application.StopAsync(2);
        Directory.Delete(application.DataOf(2), recursive: true);

        application.Application = static builder => builder.Services.PostConfigure<RaftGrainsOptions>(static options => options.MemoryBytes = 4 << 20);
        await application.StartAsync(2, [InMemory]);
        await application.UntilHealthAsync(0, RaftHealthChecks.Cluster, HealthStatus.Degraded, "Give it more, or set Raft:Engine to RocksDb");

        await application.StopAsync(2);
        await application.StartAsync(2);
        await application.UntilHealthyAsync();
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_full_disk_is_named_and_stops_the_growth_of_states_only_while_its_silo_runs()
    {
        await using KeptApplication application = new(OnDisk);
        await application.StartAsync(0, 1, 2);
        await application.UntilHealthyAsync();
        await FillAsync(application[0]);
        IGrainStorage storage = application[0].Services.GetRequiredKeyedService<IGrainStorage>("Default");

        application[2].Get<IOptions<RaftGrainsOptions>>().Value.FreeDiskBytes = 0;
        await application.UntilAsync(async () => await TryGrowAsync() is RaftQuotaExceededException, "the quota falls");
        await application.UntilAsync(() => application[0].Get<QuotaWatch>().Warnings.Any(static text => text.Contains("as the silo of n", StringComparison.Ordinal)), "health names it");

        await application.StopAsync(2);
        await application.UntilAsync(async () => Array.TrueForAll(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => TryGrowAsync())), static failure => failure is null), "states grow");

        Task<Exception?> TryGrowAsync() => Record.ExceptionAsync(() => storage.WriteStateAsync("new", GrainId.Create("new", $"{Guid.NewGuid()}"), new GrainState<string>("x")));
    }

    [Theory]
    [InlineData("Raft:Engine", "Rocks", "Raft:Engine is 'Rocks'; it must be Memory or RocksDb")]
    [InlineData("Raft:Engine", "RocksDb", "Raft:Engine is 'RocksDb'; it must be Memory, or RocksDb with a directory in Raft:Data")]
    [InlineData("Raft:EngineMemory", "256MB", "Raft:EngineMemory is '256MB'; it must be a number of bytes")]
    [InlineData("Raft:EngineMemory", "256", "Raft:EngineMemory is '256'; it must be 33554432 bytes or more")]
    public void A_wrong_setting_of_the_engine_is_named(string key, string value, string error) =>
        Assert.Equal([error], SiloPlan.Resolve(new SiloWishes { Silo = true }, TestApplication.Lone((key, value)).Configuration).Errors);

    /// <summary>The files of a snapshot exist before the log names them, and count only from then on.</summary>
    private static Task<bool> AreAllSavedAsync(IHost silo) => silo.Get<WriteAheadLog>().AskAsync(static files =>
        files.Streams.Where(FileDisks.IsOfStorage).All(stream => files.Find(stream)!.Head.Snapshot is not null));

    private static string[] StoresIn(string data) => [.. Directory.GetDirectories(data, "states-*").SelectMany(Directory.GetDirectories)];

    private static long SnapshotBytes(string data) => new DirectoryInfo(data).EnumerateFiles("*.snapshot").Sum(static file => file.Exists ? file.Length : 0);

    private static byte[] ContentOf(int key)
    {
        byte[] content = new byte[StateBytes];
        new Random(key).NextBytes(content);
        return content;
    }

    private static Task FillAsync(IHost silo) =>
        ForEachStateAsync(silo, static (storage, grain, key) => storage.WriteStateAsync("large", grain, new GrainState<string>(Convert.ToBase64String(ContentOf(key)))));

    private static Task CheckAsync(IHost silo) => ForEachStateAsync(silo, static async (storage, grain, key) =>
    {
        GrainState<string> state = new("");
        await storage.ReadStateAsync("large", grain, state);
        Assert.Equal(Convert.ToBase64String(ContentOf(key)), state.State);
    });

    private static Task ForEachStateAsync(IHost silo, Func<IGrainStorage, GrainId, int, Task> call) => Parallel.ForAsync(
        0, States, async (key, _) => await call(silo.Services.GetRequiredKeyedService<IGrainStorage>("Default"), GrainId.Create("large", $"{key}"), key));

    private static async Task SnapshotAsync(IHost silo)
    {
        foreach (IRaftGroup group in silo.Get<StorageLayout>().Groups.Select(silo.Get<IRaftGroups>().Group))
        {
            await Task.WhenAll((await group.GetStatusAsync()).Nodes.Select(node => group.TakeSnapshotAsync(node.Id)));
        }
    }
}
