using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Silos;

/// <summary>Orleans reads the system's clock directly, so these tests supply the values that a wrong one gives.</summary>
[Tier(Tier.Gate)]
public sealed class WallClockTests : IDisposable
{
    private static readonly DateTime Now = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly TemporaryDirectory _directory = new();
    private readonly ManualTime _time = new();
    private readonly ClusterMembershipOptions _options = new();
    private readonly DocumentMembershipTable _table;

    public WallClockTests() => _table = new(new SharedDocuments(_directory.Path), Options.Create(new ClusterOptions()))
    {
        Joining = new JoiningSilos(Options.Create(_options), _time),
    };

    public static TheoryData<DateTime> Clocks => [Now.AddHours(2), Now.AddHours(-2), DateTime.UnixEpoch];

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Tier(Tier.Long)]
    public async Task A_silo_restarts_with_a_corrected_clock_two_hours_behind_and_twice_at_1970()
    {
        int right = SiloAddress.AllocateNewGeneration(), generation = right + 7_200;
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, silo => silo.AddRaftGrainStorageAsDefault().Services
            .AddSingleton(services => SiloGeneration.MakeUnique(ActivatorUtilities.CreateInstance<Details>(services, generation))));
        int[] generations = [right, right - 7_200, 1, 1];

        foreach (int next in generations)
        {
            generation = next;
            await silos.RestartAsync(silos[0]);
            await silos[0].Grains.GetGrain<IFaultLedger>("a").Enter(next);
        }

        Assert.Equal(generations, await silos[0].Grains.GetGrain<IFaultLedger>("a").Read());
    }

    [Fact]
    public async Task A_directory_entry_of_an_earlier_list_with_a_later_clock_is_replaced()
    {
        await using RaftTestSilos silos =
            await RaftTestSilos.StartAsync(1, static silo => silo.AddRaftGrainStorageAsDefault().AddRaftGrainDirectoryAsDefault());
        SiloAddress self = silos[0].Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        IFaultLedger ledger = silos[0].Grains.GetGrain<IFaultLedger>("a");
        await silos[0].Services.GetRequiredKeyedService<IGrainDirectory>(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY).Register(new()
        {
            GrainId = ledger.GetGrainId(),
            ActivationId = ActivationId.NewId(),
            SiloAddress = SiloAddress.New(self.Endpoint, self.Generation + 7_200),
            MembershipVersion = new(1_000),
        });

        Assert.Empty(await ledger.Read());
    }

    [Theory]
    [MemberData(nameof(Clocks))]
    public async Task A_joining_silo_has_its_time_to_join_on_any_clock(DateTime clock)
    {
        MembershipEntry gossiped = await InsertAsync(SiloStatus.Joining, clock);
        Assert.False(IsLate(gossiped));
        Assert.False(IsLate(await ReadAsync()));

        _time.Advance(_options.MaxJoinAttemptTime + TimeSpan.FromSeconds(1));

        MembershipTableData list = await _table.ReadAll();
        (MembershipEntry row, string tag) = Assert.Single(list.Members);
        Assert.True(IsLate(row));
        row.Status = SiloStatus.Active;
        Assert.True(await _table.UpdateRow(row, tag, list.Version.Next()));
        Assert.Equal((clock, clock), (row.StartTime, (await ReadAsync()).StartTime));

        bool IsLate(MembershipEntry silo) => Now > silo.StartTime + _options.MaxJoinAttemptTime;
    }

    [Theory]
    [MemberData(nameof(Clocks))]
    public async Task Each_keep_alive_shows_after_a_jump_of_the_clock(DateTime clock)
    {
        MembershipEntry silo = await InsertAsync(SiloStatus.Active, Now);
        for (int second = 0; second < 2; second++)
        {
            DateTime before = (await ReadAsync()).IAmAliveTime;
            silo.IAmAliveTime = clock.AddSeconds(second);

            await _table.UpdateIAmAlive(silo);

            Assert.True((await ReadAsync()).IAmAliveTime > before);
        }
    }

    [Theory]
    [InlineData(SiloStatus.Dead, 1, 4, 0)]
    [InlineData(SiloStatus.Dead, 1, 6, 1)]
    [InlineData(SiloStatus.Dead, 2, 4, 1)]
    [InlineData(SiloStatus.Active, 1, 4, 1)]
    public async Task Only_a_dead_later_generation_of_the_own_endpoint_is_forgotten(SiloStatus listed, int port, int generation, int left)
    {
        await InsertAsync(listed, Now);

        await _table.ForgetLaterGenerationsAsync(SiloAddress.New(IPAddress.Loopback, port, generation));

        Assert.Equal(left, (await _table.ReadAll()).Members.Count);
    }

    private async Task<MembershipEntry> ReadAsync() => Assert.Single((await _table.ReadAll()).Members).Item1;

    private async Task<MembershipEntry> InsertAsync(SiloStatus status, DateTime clock)
    {
        SiloAddress address = SiloAddress.New(IPAddress.Loopback, 1, 5);
        MembershipEntry silo = new() { SiloAddress = address, Status = status, StartTime = clock, IAmAliveTime = clock };
        Assert.True(await _table.InsertRow(silo, (await _table.ReadAll()).Version.Next()));
        return silo;
    }

    private sealed class Details(IOptions<SiloOptions> silo, IOptions<ClusterOptions> cluster, IOptions<EndpointOptions> at, int generation)
        : ILocalSiloDetails
    {
        public string Name => silo.Value.SiloName;

        public string ClusterId => cluster.Value.ClusterId;

        public string DnsHostName => Dns.GetHostName();

        public SiloAddress SiloAddress => SiloAddress.New(at.Value.AdvertisedIPAddress, at.Value.SiloPort, generation);

        public SiloAddress GatewayAddress => SiloAddress.New(at.Value.AdvertisedIPAddress, at.Value.GatewayPort, 0);
    }
}
