using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Connections.Security;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Links;

[Collection(nameof(ThreeSilos))]
[Tier(Tier.Gate)]
public class DirectConnectionTests(ThreeSilos silos)
{
    [Fact]
    public async Task A_group_works_by_calls_while_its_direct_connections_are_closed_and_they_come_back()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silos.Cluster.Lab);
        SiloLink[] links = LinksOf(silos.Cluster);
        await group.UntilAsync(_ => links.All(static link => link.Route.IsDirect), "all links are direct");
        await group.SetAsync("key", 1);

        Array.ForEach(links, static link => link.Route.Use(null));
        await group.SetAsync("key", 2);

        await group.UntilAsync(_ => links.All(static link => link.Route.IsDirect), "all links are direct again");
        await group.SetAsync("key", 3);
        await group.ConvergedAsync();
    }

    /// <summary>The listener runs behind TLS, so an end that bypassed it would never be understood. TestingHost has no sockets, so these silos are real.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("a secret inside that TLS")]
    public async Task The_TLS_of_an_application_covers_direct_connections(string? secret)
    {
        TlsOptions tls = new()
        {
            LocalCertificate = SharedSecret.NewCertificate(TimeProvider.System).TargetCertificate,
            OnAuthenticateAsClient = static (_, client) => client.TargetHost = "RaftOrleans",
        };
        tls.AllowAnyRemoteCertificate();
        int[] ports = TestPorts.Take(2);
        using IHost first = await StartAsync(ports[0]);
        using IHost second = await StartAsync(ports[1]);
        SiloLink[] links = [LinkOf(first, second), LinkOf(second, first)];
        await using (TestGroup group = await TestGroup.CreateAsync(first.Services.GetRequiredService<OrleansLab>(), nodes: 2))
        {
            await group.UntilAsync(_ => links.All(static link => link.Route.IsDirect), "both links are direct");
        }

        ReadRequest large = new(new byte[200_000], ReadConsistency.Stale);
        await Repeated.UntilFailsAsync<OrleansException>(
            () => first.Services.GetRequiredService<LinkCalls>().TryRead(links[0], "no node", large)!.Task,
            static message => message.StartsWith("node no node: ", StringComparison.Ordinal));
        await second.StopAsync();
        await first.StopAsync();

        static SiloLink LinkOf(IHost from, IHost to) =>
            from.Services.GetRequiredService<SiloLinks>().To(to.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress);

        Task<IHost> StartAsync(int port) => new HostBuilder().UseOrleans(silo => silo
            .UseLocalhostClustering(port, gatewayPort: 0, new IPEndPoint(IPAddress.Loopback, ports[0]))
            .AddRaftGrains()
            .Configure<PortProtection>(protection => protection.Secret = secret)
            .Configure<SiloConnectionOptions>(connections =>
            {
                connections.ConfigureSiloInboundConnection(builder => builder.UseServerTls(tls));
                connections.ConfigureSiloOutboundConnection(builder => builder.UseClientTls(tls));
            })).StartAsync();
    }

    [Fact]
    public async Task When_the_other_end_closes_the_connection_calls_fail_at_once_and_the_next_beat_finds_it_absent()
    {
        IServiceProvider silo = silos.Cluster.Host.Silos[0].ServiceProvider;
        ILocalSiloDetails self = silo.GetRequiredService<ILocalSiloDetails>();
        ISiloStatusOracle allAlive = Fake.Of<ISiloStatusOracle>((method, _) => method.Name == "get_SiloAddress" ? self.SiloAddress : false);
        using SiloLinks links =
            new(null!, silo.GetRequiredService<SiloPosts>(), null!, new SiloLoad(), allAlive, null!, TimeProvider.System);
        SiloAddress other = silos.Cluster.Host.Silos[1].SiloAddress;
        SiloLink link = links.To(other);
        LinkCall call = link.OpenCalls[1] = new LinkCall(link, "rg/n1", 1, sentAt: 0);
        Pipe pipe = new();
        await pipe.Writer.WriteAsync(DirectRecords.Hello(DirectRecords.Greeting(self.ClusterId, other, self.SiloAddress)));
        await pipe.Writer.CompleteAsync();
        await using QuietConnection connection = new() { Transport = new Ends(pipe.Reader, new Pipe().Writer) };

        await new DirectListener(self, allAlive, links, TimeProvider.System).ServeAsync(connection);

        SiloUnavailableException failure = await Assert.ThrowsAsync<SiloUnavailableException>(() => call.Task);
        Assert.EndsWith("has closed the connection", failure.Message, StringComparison.Ordinal);
        Assert.Equal((false, true, false), (link.Route.IsDirect, link.Beat(1), link.IsPresent));
    }

    [Fact]
    public async Task A_connection_that_brings_nothing_from_a_silo_that_is_present_is_given_up()
    {
        Pipe sent = new();
        await using QuietConnection connection = new() { Transport = new Ends(new Pipe().Reader, sent.Writer) };
        int dialed = 0;
        IConnectionFactory transport = Fake.Of<IConnectionFactory>(
            (_, _) => ++dialed == 1 ? new ValueTask<ConnectionContext>(connection) : throw new IOException("refused"));
        await using ServiceProvider services = new ServiceCollection().AddKeyedSingleton("silos", transport).BuildServiceProvider();
        DirectDialer dialer = ActivatorUtilities.CreateInstance<DirectDialer>(
            silos.Cluster.Host.Silos[0].ServiceProvider, services, Options.Create(new SiloConnectionOptions()));
        SiloLink link = new(SiloAddress.Zero, "other", new SiloRoute(Fake.Of<ISiloPost>(static (_, _) => Task.CompletedTask), SiloAddress.Zero), TimeProvider.System);
        dialer.Maintain(link, 1, CancellationToken.None);
        Assert.Equal(DirectRecords.Kind.Hello, DirectRecords.PeekKind((await sent.Reader.ReadAsync()).Buffer));
        Assert.False(connection.Aborted.Task.IsCompleted);

        for (int beat = 0; beat < DirectLines.MaxSilentBeats; beat++)
        {
            dialer.Maintain(link, 1, CancellationToken.None);
        }

        await connection.Aborted.Task.WaitAsync(TestGroup.Patience);
    }

    [Theory]
    [InlineData("another cluster", 0)]
    [InlineData(null, -1)]
    public async Task A_connection_for_another_cluster_or_an_earlier_process_is_refused(string? cluster, int generations)
    {
        IServiceProvider services = silos.Cluster.Host.Silos[0].ServiceProvider;
        ILocalSiloDetails self = services.GetRequiredService<ILocalSiloDetails>();
        SiloAddress receiver = SiloAddress.New(self.SiloAddress.Endpoint, self.SiloAddress.Generation + generations);
        Pipe pipe = new();
        await pipe.Writer.WriteAsync(DirectRecords.Hello(DirectRecords.Greeting(cluster ?? self.ClusterId, silos.Cluster.Host.Silos[1].SiloAddress, receiver)));
        await pipe.Writer.CompleteAsync();
        await using QuietConnection connection = new() { Transport = new Ends(pipe.Reader, new Pipe().Writer) };

        await Assert.ThrowsAsync<InvalidDataException>(() => services.GetRequiredService<DirectListener>().ServeAsync(connection));
    }

    private static SiloLink[] LinksOf(RaftCluster cluster) =>
    [
        .. from one in cluster.Host.Silos
           from other in cluster.Host.Silos
           where one != other
           select one.ServiceProvider.GetRequiredService<SiloLinks>().To(other.SiloAddress),
    ];

    /// <summary>The base class aborts on another thread, which throws if the connection is disposed first.</summary>
    private sealed class QuietConnection : DefaultConnectionContext
    {
        public TaskCompletionSource Aborted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void Abort(ConnectionAbortedException abortReason)
        {
            Transport.Input.CancelPendingRead();
            Aborted.TrySetResult();
        }
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
