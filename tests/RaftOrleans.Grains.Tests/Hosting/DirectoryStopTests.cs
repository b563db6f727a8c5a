using System.Collections.Immutable;
using System.Net;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using NSubstitute;

namespace RaftOrleans.Grains.Tests.Hosting;

public sealed class DirectoryStopTests : IDisposable
{
    private readonly Channel<ClusterMembershipSnapshot> _updates = Channel.CreateUnbounded<ClusterMembershipSnapshot>();
    private readonly SiloLifecycleSubject _lifecycle = new(NullLogger<SiloLifecycleSubject>.Instance);
    private readonly WaitingDirectory _directory = new();
    private readonly ManualTime _time = new();
    private readonly DirectoryStop _stop;

    public DirectoryStopTests()
    {
        IClusterMembershipService membership = Substitute.For<IClusterMembershipService>();
        membership.MembershipUpdates.Returns(_updates.Reader.ReadAllAsync());
        _stop = new DirectoryStop(_directory, membership, _time);
        _stop.Participate(_lifecycle);
    }

    public void Dispose() => _stop.Dispose();

    [Theory]
    [InlineData(SiloStatus.ShuttingDown, 0)]
    [InlineData(SiloStatus.Active, 5)]
    public async Task A_silo_waits_with_its_entries_only_for_an_active_silo_and_a_limited_time(SiloStatus other, int seconds)
    {
        await _lifecycle.OnStart(CancellationToken.None);
        Announce(SiloStatus.Active);
        Task stopping = _lifecycle.OnStop(CancellationToken.None);
        Assert.False(_directory.Handover.IsCancellationRequested);

        Announce(other);
        _time.Advance(TimeSpan.FromSeconds(seconds));

        await stopping.WaitAsync(TestGroup.Patience);
        _stop.Dispose();
        Assert.Equal(1, _directory.Stops);
    }

    [Fact]
    public async Task A_silo_that_is_disposed_without_a_stop_stops_its_directory()
    {
        await _lifecycle.OnStart(CancellationToken.None);

        _stop.Dispose();

        Assert.Equal(1, _directory.Stops);
    }

    private void Announce(SiloStatus status)
    {
        SiloAddress other = SiloAddress.New(IPAddress.Loopback, 1, 1);
        _updates.Writer.TryWrite(new ClusterMembershipSnapshot(
            ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(other, new ClusterMember(other, status, "other")), new MembershipVersion(1)));
    }

    /// <summary>A directory whose entries no silo takes.</summary>
    private sealed class WaitingDirectory : ILifecycleParticipant<ISiloLifecycle>
    {
        public CancellationToken Handover { get; private set; } = new(canceled: true);

        public int Stops { get; private set; }

        public void Participate(ISiloLifecycle lifecycle)
        {
            lifecycle.Subscribe("run", ServiceLifecycleStage.RuntimeInitialize, static _ => Task.CompletedTask, _ => Task.FromResult(++Stops));
            lifecycle.Subscribe("hand over", ServiceLifecycleStage.GrainDirectoryShutdown, static _ => Task.CompletedTask, HandOverAsync);
        }

        private Task HandOverAsync(CancellationToken stop) => Task.WhenAny(Task.Delay(Timeout.Infinite, Handover = stop));
    }
}
