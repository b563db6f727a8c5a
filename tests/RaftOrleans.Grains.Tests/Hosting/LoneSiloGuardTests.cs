using System.Collections.Immutable;
using System.Net;
using NSubstitute;
using Orleans.Metadata;

namespace RaftOrleans.Grains.Tests.Silos;

public sealed class LoneSiloGuardTests
{
    private static readonly SiloAddress Other = SiloAddress.New(IPAddress.Loopback, 11_112, 1);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(10);

    private readonly OtherSilo _other = new();
    private readonly ManualTime _time = new();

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

    [Fact]
    public async Task A_silo_that_answers_only_after_the_start_stops_the_application()
    {
        WatchedLog log = new();
        _other.Failure = new TimeoutException("it is paused");
        await Guard(isShared: false, log).CheckAsync(_ => _other);

        _other.Failure = null;
        _time.Advance(AskAgainAfter);

        Assert.Contains("the cluster has another silo, 127.0.0.1:11112", await log.UntilAsync("Critical"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SiloStatus.Dead, true)]
    [InlineData(SiloStatus.Active, false)]
    public async Task A_silent_silo_that_has_died_or_hosts_no_groups_is_not_asked_again(SiloStatus status, bool hostsGroups)
    {
        Task<string?> refusal = Guard(isShared: false, status: status, hostsGroups: hostsGroups).KeepAskingAsync(Other, _other);

        _time.Advance(AskAgainAfter);

        Assert.Null(await refusal.WaitAsync(TestGroup.Patience));
    }

    private static IClusterManifestProvider Manifests(bool hostsGroups)
    {
        GrainType type = GrainType.Create(hostsGroups ? DocumentsGrain.Type : "shop");
        GrainProperties properties = new(ImmutableDictionary.Create<string, string>(StringComparer.Ordinal));
        GrainManifest grains = new(ImmutableDictionary<GrainType, GrainProperties>.Empty.Add(type, properties), []);
        ClusterManifest cluster = new(MajorMinorVersion.Zero, ImmutableDictionary<SiloAddress, GrainManifest>.Empty.Add(Other, grains));
        return Fake.Of<IClusterManifestProvider>((_, _) => cluster);
    }

    private LoneSiloGuard Guard(bool isShared, WatchedLog? log = null, SiloStatus status = SiloStatus.Active, bool hostsGroups = true)
    {
        SiloAddress mine = SiloAddress.New(IPAddress.Loopback, 11_111, 1);
        ISiloStatusOracle silos = Substitute.For<ISiloStatusOracle>();
        silos.GetApproximateSiloStatuses(onlyActive: true).Returns(new Dictionary<SiloAddress, SiloStatus>
        {
            [mine] = SiloStatus.Active,
            [Other] = SiloStatus.Active,
        });
        silos.CurrentStatus.Returns(SiloStatus.Active);
        silos.GetApproximateSiloStatus(Other).Returns(status);
        ILocalSiloDetails silo = Substitute.For<ILocalSiloDetails>();
        silo.SiloAddress.Returns(mine);
        ClusterDocuments documents = new(Substitute.For<IDocuments>(), isShared);
        LateRefusal late = new((log ?? new WatchedLog()).For<LateRefusal>(), _time) { SetExitCode = static _ => { } };
        return new LoneSiloGuard(documents, silos, silo, Substitute.For<IGrainFactory>(), Manifests(hostsGroups), late, _time);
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
