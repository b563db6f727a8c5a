using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using RaftOrleans.Consensus;
using RaftOrleans.Grains;
using RaftOrleans.Lab;

namespace RaftOrleans.Testing.Tests;

public sealed class SetupTests
{
    private static readonly RaftTestOptions Changed = new()
    {
        Raft = static raft => raft with { PreVote = false },
        ConfigureHost = static host => host.Configuration["Raft:SnapshotEntries"] = "77",
    };

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_set_up_can_differ_between_silos_in_both_clusters()
    {
        RaftTestOptions options = new() { ConfigureSilo = static (silo, number) => silo.Services.AddSingleton(new Version(number, 0)) };
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(2, options: options);
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(options, silos: 2);

        Assert.Equal([0, 1], silos.Select(static silo => NumberOf(silo.Services)));
        Assert.Equal([0, 1], cluster.Host.Silos.Select(static silo => NumberOf(silo.ServiceProvider)).Order());

        static int NumberOf(IServiceProvider silo) => silo.GetRequiredService<Version>().Major;
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Startup_code_runs_without_its_ports_disks_and_clustering_and_with_a_fake_provider()
    {
        string production = Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString());
        FakeDatabase fake = new();
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(2, fake.AddTo, new()
        {
            ConfigureHost = host => host
                .AddRaftSilo(raft => (raft.Data, raft.Name, raft.Secret, raft.ProtectPorts) = (production, "shop", new('s', 16), true))
                .UseOrleans(static silo => silo.AddRaftGrainStorageAsDefault().UseLocalhostClustering().Services.AddRaftCounter("visits")),
            ConfigureClient = static client => client.Services.AddRaftCounter("visits"),
        });
        IClusterClient client = await silos.ConnectClientAsync();

        await client.GetGrain<ICounterGrain>("visits").Increment();

        Assert.Single(fake.Rows);
        Assert.NotNull(client.ServiceProvider.GetKeyedService<IRaftCounter>("visits"));
        Assert.False(Directory.Exists(production));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Options_and_configuration_reach_the_groups_of_silos()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1, AddProviders, Changed);
        await RequireChangedAsync(silos[0].Services.GetRequiredService<IRaftGroups>());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Options_and_configuration_reach_the_groups_on_the_TestingHost()
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync(Changed, configureSilo: AddProviders);
        await RequireChangedAsync(cluster.GetService<IRaftGroups>());
    }

    [Theory]
    [InlineData(null, 10_000)]
    [InlineData(1_000_000, 1_000_000)]
    public void The_cache_of_locations_is_small_unless_the_application_sets_its_size(int? chosen, int expected)
    {
        using TestSetup setup = new(silos: 1, new RaftTestOptions());
        ServiceCollection services = [];
        setup.AddTo(services.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = chosen ?? directory.CacheSize));

        using ServiceProvider silo = services.BuildServiceProvider();

        Assert.Equal(expected, silo.GetRequiredService<IOptions<GrainDirectoryOptions>>().Value.CacheSize);
    }

    [Theory]
    [InlineData(true, 30, 30)]
    [InlineData(false, 5, 0.5)]
    public void Only_under_a_debugger_a_join_and_an_activation_get_half_an_hour(bool isDebugged, double join, double activation)
    {
        using TestSetup setup = new(1, new RaftTestOptions { IsDebugged = () => isDebugged });
        ServiceCollection services = new();

        setup.AddTo(services.AddOptions());

        using ServiceProvider silo = services.BuildServiceProvider();
        Assert.Equal(join, silo.GetRequiredService<IOptions<ClusterMembershipOptions>>().Value.MaxJoinAttemptTime.TotalMinutes);
        Assert.Equal(activation, silo.GetRequiredService<IOptions<GrainCollectionOptions>>().Value.ActivationTimeout.TotalMinutes);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Invalid_options_stop_the_start()
    {
        RaftTestOptions argument = new() { Raft = static raft => raft with { HeartbeatInterval = TimeSpan.FromHours(1) } };
        RaftTestOptions setting = new() { ConfigureHost = static host => host.Configuration["Raft:PreVote"] = "perhaps" };

        Assert.Matches("HeartbeatInterval", await FailureAsync<LabException>(RaftTestSilos.StartAsync(1, AddProviders, argument)));
        Assert.Matches("HeartbeatInterval", await FailureAsync<LabException>(RaftTestCluster.StartAsync(argument)));
        Assert.Matches("is 'perhaps'", await FailureAsync<OrleansConfigurationException>(RaftTestSilos.StartAsync(options: setting)));
        Assert.Matches("is 'perhaps'", await FailureAsync<OrleansConfigurationException>(RaftTestCluster.StartAsync(setting)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_start_that_hangs_ends_at_its_timeout_with_the_cause()
    {
        string[] failures = await Task.WhenAll(
            FailureAsync<TimeoutException>(RaftTestSilos.StartAsync(1, options: Hanging())),
            FailureAsync<TimeoutException>(RaftTestCluster.StartAsync(Hanging())));

        Assert.All(failures, static failure => Assert.Matches("(?s)waited 15 s for the start of.*0 waits for a startup task", failure));

        // The timeout elapses when the silo has reached its startup task, however long the machine takes for that.
        static RaftTestOptions Hanging()
        {
            FakeTimeProvider clock = new();
            TimeSpan timeout = TimeSpan.FromSeconds(15);
            return new() { Timeout = timeout, TimeoutClock = clock, ConfigureSilo = (silo, _) => silo.AddStartupTask(HangAsync) };

            async Task HangAsync(IServiceProvider services, CancellationToken cancellation)
            {
                // The silo's own checks belong to this stage too, and the message would name them while they run.
                SiloLifecycle lifecycle = services.GetServices<ILifecycleParticipant<ISiloLifecycle>>().OfType<SiloLifecycle>().Single();
                await lifecycle.BeginEarlyAsync(SiloSteps.Checks, cancellation);
                await HostClock.UntilAsync(() => lifecycle.StartWaits == SiloSteps.Work.Waits, cancellation);
                await Task.Run(() => clock.Advance(timeout), CancellationToken.None);
                await new TaskCompletionSource().Task;
            }
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Neither_a_silo_nor_a_client_takes_the_signals_of_the_process()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(1);
        IServiceProvider[] hosts = [silos[0].Services, (await silos.ConnectClientAsync()).ServiceProvider];

        Assert.All(hosts, static host => Assert.IsNotType<ConsoleLifetime>(host.GetRequiredService<IHostLifetime>()));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_restart_without_a_majority_names_the_missing_silos_and_the_cuts()
    {
        await using RaftTestSilos silos = await RaftTestSilos.StartAsync(3);
        await silos.KillAsync(silos[0], silos[1]);
        silos.Cut([silos[0]], [silos[2]], oneWay: true);
        silos.Timeout = TimeSpan.FromSeconds(2);

        Assert.Matches(
            "(?s)the start of silo-0, which needs 2 of the founding silos.*silo-1 was killed.*Cuts:\n  silo-0 to silo-2\n",
            await FailureAsync<TimeoutException>(silos.RestartAsync(silos[0])));

        silos.Timeout = TimeSpan.FromMinutes(1);
        await silos.HealAsync();
        await silos.RestartAsync(silos[0], silos[1]);
        await silos.WaitUntilHealthyAsync();
    }

    private static void AddProviders(ISiloBuilder silo) => silo.AddRaftGrainStorageAsDefault().AddRaftGrainDirectory("own");

    private static async Task RequireChangedAsync(IRaftGroups groups)
    {
        IReadOnlyList<string> names = await groups.GetGroupsAsync();
        Assert.InRange(names.Count, 5, 6);
        foreach (string name in names)
        {
            // As in production, the configuration leaves a grain directory alone.
            RaftOptions options = await groups.Group(name).GetOptionsAsync();
            Assert.Equal((false, !name.EndsWith("own", StringComparison.Ordinal)), (options.PreVote, options.SnapshotEntries == 77));
        }
    }

    private static async Task<string> FailureAsync<T>(Task failing)
        where T : Exception => (await Assert.ThrowsAsync<T>(() => failing)).Message;
}
