using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Founders;

/// <summary>Founding silos that are given by name. All listen on loopback, and none connects to another address.</summary>
[Tier(Tier.Gate)]
public sealed class MemberNamesTests : IDisposable
{
    private const string Members = "a:5001, b:5001,c:5001";
    private static readonly IPAddress Own = IPAddress.Parse("192.0.2.9");

    private readonly TemporaryDirectory _directory = new();
    private readonly WatchedLog _log = new();

    public void Dispose()
    {
        _log.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("a=192.0.2.1 b=192.0.2.9", 0, 2, false)]
    [InlineData("a=192.0.2.1 b=192.0.2.2 c=192.0.2.3", 0, 0, true)]
    [InlineData("", 0, 0, true)]
    [InlineData("a=192.0.2.9 b=192.0.2.9", 0, 0, true)]
    [InlineData("", 2, 2, false)]
    [InlineData("a=192.0.2.9 b=192.0.2.2", 2, 2, false)]
    public async Task The_files_tell_which_founder_a_silo_is_and_otherwise_the_names(string names, int recorded, int self, bool keepsLooking)
    {
        RaftClusteringOptions options = new() { Members = Members.Split(',', StringSplitOptions.TrimEntries), Secret = TestFounders.Secret };
        using WriteAheadLog files = WriteAheadLog.Open(_directory.At("data"));
        await new FounderFiles(files).WriteRecordAsync(recorded == 0 ? null : new FoundingRecord(recorded, 0, [files.Id]));

        FoundingMembers members = FoundingMembers.Of(options, isSilo: true, TimeProvider.System, new TestNetwork(names) { Own = Own }, files);

        Assert.Equal((self, keepsLooking), (members.Self, members.MayBeFounder));
    }

    [Theory]
    [InlineData("a=192.0.2.1 b=192.0.2.9", null, "192.0.2.9")]
    [InlineData("b=192.0.2.2", "b:5001", "192.0.2.9")]
    [InlineData("a=192.0.2.1", "b:5001", "192.0.2.9")]
    [InlineData("a=192.0.2.1 b=127.0.1.1", "b:5001", "192.0.2.9")]
    [InlineData("c=192.0.2.3", "none", "192.0.2.9")]
    [InlineData("a=127.0.0.1 b=127.0.0.2", "b:5001", "127.0.0.2")]
    public void A_silo_takes_the_address_that_leads_to_the_members(string names, string? self, string address)
    {
        using IHost silo = Build(new TestNetwork(names) { Own = Own }, Members, self);

        Assert.Equal(IPAddress.Parse(address), AddressOf(silo));
    }

    [Fact]
    public void A_silo_that_founds_nothing_needs_no_settings_of_its_own()
    {
        using IHost silo = Build(new TestNetwork { Own = Own }, "192.0.2.1:5001,192.0.2.1:5002");

        Assert.Equal((Own, Environment.MachineName), (AddressOf(silo), silo.Get<ILocalSiloDetails>().Name));
    }

    [Theory]
    [InlineData("192.0.2.1:5001", "", null, "192.0.2.9:5001")]
    [InlineData("192.0.2.1:5001,192.0.2.9:5002", "", null, "192.0.2.9:11411")]
    [InlineData("192.0.2.9:11411", "", null, "192.0.2.9:11412")]
    [InlineData("shop-0.shop:5001", "shop-3.shop=192.0.2.9", null, "shop-3.shop:5001")]
    [InlineData("shop-0.shop:5001", "shop-3.shop=192.0.2.8", null, "192.0.2.9:5001")]
    [InlineData("192.0.2.1:5001", "", "192.0.2.8:5003", "192.0.2.9:5003")]
    [InlineData("192.0.2.1:5001", "", "late:5003", "late:5003")]
    public async Task A_seat_gets_an_address_of_its_silo(string members, string names, string? earlier, string address)
    {
        FoundingMembers silo = MembersOf(new TestNetwork(names) { Own = Own }, members, "none") with { SiloAddress = Own, SiloPort = 11_111 };

        IReadOnlyList<FounderAddress> choices = await SeatAddresses.ChooseAsync(silo, FounderAddress.TryParse(earlier ?? ""), [], default);

        Assert.Equal(address, choices[0].ToString());
    }

    [Fact]
    public async Task A_silo_finds_its_address_by_the_stored_seats_when_the_names_of_the_members_are_gone()
    {
        using (WriteAheadLog files = WriteAheadLog.Open(_directory.At("data")))
        {
            await new FounderFiles(files).WriteSeatsAsync(new SeatTable([files.Id], [new Seat(1, 1, "d:5001")]));
        }

        using IHost silo = Build(new TestNetwork("d=192.0.2.4") { Own = Own }, Members);

        Assert.Equal(Own, await Task.Run(() => AddressOf(silo)).WaitAsync(TestGroup.Patience));
    }

    [Fact]
    public async Task A_silo_waits_for_the_first_name_and_says_so()
    {
        TestNetwork network = new() { Own = Own };
        using IHost silo = Build(network, Members);
        Task<IPAddress> address = Task.Run(() => AddressOf(silo));
        await _log.UntilAsync("This silo waits until one of the founding silos a:5001, b:5001, c:5001 resolves");

        network.Name("c", IPAddress.Parse("192.0.2.3"));

        Assert.Equal(Own, await address.WaitAsync(TestGroup.Patience));
    }

