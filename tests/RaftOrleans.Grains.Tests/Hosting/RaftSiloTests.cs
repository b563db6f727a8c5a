using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Grains.Tests.Typed;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class RaftSiloTests
{
    [Fact]
    public async Task An_application_becomes_a_silo_with_files_groups_and_recipes()
    {
        using TemporaryDirectory directory = new();
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(
            [new("Raft:Name", "alone"), new("Raft:Data", directory.Path), new("Raft:Port", $"{TestPorts.Take(1)[0]}"), new("Raft:GatewayPort", "0")]);
        builder.AddRaftSilo();
        builder.AddRaftConfiguration(nodes: 1);
        builder.Services.AddRaftGroup<Hall>("opera").AddRaftCounter("orders", nodes: 1);
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        using IHost host = builder.Build();
        await host.StartAsync();

        Assert.True((await host.Services.GetRequiredService<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"))).IsNew);
        Assert.Equal(5, await host.Services.GetRequiredService<IRaftCounter>().AddAsync(5));
        await host.Services.GetRequiredService<IRaftConfiguration>().SetAsync("Limits:Seats", 7);
        Assert.Equal(["opera", "orders", "raft-configuration"], await host.Services.GetRequiredService<IRaftGroups>().GetGroupsAsync());
        Assert.Equal("alone", host.Services.GetRequiredService<ILocalSiloDetails>().Name);

        // What can break a group is not among the services of an application.
        Assert.Null(host.Services.GetService<OrleansLab>());
        Assert.Null(host.Services.GetService<ILab>());
        await host.StopAsync();
    }

    [Fact]
    public void All_errors_are_named_at_once_with_key_value_and_what_is_allowed()
    {
        OrleansConfigurationException refusal = Assert.Throws<OrleansConfigurationException>(() => Add(
            ("Raft:Port", "many"), ("Raft:Prot", "5"), ("Raft:Members:0", "a"), ("Raft:Members:1", "127.0.0.1:5001"), ("Raft:Cluster", "shared"), ("Raft:Silos", "0")));

        foreach (string error in new[]
        {
            "Raft:Port is 'many'; it must be a whole number",
            "Raft:Prot is not a setting; the settings are Name, Data, Engine, EngineMemory, Address, Port, GatewayPort, Silos, LostAfter, ",
            "Cluster, Members, Self, Seat, AllowFounding, Secret, ProtectPorts, AllowFaults",
            "Raft:Members has 'a'; each must be host:port with a port from 1 to 65535",
            "Raft:Cluster is 'shared'; it must be either a directory or Members, not both",
            "Raft:Silos is '0'; it must be 1 to 1000",
            "Raft:Data is not set; it must be the directory for the disks of the silo's nodes; only a lone silo can keep them in memory",
        })
        {
            Assert.Contains(error, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_wrong_member_is_reported_by_the_key_that_the_user_wrote() => Assert.Contains(
        "Orleans:Clustering:Members has 'a'; each must be host:port",
        Assert.Throws<OrleansConfigurationException>(() => Add(("Orleans:Clustering:ProviderType", "Raft"), ("Orleans:Clustering:Members:0", "a"))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_lone_silo_stays_on_loopback() => Assert.Contains(
        "Raft:Address is '10.0.0.1', and the silo is alone; the address must be a loopback address",
        Assert.Throws<OrleansConfigurationException>(() => Add(("Raft:Address", "10.0.0.1"))).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Members_on_one_machine_get_ports_and_names_that_differ()
    {
        RaftSiloSettings settings = Make(
            ("Raft:Members:0", "127.0.0.1:5001"), ("Raft:Members:1", "127.0.0.1:5002"), ("Raft:Self", "127.0.0.1:5002"), ("Raft:Data", "data"));

        Assert.Equal((5102, 5202, $"{Environment.MachineName}-5102"), (settings.Port, settings.GatewayPort, settings.Name));
        Assert.Equal(IPAddress.Loopback, settings.Address);
    }

    [Fact]
    public void What_the_section_of_Orleans_says_counts_where_the_own_one_is_silent()
    {
        RaftSiloSettings settings = Make(("Orleans:Name", "one"), ("Orleans:Endpoints:SiloPort", "5001"), ("Raft:GatewayPort", "0"));

        Assert.Equal(new RaftSiloSettings("one", IPAddress.Loopback, 5001, 0, IsClustered: false), settings);
    }

    [Fact]
    public void The_address_of_a_silo_follows_from_members_in_the_section_of_Orleans_too() => Assert.Equal(
        IPAddress.Parse("10.0.0.2"),
        Make(
            ("Orleans:Clustering:ProviderType", "Raft"), ("Orleans:Clustering:Members", "10.0.0.1:5001, 10.0.0.2:5001"),
            ("Orleans:Clustering:Self", "10.0.0.2:5001"), ("Raft:Data", "data")).Address);

    [Fact]
    public async Task A_silo_does_not_share_its_ports_with_another_process()
    {
        using TcpListener silo = new(IPAddress.Loopback, 0);
        using TcpListener gateway = new(IPAddress.Loopback, 0);
        silo.Start();
        gateway.Start();
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(
            [new("Raft:Port", PortOf(silo)), new("Raft:GatewayPort", PortOf(gateway)), new("Raft:AllowInMemory", "true")]);
        builder.AddRaftSilo();
        builder.Logging.ClearProviders();
        using IHost host = builder.Build();

        OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => host.StartAsync());

        Assert.Equal(
            $"the silo cannot start, because another process uses 127.0.0.1:{PortOf(silo)}; choose another port with Raft:Port;"
            + $" and another process uses 127.0.0.1:{PortOf(gateway)}; choose another port with Raft:GatewayPort",
            refusal.Message);

        static string PortOf(TcpListener listener) => $"{((IPEndPoint)listener.LocalEndpoint).Port}";
    }

    private static RaftSiloSettings Make(params (string Key, string Value)[] settings)
    {
        List<string> errors = [];
        IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection(Pairs(settings)).Build();
        RaftSiloSettings made = RaftSiloSettings.Make(new RaftSiloKeys(configuration, errors).Read(), configuration, errors);
        Assert.Empty(errors);
        return made;
    }

    private static void Add(params (string Key, string Value)[] settings)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(Pairs(settings));
        builder.AddRaftSilo();
    }

    private static IEnumerable<KeyValuePair<string, string?>> Pairs((string Key, string Value)[] settings) =>
        settings.Select(static setting => KeyValuePair.Create(setting.Key, (string?)setting.Value));
}
