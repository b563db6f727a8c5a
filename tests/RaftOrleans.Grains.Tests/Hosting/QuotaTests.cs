using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Storage;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class QuotaTests
{
    private const int Value = 20_000;

    [Theory]
    [InlineData(20 << 20, true)]
    [InlineData(1 << 30, false)]
    public async Task Only_a_small_heap_shortens_the_log(long memory, bool isShortened)
    {
        const int writes = 150;
        using TemporaryDirectory directory = new();
        using IHost host = await StartAsync(directory, quota: null, memory);
        GrainState<List<string>> state = new([new string('x', Value)]);
        for (int write = 0; write < writes; write++)
        {
            await StorageOf(host).WriteStateAsync("s", Key(0), state);
        }

        NodeServer node = host.Get<SiloNodes>().All.Single(static one => FileDisks.IsOfStorage(one.Group));
        Assert.Equal(isShortened, node.Core!.Snapshot is not null);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_quota_rejects_growth_only_and_a_setting_changes_it()
    {
        using TemporaryDirectory directory = new();
        using (IHost host = await StartAsync(directory, quota: 70_000))
        {
            (IGrainStorage storage, IRaftGroup<Heap> heap) = (StorageOf(host), host.Get<IRaftGroup<Heap>>());
            List<GrainState<List<string>>> states = await FillAsync(storage, 0);
            Assert.Equal((3, 4), (states.Count, await FillAsync(heap)));
            await WarnsAsync(host, "group 'heap' is near its quota");
            Assert.All((await host.Get<LocalSilo>().ReportAsync()).Nodes, static node => Assert.True(node is { QuotaBytes: 70_000, StateBytes: > 3 * Value }, $"{node}"));

            await storage.ReadStateAsync("s", Key(0), states[0]);
            states[0].State![0] = states[0].State![0][1..];
            await storage.WriteStateAsync("s", Key(0), states[0]);
            await storage.ClearStateAsync("s", Key(1), states[1]);
            Assert.Single(await FillAsync(storage, 100));
            Assert.Equal(3, await heap.SendAsync(new Pop()));
            Assert.Equal(4, await FillAsync(heap));

            // A grain passes the exception on to its caller.
            Serializer serializer = host.Get<Serializer>();
            Exception sent = new OrleansException("write failed", new RaftQuotaExceededException("g", 2, 1));
            Assert.Equal(1, Assert.IsType<RaftQuotaExceededException>(serializer.Deserialize<Exception>(serializer.SerializeToArray(sent))!.InnerException).QuotaBytes);
            await host.StopAsync();
        }

        using IHost raised = await StartAsync(directory, quota: 110_000);
        Assert.Equal((2, 6), ((await FillAsync(StorageOf(raised), 200)).Count, await FillAsync(raised.Get<IRaftGroup<Heap>>())));
        await raised.StopAsync();
    }

    [Fact]
    public async Task Without_a_setting_the_groups_share_a_part_of_the_memory()
    {
        using TemporaryDirectory directory = new();
        using IHost host = await StartAsync(directory, quota: null, memory: 1_480_000);
        IGrainStorage storage = StorageOf(host);

        // A quarter of the budget of 499,500 bytes makes the quota due.
        const int quarter = 7;
        for (int i = 0; i < quarter; i++)
        {
            await storage.WriteStateAsync("s", Key(i), new GrainState<List<string>>([new string('x', Value)]));
        }

        await HasQuotaAsync(host, "orleans-storage-Default-1");

        Assert.InRange(quarter + (await FillAsync(storage, 100)).Count, 23, 24);
        await WarnsAsync(host, "its states are near their default quota");
        await host.StopAsync();
    }

    [Fact]
    public async Task With_an_engine_the_quota_and_a_restore_follow_the_disk_and_not_the_memory()
    {
        const int count = 200;
        using TemporaryDirectory directory = new();
        using IHost host = await StartAsync(directory, quota: null, memory: 1_480_000, RaftEngine.RocksDb);
        (IGrainStorage storage, QuotaWatch watch) = (StorageOf(host), host.Get<QuotaWatch>());
        await Task.WhenAll(Enumerable.Range(0, count).Select(key => storage.WriteStateAsync("s", Key(key), new GrainState<List<string>>([new string('x', Value)]))));
        using MemoryStream backup = new();
        await host.Get<IRaftBackup>().SaveToStreamAsync(backup);
        await host.Get<IRaftBackup>().RestoreFromStreamAsync(backup, new RestoreOptions { Replace = true });
        await ClearAsync(0);
        Assert.Null(watch.FindLack("orleans-storage-Default-1", count * Value));
        Assert.EndsWith("follows its disk", Assert.Single(watch.LimitsOf("alone")).Reason, StringComparison.Ordinal);

        // The typed group has the memory for itself, less the engine's half.
        Assert.InRange((await watch.RoomForAsync(["heap"])).Memory, 290_000, 300_000);

        host.Get<IOptions<RaftGrainsOptions>>().Value.FreeDiskBytes = 0;
        await WarnsAsync(host, "its states are near their default quota: they take 3 of the 0 MiB that its disk");
        Assert.True(await host.Get<SiloLab>().Lab.WaitUntilAsync(async () => await TryGrowAsync() is RaftQuotaExceededException, TestGroup.Patience));
        await ClearAsync(1);
        Assert.Contains("the disk of this silo has room for 0 MiB", watch.FindLack("orleans-storage-Default-1", count * Value), StringComparison.Ordinal);
        await host.StopAsync();

        Task<Exception?> TryGrowAsync() => Record.ExceptionAsync(() => storage.WriteStateAsync("s", GrainId.Create("t", $"{Guid.NewGuid()}"), new GrainState<List<string>>(["x"])));

        async Task ClearAsync(int key)
        {
            GrainState<List<string>> state = new([]);
            await storage.ReadStateAsync("s", Key(key), state);
            Assert.Equal(Value, Assert.Single(state.State!).Length);
            await storage.ClearStateAsync("s", Key(key), state);
        }
    }

    /// <summary>With ample memory no quota is written, so the files are like those of a version without quotas.</summary>
    [Fact]
    public async Task Data_far_beyond_the_default_opens_and_can_be_read_and_deleted()
    {
        const int count = 10;
        using TemporaryDirectory directory = new();
        using (IHost ample = await StartAsync(directory, quota: null))
        {
            for (int i = 0; i < count; i++)
            {
                await StorageOf(ample).WriteStateAsync("s", Key(i), new GrainState<List<string>>([new string('x', Value)]));
                await ample.Get<IRaftGroup<Heap>>().SendAsync(new Push(new string('x', Value)));
            }

            await ample.StopAsync();
        }

        using IHost host = await StartAsync(directory, quota: null, memory: 100_000);
        (IGrainStorage storage, IRaftGroup<Heap> heap) = (StorageOf(host), host.Get<IRaftGroup<Heap>>());
        await HasQuotaAsync(host, "orleans-storage-Default-1");
        await HasQuotaAsync(host, "heap");

        Assert.Equal((0, count), ((await FillAsync(storage, count)).Count, await FillAsync(heap)));

        for (int i = 0; i < count; i++)
        {
            GrainState<List<string>> state = new([]);
            await storage.ReadStateAsync("s", Key(i), state);
            Assert.Equal(Value, Assert.Single(state.State!).Length);
            await storage.ClearStateAsync("s", Key(i), state);
            Assert.Equal(count - 1 - i, await heap.SendAsync(new Pop()));
        }

        await host.StopAsync();
    }

    [Theory]
    [InlineData("Raft:Quotas:heap", "1000", "Quotas:heap is 1000; it must be 65536 bytes or more")]
    [InlineData("Raft:Quotas:heap", "1GB", "Raft:Quotas:heap is '1GB'; it must be a number of bytes")]
    [InlineData("Raft:Quotas:haep", "100000", "Quotas names 'haep', which is not a registered typed group")]
    public async Task A_quota_that_cannot_work_stops_the_start(string key, string value, string reason)
    {
        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(async () =>
        {
            HostApplicationBuilder builder = TestApplication.Lone((key, value));
            builder.AddRaftSilo().Services.AddRaftGroup<Heap>("heap");
            using IHost host = builder.Build();
            await host.StartAsync();
        });

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static GrainId Key(int number) => GrainId.Create("t", $"{number}");

    private static IGrainStorage StorageOf(IHost host) => host.Services.GetRequiredKeyedService<IGrainStorage>("Default");

    /// <summary>Asks the state, because a small heap soon compacts the entry that has set the quota.</summary>
    private static Task HasQuotaAsync(IHost host, string group) => Providers.ApplicationCluster.UntilAsync(
        () => host.Get<SiloNodes>().All.Any(node => node.Group == group && node.Core?.StateMachine is IHasQuota { Use.Quota: not null }),
        $"'{group}' has a quota");

    private static Task WarnsAsync(IHost host, string text) => Providers.ApplicationCluster.UntilAsync(
        () => host.Services.GetServices<ISiloWarnings>().SelectMany(static part => part.Warnings).Any(warning => warning.StartsWith(text, StringComparison.Ordinal)), text);

    private static async Task<List<GrainState<List<string>>>> FillAsync(IGrainStorage storage, int firstKey)
    {
        List<GrainState<List<string>>> states = [];
        await Assert.ThrowsAsync<RaftQuotaExceededException>(async () =>
        {
            for (GrainState<List<string>> state; states.Count < 50; states.Add(state))
            {
                await storage.WriteStateAsync("s", Key(firstKey + states.Count), state = new([new string('x', Value)]));
            }
        });
        return states;
    }

    /// <returns>How many values it has then.</returns>
    private static async Task<int> FillAsync(IRaftGroup<Heap> heap)
    {
        await Assert.ThrowsAsync<RaftQuotaExceededException>(async () =>
        {
            for (int i = 0; i < 50; i++)
            {
                await heap.SendAsync(new Push(new string('x', Value)));
            }
        });
        return await heap.AskAsync(new Height());
    }

    private static async Task<IHost> StartAsync(TemporaryDirectory directory, long? quota, long memory = 0, RaftEngine engine = RaftEngine.Memory)
    {
        HostApplicationBuilder builder = TestApplication.Lone(
            ("Raft:Name", "alone"), ("Raft:Data", directory.Path), ("Raft:Quotas:heap", $"{quota}"), ("Raft:Engine", $"{engine}"));
        builder.AddRaftSilo();
        builder.UseOrleans(silo => silo.AddRaftGrainStorageAsDefault(storage => (storage.Groups, storage.Nodes, storage.QuotaBytes) = (1, 1, quota)));
        builder.Services.AddRaftGroup<Heap>("heap", nodes: 1).Configure<RaftGrainsOptions>(options => options.MemoryBytes = memory);
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    internal sealed record Push(string Value) : ICommand<int>;

    internal sealed record Pop : ICommand<int>;

    internal sealed record Height : IQuery<int>;

    internal sealed class Heap : IApply<Push, int>, IApply<Pop, int>, IAnswer<Height, int>
    {
        private readonly List<string> _values = [];

        public int Apply(Push command, long index)
        {
            _values.Add(command.Value);
            return _values.Count;
        }

        public int Apply(Pop command, long index)
        {
            _values.RemoveAt(0);
            return _values.Count;
        }

        public int Answer(Height query) => _values.Count;
    }
}