    [Fact]
    public async Task A_silo_that_waits_for_a_name_can_be_stopped()
    {
        using IHost silo = Build(new TestNetwork(), Members);
        Task starting = Task.Run(() => silo.StartAsync());
        await _log.UntilAsync("This silo waits until one of the founding silos");

        silo.Get<IHostApplicationLifetime>().StopApplication();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting.WaitAsync(TestGroup.Patience));
    }

    [Fact]
    public async Task A_founder_starts_when_its_name_appears_and_restarts_while_the_name_has_an_old_address()
    {
        string member = $"a:{TestPorts.Take(1)[0]}";
        TestNetwork network = new();
        using (IHost first = Build(network, member, more: ("Raft:Address", "127.0.0.1")))
        {
            Task starting = first.StartAsync();
            Assert.Equal(NodeHealth.Unreachable, (await first.Get<FoundingGroup>().Group.GetStatusAsync()).Nodes[0].Health);
            network.Name("a", IPAddress.Loopback);
            await starting.WaitAsync(TestGroup.Patience);
            await _log.UntilAsync($"{member} now resolves to this machine");
            await first.StopAsync();
        }

        // A single founder connects to no other, so nothing goes to the old address.
        using IHost second = Build(new TestNetwork("a=192.0.2.1"), member);
        await second.StartAsync().WaitAsync(TestGroup.Patience);

        await _log.UntilAsync($"This silo is the founding silo {member}, but that name does not resolve to this machine");
        await using FoundingGroup client = Client(network, member);
        Assert.Equal(NodeHealth.Running, (await StatusOfAsync(client)).Health);
        await second.StopAsync();
    }

    [Fact]
    public async Task A_name_that_leads_to_another_founder_gets_no_connection()
    {
        // Both have the same port, as on machines of their own, and the name of the second has the address of the first.
        int port = TestPorts.Take(1)[0];
        TestNetwork network = new("a=127.0.0.1 b=127.0.0.1");
        await using FoundingGroup founder = new(MembersOf(network, $"a:{port}", $"a:{port}"), null, _log);
        await founder.StartAsync(CancellationToken.None);
        using CancellationTokenSource stop = new();
        IFounder link = new FounderLinks(MembersOf(network, $"a:{port},b:{port}", "none"), new FounderFiles(null), stop.Token).ToSeat(2)!;

        await Repeated.UntilFailsAsync<FounderAwayException>(
            () => link.AskAsync(new StatusQuestion(), stop.Token),
            message => message == $"b:{port} cannot be reached: its name resolves to founding silo number 1, not 2");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Founders_whose_names_appear_one_by_one_and_a_further_silo_become_one_cluster()
    {
        TestNetwork network = new("host0=127.0.0.1");
        await using FoundedCluster silos = new(founders: 3, TestPorts.Take, ("Raft:Secret", TestFounders.Secret))
        {
            HostOf = static silo => $"host{silo}",
            Application = host => host.Logging.AddProvider(_log).Services.AddSingleton<MachineNetwork>(network),
        };
        Task starting = silos.StartAsync(0, 1, 2, 3);
        await _log.UntilAsync($"{silos.SelfOf(1)} cannot be reached: its name does not resolve");
        network.Name("host1", IPAddress.Loopback);
        network.Name("host2", IPAddress.Loopback);
        await starting;

        MembershipTableData list = await silos[3].Get<IMembershipTable>().ReadAllAsync(CancellationToken.None);
        Assert.Equal(4, list.Members.Count(static member => member.Item1.Status == SiloStatus.Active));
    }

    private static IPAddress AddressOf(IHost silo) => silo.Get<IOptions<EndpointOptions>>().Value.AdvertisedIPAddress;

    private static FoundingMembers MembersOf(TestNetwork network, string members, string self) =>
        FoundingMembers.Of(new RaftClusteringOptions { Members = members.Split(','), Self = self, Secret = TestFounders.Secret }, isSilo: true, TimeProvider.System, network);

    /// <summary>Asks until the founder answers, which may take longer than one question on a busy machine.</summary>
    private static async Task<NodeStatus> StatusOfAsync(FoundingGroup client)
    {
        using CancellationTokenSource deadline = new(TestGroup.Patience);
        NodeStatus status;
        do
        {
            status = (await client.Group.GetStatusAsync(deadline.Token)).Nodes[0];
        }
        while (status.Health == NodeHealth.Unreachable && !deadline.IsCancellationRequested);
        return status;
    }

    private FoundingGroup Client(TestNetwork network, string members) => new(MembersOf(network, members, "none"), null, _log);

    private IHost Build(TestNetwork network, string members, string? self = null, params (string Key, string Value)[] more)
    {
        HostApplicationBuilder builder = TestApplication.Lone(
            [("Raft:Members", members), ("Raft:Secret", TestFounders.Secret), ("Raft:Data", _directory.At("data")), .. more]);
        builder.Configuration["Raft:Self"] = self;
        builder.Services.AddSingleton<MachineNetwork>(network);
        builder.AddRaftSilo();
        builder.Logging.AddProvider(_log).SetMinimumLevel(LogLevel.None).AddFilter("RaftOrleans", LogLevel.Information);
        IHost host = builder.Build();

        // The host closes the files only if it has used them.
        host.Get<WriteAheadLog>();
        return host;
    }
}
