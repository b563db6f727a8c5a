using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Silos;

[Tier(Tier.Gate)]
public sealed class StoredNodesTests
{
    [Fact]
    public async Task A_record_that_cannot_be_read_is_logged_and_retried_and_holds_up_no_other_node()
    {
        using TemporaryDirectory directory = new();
        using WriteAheadLog files = WriteAheadLog.Open(directory.Path);
        await new FileNodeStorage(files, "broken/n1").OpenAsync();
        await new FileNodeStorage(files, "sound/n1").OpenAsync();
        (WatchedLog log, SkippingTime time, Records records, TaskCompletionSource woken) = (new(), new(), new(), new());
        ILocalSiloDetails silo = Substitute.For<ILocalSiloDetails>();
        silo.Name.Returns("one");
        IRaftNodeGrain node = Fake.Of<IRaftNodeGrain>((_, _) => Task.FromResult(woken.TrySetResult()));
        SiloNodes nodes = new(Substitute.For<ISiloStatusOracle>());
        IGrainFactory grains = Fake.Of<IGrainFactory>((_, _) => node);
        StoredNodes stored = new(files, files: null!, records, nodes, grains, silo, log.For<StoredNodes>(), time);

        Task starting = stored.StartAsync(CancellationToken.None);
        await log.UntilAsync("Warning: This silo cannot start the node broken/n1");
        await woken.Task.WaitAsync(TestGroup.Patience);
        Assert.False(starting.IsCompleted);

        records.Repair();
        await time.SkipUntilAsync(TimeSpan.FromMinutes(1), () => Task.FromResult(starting.IsCompleted), "both nodes have started");
        await starting;
    }

    private sealed class Records : IGroupRecords
    {
        private volatile bool _isRepaired;

        public bool AreAtHome => true;

        public void Repair() => _isRepaired = true;

        public Task<string?> GetPlaceAsync(string group, NodeId node) => group == "sound" || _isRepaired
            ? Task.FromResult<string?>("one")
            : throw new StorageDamagedException("its record is damaged");

        public Task<NodeConfiguration?> GetConfigurationAsync(string group, NodeId node) => throw new NotSupportedException();

        public Task<(GroupSpecification? Group, NodePlaces Places)> DescribeAsync(string group) => throw new NotSupportedException();
    }
}
