using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>A silo that starts declares another one dead only with proof.</summary>
[Tier(Tier.Gate)]
public sealed class EndedSilosTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly DocumentMembershipTable _table;
    private readonly ClusterMembershipOptions _options = new();
    private readonly ManualTime _time = new();
    private readonly SiloAddress[] _silos = [.. TestPorts.Take(2).Select(static port => SiloAddress.New(IPAddress.Loopback, port, 1))];

    public EndedSilosTests() => _table = new(new SharedDocuments(_directory.Path), Options.Create(new ClusterOptions()));

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_own_past_and_a_process_that_is_gone_from_this_machine_are_dead_at_once()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        SiloAddress living = SiloAddress.New((IPEndPoint)listener.LocalEndpoint, 1);
        await AddAsync(_silos[0], _silos[1], living);

        Assert.True(await Newcomer(ProbeAsync).DeclareDeadAsync(default).WaitAsync(TestGroup.Patience));

        Assert.Equal([SiloStatus.Dead, SiloStatus.Dead, SiloStatus.Active], await Task.WhenAll(_silos.Append(living).Select(StatusAsync)));
        Assert.False(await Newcomer(ProbeAsync).DeclareDeadAsync(default));
    }

    [Fact]
    public async Task A_silo_behind_a_firewall_stays_active_and_the_newcomer_fails()
    {
        await AddAsync(_silos[1]);
        EndedSilos newcomer = Newcomer(async (_, _) =>
        {
            // Its clock is decades behind, which must not matter.
            _time.Advance(TimeSpan.FromMinutes(2));
            await _table.UpdateIAmAlive(new MembershipEntry { SiloAddress = _silos[1], IAmAliveTime = _time.GetUtcNow().UtcDateTime });
            return PortState.Unreached;
        });

        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => newcomer.DeclareDeadAsync(default));

        Assert.Contains($"cannot connect to the active silo {_silos[1].Endpoint}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(SiloStatus.Active, await StatusAsync(_silos[1]));
    }

    [Theory]
    [InlineData(5, 3)]
    [InlineData(50, 5)]
    public async Task A_silo_that_accepts_no_connection_is_dead_after_three_missed_keep_alives_and_probes(int probeSeconds, int silentPeriods)
    {
        _options.ProbeTimeout = TimeSpan.FromSeconds(probeSeconds);
        await AddAsync(_silos[1]);
        int periods = 0;

        await Newcomer((_, _) =>
        {
            periods++;
            _time.Advance(_options.IAmAliveTablePublishTimeout);
            return Task.FromResult(PortState.Unreached);
        }).DeclareDeadAsync(default);

        Assert.Equal(SiloStatus.Dead, await StatusAsync(_silos[1]));
        Assert.InRange(periods, silentPeriods + 1, silentPeriods + 2);
    }

    [Fact]
    public async Task Silence_and_the_time_to_join_do_not_count_while_the_founders_are_away()
    {
        await AddAsync(_silos[1]);
        int reads = 0;
        IMembershipTable slow = Substitute.For<IMembershipTable>();
        slow.ReadAllAsync(Arg.Any<CancellationToken>()).Returns(_ =>
        {
            _time.Advance(++reads == 2 ? TimeSpan.FromHours(1) : TimeSpan.Zero);
            return _table.ReadAll();
        });

        await Newcomer((_, _) => Task.FromResult(reads < 4 ? PortState.Unreached : PortState.Open), slow).DeclareDeadAsync(default);

        Assert.Equal(["ReadAllAsync"], slow.ReceivedCalls().Select(static call => call.GetMethodInfo().Name).Distinct());
    }

    [Fact]
    public async Task A_silo_that_has_had_an_open_port_may_be_silent_five_times_as_long()
    {
        await AddAsync(_silos[1]);
        int periods = 0;
        ILocalSiloDetails self = Substitute.For<ILocalSiloDetails>();
        self.SiloAddress.Returns(_silos[0]);
        SiloWatch watch = new(self, Options.Create(_options), NullLogger<SiloWatch>.Instance, _time)
        {
            // The queue of a stalled listener fills up.
            ProbeAsync = (_, _) =>
            {
                _time.Advance(_options.IAmAliveTablePublishTimeout);
                return Task.FromResult(++periods == 1 ? PortState.Open : PortState.Unreached);
            },
        };
        MembershipEntry[] listed = [(await _table.ReadAll()).Members[0].Item1];

        while (!(await watch.LookAsync(listed, default))[0].HasEnded)
        {
            Assert.InRange(periods, 1, 16);
        }

        Assert.Equal(17, periods);
    }

    private EndedSilos Newcomer(Func<IPEndPoint, CancellationToken, Task<PortState>> probe, IMembershipTable? table = null)
    {
        ILocalSiloDetails self = Substitute.For<ILocalSiloDetails>();
        self.SiloAddress.Returns(SiloAddress.New(_silos[0].Endpoint, 2));
        self.DnsHostName.Returns("host");
        WithRealPauses time = new(_time);
        SiloWatch watch = new(self, Options.Create(_options), NullLogger<SiloWatch>.Instance, time) { ProbeAsync = probe };
        return new(table ?? _table, watch, Options.Create(_options), time);
    }

    private static Task<PortState> ProbeAsync(IPEndPoint endpoint, CancellationToken cancellation) =>
        PortProbe.RunAsync(endpoint, MachineNetwork.Real, TimeProvider.System, cancellation);

    /// <summary>The probes of these tests advance the clock, so the pause between two probes cannot wait for it.</summary>
    private sealed class WithRealPauses(ManualTime time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();
    }

    private async Task AddAsync(params SiloAddress[] silos)
    {
        foreach (SiloAddress silo in silos)
        {
            MembershipEntry entry = new() { SiloAddress = silo, SiloName = "silo", HostName = "host", Status = SiloStatus.Active };
            Assert.True(await _table.InsertRow(entry, (await _table.ReadAll()).Version.Next()));
        }
    }

    private async Task<SiloStatus> StatusAsync(SiloAddress silo) => (await _table.ReadRow(silo)).Members.Single().Item1.Status;
}
