using System.Net;
using NSubstitute;

namespace RaftOrleans.Grains.Tests.Silos;

public sealed class LoneSiloGuardTests
{
    private readonly OtherSilo _other = new();

    [Fact]
    public async Task An_earlier_life_that_is_still_listed_does_not_keep_a_silo_from_starting()
    {
        _other.Failure = new SiloUnavailableException("it was killed");

        await Guard(isShared: false).CheckAsync(_ => _other);
    }

    [Fact]
    public async Task Another_silo_does_unless_both_know_the_same_groups()
    {
        await Guard(isShared: true).CheckAsync(_ => _other);
        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => Guard(isShared: false).CheckAsync(_ => _other));
        Assert.Contains("the cluster has another silo, 127.0.0.1:11112", refusal.Message, StringComparison.Ordinal);

        _other.Failure = new InvalidOperationException("it has no files");
        await Assert.ThrowsAsync<OrleansConfigurationException>(() => Guard(isShared: false).CheckAsync(_ => _other));
    }

    private LoneSiloGuard Guard(bool isShared)
    {
        SiloAddress mine = SiloAddress.New(IPAddress.Loopback, 11_111, 1);
        ISiloStatusOracle silos = Substitute.For<ISiloStatusOracle>();
        silos.GetApproximateSiloStatuses(onlyActive: true).Returns(new Dictionary<SiloAddress, SiloStatus>
        {
            [mine] = SiloStatus.Active,
            [SiloAddress.New(IPAddress.Loopback, 11_112, 1)] = SiloStatus.Active,
        });
        ILocalSiloDetails silo = Substitute.For<ILocalSiloDetails>();
        silo.SiloAddress.Returns(mine);
        ClusterDocuments documents = new(Substitute.For<IDocuments>(), isShared);
        return new LoneSiloGuard(documents, silos, silo, Substitute.For<IGrainFactory>(), TimeProvider.System);
    }

    /// <summary>The documents of another silo, if it answers.</summary>
    private sealed class OtherSilo : IDocumentsGrain
    {
        public Exception? Failure { get; set; }

        public Task<(long Version, ReadOnlyMemory<byte> Bytes)> Read(string name) => Failure is null
            ? Task.FromResult<(long, ReadOnlyMemory<byte>)>(default)
            : Task.FromException<(long, ReadOnlyMemory<byte>)>(Failure);

        public Task<long?> Write(string name, long version, ReadOnlyMemory<byte> bytes) => throw new NotSupportedException();

        public Task<bool> Remove(string name, long version) => throw new NotSupportedException();
    }
}
