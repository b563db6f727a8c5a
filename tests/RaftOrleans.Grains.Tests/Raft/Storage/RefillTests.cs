using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Storage;

public sealed class RefillTests
{
    [Fact]
    public async Task A_log_of_the_present_life_gets_the_state_of_another_member() =>
        Assert.Equal(9, (await StateRefill.FetchAsync(new Site(lifeOfLog: 7), static () => true))!.Last.Index);

    [Theory]
    [InlineData(Coverage.UnknownLife)]
    [InlineData(5)]
    public Task A_log_that_may_be_of_another_life_gets_none(long life) =>
        Assert.ThrowsAsync<StorageDamagedException>(() => StateRefill.FetchAsync(new Site(life), static () => true));

    private sealed class Site(long lifeOfLog) : IRefillSite
    {
        private readonly Snapshot _offered = DiskSamples.Snapshot(index: 9, term: 1, bytes: 10);

        public IEnumerable<NodeId> Peers => [NodeId.Of(2)];

        public IStateHome? Home => null;

        public long Life => 7;

        public Task<(PersistentState Log, long Life)> ReadLogAsync() =>
            Task.FromResult((PersistentState.Empty with { LogBase = new LogPosition(4, 1) }, lifeOfLog));

        public Task<ReadOnlyMemory<byte>> AskAsync(NodeId peer, LogPosition needed) =>
            Task.FromResult(new StateOffer(_offered, _offered.Length, _offered.Checksum).Encode());

        public Task<ReadOnlyMemory<byte>> ReadAsync(NodeId peer, long index, long offset) => Task.FromResult(_offered.Data);

        public string? FindLack(long bytes) => null;

        public Task BesideAsync(Action work) => Task.Run(work);

        public Task WriteAsync(Snapshot state) => throw new NotSupportedException();
    }
}
