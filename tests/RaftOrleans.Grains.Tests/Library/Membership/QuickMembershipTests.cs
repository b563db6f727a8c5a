using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;
using Orleans.Configuration;

namespace RaftOrleans.Grains.Tests.Silos;

public sealed class QuickMembershipTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Without_LostAfter_and_Raft_clustering_the_membership_has_the_options_of_Orleans(bool isRepeated)
    {
        using IHost host = Build(TestApplication.Lone(), isFirst: false, isRepeated ? QuickMembership.UseQuickMembership : static _ => { });

        Assert.Equivalent(new ClusterMembershipOptions(), host.Get<IOptions<ClusterMembershipOptions>>().Value);
        Assert.Single(host.Services.GetServices<ClosedPorts>());
        Assert.IsType<DeadSiloStop>(host.Get<IFatalErrorHandler>());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LostAfter_replaces_other_probes_in_any_order_with_one_warning(bool isFirst)
    {
        using WatchedLog log = new();
        HostApplicationBuilder builder = TestApplication.Lone(("Raft:LostAfter", "6s"));
        builder.Logging.AddProvider(log);
        using IHost host = Build(builder, isFirst, static silo => silo.Configure<ClusterMembershipOptions>(static own => own.ProbeTimeout = TimeSpan.FromSeconds(5)));

        Assert.Equal(TimeSpan.FromSeconds(2), host.Get<IOptions<ClusterMembershipOptions>>().Value.ProbeTimeout);
        Assert.Equal(TimeSpan.FromSeconds(2), host.Get<IOptionsMonitor<ClusterMembershipOptions>>().CurrentValue.MaxProbeTimeout);
        string warning = Assert.Single(log.Take(), static line => line.StartsWith("Warning: Raft:LostAfter", StringComparison.Ordinal));
        Assert.Contains("application's ClusterMembershipOptions.ProbeTimeout = 00:00:05. Remove", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_application_keeps_its_probes_its_range_lease_and_its_handler_in_any_order(bool isFirst)
    {
        TimeSpan time = TimeSpan.FromSeconds(7);
        IFatalErrorHandler handler = Substitute.For<IFatalErrorHandler>();
        using IHost host = Build(TestApplication.Lone(), isFirst, silo => silo
            .Configure<ClusterMembershipOptions>(own => own.ProbeTimeout = time)
            .Configure<GrainDirectoryOptions>(own => own.RangeLeaseDuration = time)
            .Services.AddSingleton(handler));

        Assert.Equal(time, host.Get<IOptions<ClusterMembershipOptions>>().Value.ProbeTimeout);
        Assert.Equal(time, host.Get<IOptions<GrainDirectoryOptions>>().Value.RangeLeaseDuration);
        Assert.Same(handler, host.Get<IFatalErrorHandler>());
    }

    private static IHost Build(HostApplicationBuilder builder, bool isFirst, Action<ISiloBuilder> application)
    {
        Action[] calls = [() => builder.UseOrleans(application), () => builder.AddRaftSilo()];
        calls[isFirst ? 0 : 1]();
        calls[isFirst ? 1 : 0]();
        return builder.Build();
    }
}
