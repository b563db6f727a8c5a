using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;
using RaftOrleans.Testing;

namespace RaftOrleans.Grains.Tests.Recipes;

/// <summary>The shared configuration in the host of an application.</summary>
[Tier(Tier.Gate)]
public sealed class RaftConfigurationTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly WatchedLog _log = new();
    private Action<HostApplicationBuilder>? _more;

    public void Dispose()
    {
        _directory.Dispose();
        _log.Dispose();
    }

    [Fact]
    public async Task Options_follow_the_values_and_neither_a_bad_one_nor_a_callback_stops_the_host()
    {
        using IHost host = await StartAsync();
        IRaftConfiguration shared = host.Get<IRaftConfiguration>();
        IOptionsMonitor<Limits> limits = host.Get<IOptionsMonitor<Limits>>();
        await shared.SetAsync("Limits", new { Seats = 7, Names = new[] { "bob" } });
        await ApplicationCluster.UntilAsync(() => limits.CurrentValue is { Seats: 7, Names: ["bob"] }, "the options have changed");

        foreach ((string bad, string reason) in new[] { ("1O", "Limits:Seats"), ("-1", "too few") })
        {
            await shared.SetAsync("Limits:Seats", bad);
            await UntilHealthAsync(host, HealthStatus.Degraded, reason);
            Assert.Equal((bad, 7), (host.Get<IConfiguration>()["Limits:Seats"], limits.CurrentValue.Seats));
        }

        // Health names a rejected value before the callbacks of that change run, so this callback may also get the earlier options.
        using (limits.OnChange(static seen => throw new InvalidOperationException($"my callback got {seen.Seats}")))
        {
            await shared.SetAsync("Limits:Seats", 8);
            await UntilHealthAsync(host, HealthStatus.Degraded, "my callback got 8");
            Assert.Equal(8, limits.CurrentValue.Seats);
        }

        await shared.RemoveAsync("limits");
        await UntilHealthAsync(host, HealthStatus.Healthy, "");
        Assert.Equal(5, limits.CurrentValue.Seats);
        Assert.False(host.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("10", 10, HealthStatus.Healthy)]
    [InlineData("1O", 5, HealthStatus.Degraded)]
    [InlineData("-1", 5, HealthStatus.Degraded)]
    public async Task A_hosted_service_finds_the_valid_values_in_its_constructor(string stored, int seats, HealthStatus health)
    {
        using (IHost first = await StartAsync())
        {
            await first.Get<IRaftConfiguration>().SetAsync("Limits", new { Seats = stored, Names = new[] { "bob" } });
            await first.StopAsync();
        }

        using IHost host = await StartAsync();

        Assert.Equal(seats, host.Get<Reader>().Seats);
        Assert.Equal(["bob"], host.Get<IOptions<Limits>>().Value.Names);
        Assert.Equal(health, (await HealthAsync(host)).Status);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_startup_task_finds_the_values()
    {
        List<string?> seen = [];
        _more = builder => builder.UseOrleans(silo => silo.AddStartupTask((services, _) =>
        {
            seen.Add(services.GetRequiredService<IConfiguration>()["Limits:Seats"]);
            return services.GetRequiredService<IRaftConfiguration>().SetAsync("Limits:Seats", 10, CancellationToken.None);
        }));

        for (int start = 0; start < 2; start++)
        {
            using IHost host = await StartAsync();
            await host.StopAsync();
        }

        Assert.Equal(["5", "10"], seen);
    }

    [Fact]
    public async Task A_later_lifetime_is_refused()
    {
        _more = static builder => builder.Services.AddSingleton<IHostLifetime, TestLifetime>();
        using IHost host = Build();

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Matches("AddRaftConfiguration after that line", refusal.Message);
    }

    [Fact]
    public async Task Neither_an_early_reader_nor_a_concurrent_start_leaves_a_service_with_local_values()
    {
        using (IHost first = await StartAsync())
        {
            await first.Get<IRaftConfiguration>().SetAsync("Limits:Seats", 10);
            await first.StopAsync();
        }

        _more = static builder => builder.Services.Configure<HostOptions>(static host => host.ServicesStartConcurrently = true);
        using IHost host = Build();
        Assert.Equal(5, host.Get<IOptions<Limits>>().Value.Seats);
        await host.StartAsync();

        Assert.Equal(10, host.Get<Reader>().Seats);
        await host.StopAsync();
    }

    [Fact]
    public async Task Options_that_fail_their_validation_stop_the_silo_in_order()
    {
        using IHost host = Build(("Limits:Seats", "0"));

        await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Equal(SiloStatus.Dead, host.Get<ISiloStatusOracle>().CurrentStatus);
    }

    [Fact]
    public async Task Without_a_majority_the_silo_starts_and_hosted_services_wait()
    {
        using (IHost first = await StartAsync())
        {
            await first.Get<IRaftConfiguration>().SetAsync("Limits:Seats", 10);
            await GroupOf(first).CrashAsync(NodeId.Of(1));
            await first.StopAsync();
        }

        using IHost host = Build();
        Task start = host.StartAsync();

        await _log.UntilAsync("waits for the shared configuration");
        Assert.False(start.IsCompleted);
        await GroupOf(host).RestartAsync(NodeId.Of(1));
        await start.WaitAsync(TestGroup.Patience);
        Assert.Equal(10, host.Get<Reader>().Seats);
        await host.StopAsync();

        static ILabGroup GroupOf(IHost host) => host.Get<SiloLab>().Lab.Group(RaftRecipes.ConfigurationGroup);
    }

    [Fact]
    public async Task Hosted_services_wait_for_a_restore_at_the_first_start()
    {
        string backup = _directory.At("shop.backup");
        using (IHost first = await StartAsync())
        {
            await first.Get<IRaftConfiguration>().SetAsync("Limits:Seats", 10);
            await first.Get<IRaftBackup>().SaveAsync(backup);
            await first.StopAsync();
        }

        using IHost host = await StartAsync(("Raft:Data", _directory.At("empty")), ("Raft:Backup:Restore", backup));

        Assert.Equal(10, host.Get<Reader>().Seats);
        await host.StopAsync();
    }

    [Fact]
    public async Task The_first_silo_of_a_new_cluster_does_not_wait_for_the_others()
    {
        using IHost host = await StartAsync(("Raft:Cluster", _directory.At("cluster")), ("Raft:Silos", "3")).WaitAsync(TestGroup.Patience);

        Assert.Empty(await host.Get<IRaftGroups>().GetGroupsAsync());
        await host.StopAsync();
    }

    [Theory]
    [InlineData("service configuration silo")]
    [InlineData("silo service configuration")]
    [InlineData("configuration service client")]
    [InlineData("service client configuration")]
    public void Orleans_starts_first_and_the_services_last_in_every_order_of_the_lines(string lines)
    {
        HostApplicationBuilder builder = TestApplication.Lone();
        foreach (string line in lines.Split(' '))
        {
            _ = line switch
            {
                "service" => (object)builder.Services.AddHostedService<Reader>(),
                "configuration" => builder.AddRaftConfiguration(),
                "silo" => builder.AddRaftSilo(),
                _ => builder.UseOrleansClient(static client => client.UseLocalhostClustering(TestPorts.Take(1)[0]).AddRaftGrains()),
            };
        }

        using IHost host = builder.Build();
        Type[] started = [.. host.Get<IEnumerable<IHostedService>>().Select(static service => service.GetType())];

        Assert.Equal((typeof(FirstServices), typeof(FirstServices)), (host.Get<IHostLifetime>().GetType(), started[0]));
        Assert.DoesNotContain(started, OrleansCode.Declares);
        Assert.NotEmpty(host.Services.GetKeyedServices<IHostedService>(nameof(FirstServices)));
    }

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Get<HealthCheckService>().CheckHealthAsync(static check => check.Name == "raft configuration values")).Entries.Single().Value;

    private static async Task UntilHealthAsync(IHost host, HealthStatus status, string text) => Assert.True(
        await host.Get<SiloLab>().Lab.WaitUntilAsync(
            async () => await HealthAsync(host) is var health && health.Status == status && health.Description!.Contains(text, StringComparison.Ordinal),
            TestGroup.Patience),
        (await HealthAsync(host)).Description);

    private async Task<IHost> StartAsync(params (string, string)[] settings)
    {
        IHost host = Build(settings);
        await host.StartAsync();
        return host;
    }

    private IHost Build(params (string, string)[] settings)
    {
        HostApplicationBuilder builder = TestApplication.Lone(
            [("Raft:Data", _directory.At("data")), ("Raft:AllowFaults", "true"), ("Limits:Seats", "5"), .. settings]);
        builder.Logging.AddProvider(_log);
        builder.Services.AddSingleton<Reader>().AddHostedService(static services => services.GetRequiredService<Reader>());
        builder.AddRaftSilo();
        builder.AddRaftConfiguration(nodes: 1);
        builder.Services.AddOptions<Limits>().BindConfiguration("Limits").Validate(static limits => limits.Seats > 0, "too few").ValidateOnStart();
        _more?.Invoke(builder);
        return builder.Build();
    }

    private sealed class Limits
    {
        public int Seats { get; set; }

        public IList<string> Names { get; set; } = [];
    }

    private sealed class Reader(IOptions<Limits> limits) : IHostedService
    {
        public int Seats { get; } = limits.Value.Seats;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
