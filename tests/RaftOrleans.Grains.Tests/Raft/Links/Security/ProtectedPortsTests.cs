using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using RaftOrleans.Grains.Tests.Typed;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Security;

[Tier(Tier.Gate)]
public sealed class ProtectedPortsTests : IDisposable
{
    private const string Secret = "the secret of this cluster";

    private readonly WatchedLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task One_setting_protects_silos_their_direct_connections_and_clients()
    {
        await using FoundedCluster silos = new(founders: 1, TestPorts.Take, ("Raft:Silos", "2"), ("Raft:Secret", Secret));
        silos.Application = host => host.Logging.AddProvider(_log).SetMinimumLevel(LogLevel.Warning).Services.AddRaftGroup<Hall>("opera", nodes: 2);
        await silos.StartAsync(0, 1);
        (IHost first, IHost second) = (silos[0], silos[1]);
        using IHost client = Client(("Raft:Secret", Secret));
        using IHost unprotected = Client(("Orleans:Clustering:Secret", Secret), ("Raft:ProtectPorts", "false"));

        Assert.DoesNotContain(_log.Take(), static line => line.Contains("connection", StringComparison.OrdinalIgnoreCase));
        await client.StartAsync();
        Assert.True((await client.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "eve"))).IsNew);
        SiloLink[] links = [LinkOf(first, second), LinkOf(second, first)];
        await silos.UntilAsync(() => links.All(static link => link.Route.IsDirect), "the links are direct");
        Assert.False((await second.Get<IRaftGroup<Hall>>().SendAsync(new Reserve("A1", "bob"))).IsNew);

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => unprotected.StartAsync());
        Assert.StartsWith("the silo requires the secret", Assert.IsType<AuthenticationException>(refusal.GetBaseException()).Message, StringComparison.Ordinal);
        await _log.UntilAsync("was rejected: it does not use the secret");
        Assert.Equal(PortGreeting.Protected.ToArray(), await AnswerAsync(silos.PortOf(0), DirectRecords.Hello("a direct connection")));

        await client.StopAsync();
        await silos.StopAsync(1);

        static SiloLink LinkOf(IHost from, IHost to) => from.Get<SiloLinks>().To(to.Get<ILocalSiloDetails>().SiloAddress);

        IHost Client(params (string Key, string Value)[] settings)
        {
            HostApplicationBuilder builder = TestApplication.Builder(
                [("Orleans:Clustering:ProviderType", "Raft"), ("Orleans:Clustering:Members", silos.Members), .. settings]);
            int attempts = 0;
            builder.UseOrleansClient(orleans => orleans.AddRaftGrains().UseConnectionRetryFilter(
                (failure, _) => Task.FromResult(failure.GetBaseException() is not AuthenticationException && ++attempts < 20)));
            builder.Services.AddRaftGroup<Hall>("opera", nodes: 2);
            return builder.Build();
        }
    }

    [Theory]
    [InlineData("true", "", "Raft:Secret is not set; to protect the ports it must have at least 16 characters")]
    [InlineData("", "short", "Raft:Secret has 5 characters")]
    [InlineData("maybe", Secret, "Raft:ProtectPorts is 'maybe'")]
    public async Task A_silo_or_client_whose_ports_cannot_be_protected_does_not_start(string protect, string secret, string message)
    {
        Action<HostApplicationBuilder>[] setups =
        [
            static builder => builder.AddRaftSilo(),
            static builder => builder.UseOrleans(static silo => silo.UseLocalhostClustering(TestPorts.Take(1)[0], gatewayPort: 0).AddRaftGrains()),
            static builder => builder.UseOrleansClient(static client => client.UseLocalhostClustering(TestPorts.Take(1)[0]).AddRaftGrains()),
        ];
        foreach (Action<HostApplicationBuilder> setUp in setups)
        {
            OrleansConfigurationException refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(async () =>
            {
                HostApplicationBuilder builder =
                    TestApplication.Lone(("Raft:ProtectPorts", protect), ("Raft:Secret", secret), ("Raft:Silos", "1"));
                setUp(builder);
                using IHost host = builder.Build();
                await host.StartAsync();
            });
            Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_silo_that_meets_an_open_cluster_names_the_line_with_which_it_joins()
    {
        (string, string) open = ("Raft:ProtectPorts", "false");
        await using FoundedCluster silos = new(founders: 1, TestPorts.Take, ("Raft:Secret", Secret));
        await silos.StartAsync(0, [open]);

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => silos.StartAsync(1));

        Assert.Contains("set Raft:ProtectPorts=false for a rolling upgrade", refusal.Message, StringComparison.Ordinal);
        Assert.Single((await silos[0].Get<IMembershipTable>().ReadAllAsync(CancellationToken.None)).Members);
        await silos.StartAsync(1, [open]);
    }

    [Theory]
    [InlineData("Raft:Secret", null, true)]
    [InlineData("Orleans:Clustering:Secret", null, true)]
    [InlineData("Raft:Secret", "false", false)]
    [InlineData("Other:Secret", null, false)]
    public void A_secret_protects_a_silo_and_a_client_unless_they_ask_to_stay_open(string key, string? protect, bool isProtected)
    {
        Action<HostApplicationBuilder>[] setups =
            [static builder => builder.AddRaftSilo(), static builder => builder.UseOrleans(), static builder => builder.UseOrleansClient()];
        foreach (Action<HostApplicationBuilder> setUp in setups)
        {
            HostApplicationBuilder builder = TestApplication.Builder(
                ("Orleans:Clustering:ProviderType", "Raft"), ("Orleans:Clustering:Members", "127.0.0.1:1"), ("Raft:Data", "unused"),
                (key, Secret), ("Raft:ProtectPorts", protect ?? ""));
            setUp(builder);
            using IHost host = builder.Build();

            Assert.Equal(isProtected, host.Get<PortSecret>().Value is not null);
        }
    }

    [Fact]
    public void A_silo_with_unprotected_ports_that_other_machines_reach_is_refused()
    {
        Assert.Matches(
            "reaches 192.0.2.1:11111 or 192.0.2.1:30000 could .* set Raft:Secret .* Raft:ProtectPorts=false",
            RefusalOf("192.0.2.1", static _ => { }));
        Assert.Contains(
            "reaches 0.0.0.0:5 could",
            RefusalOf("127.0.0.1", static silo => silo.Configure<EndpointOptions>(
                static ports => ports.GatewayListeningEndpoint = new IPEndPoint(IPAddress.Any, 5))),
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_silo_on_loopback_with_the_secret_with_its_own_TLS_or_open_on_request_is_accepted()
    {
        Assert.Null(RefusalOf("127.0.0.1", static _ => { }));
        Assert.Null(RefusalOf("192.0.2.1", static silo => silo.UseRaftSecret(Secret)));
        Assert.Null(RefusalOf("192.0.2.1", static silo => silo.UseTls(SharedSecret.NewCertificate(TimeProvider.System).TargetCertificate)));
        Assert.Null(RefusalOf("192.0.2.1", static _ => { }, ("Raft:ProtectPorts", "false")));
    }

    private static async Task<byte[]> AnswerAsync(int port, byte[] sent)
    {
        using TcpClient caller = new();
        await caller.ConnectAsync(IPAddress.Loopback, port);
        NetworkStream stream = caller.GetStream();
        await stream.WriteAsync(sent);
        byte[] answer = new byte[PortGreeting.Size];
        await stream.ReadExactlyAsync(answer);
        return answer;
    }

    /// <summary>The silo is not started, so nothing listens on the address.</summary>
    private static string? RefusalOf(string address, Action<ISiloBuilder> configure, params (string, string)[] settings)
    {
        HostApplicationBuilder builder = TestApplication.Builder(settings);
        builder.UseOrleans(silo => configure(silo.AddRaftGrains().Configure<EndpointOptions>(ports => ports.AdvertisedIPAddress = IPAddress.Parse(address))));
        using IHost host = builder.Build();
        return Record.Exception(ActivatorUtilities.CreateInstance<OpenPortCheck>(host.Services).Check)?.Message;
    }
}
