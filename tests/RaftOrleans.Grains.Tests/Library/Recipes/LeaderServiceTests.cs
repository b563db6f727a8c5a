using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Recipes;

[Collection(nameof(OneSilo))]
[Tier(Tier.Gate)]
public sealed class LeaderServiceTests(OneSilo silo)
{
    [Fact]
    public async Task A_service_runs_in_one_place_is_stopped_there_and_then_started_elsewhere()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        Channel<string> told = Channel.CreateUnbounded<string>();
        await using ServiceProvider one = ServicesOf("one", group, told);
        await using ServiceProvider other = ServicesOf("other", group, told);
        IHostedService first = one.GetRequiredService<IHostedService>();
        IHostedService second = other.GetRequiredService<IHostedService>();
        await first.StartAsync(CancellationToken.None);
        Assert.Equal("one starts", await NextAsync());

        await second.StartAsync(CancellationToken.None);
        await first.StopAsync(CancellationToken.None);
        Assert.Equal("one stops", await NextAsync());
        Assert.Equal("other starts", await NextAsync());
        await second.StopAsync(CancellationToken.None);
        Assert.Equal("other stops", await NextAsync());

        async Task<string> NextAsync()
        {
            using CancellationTokenSource late = new(TestGroup.Patience);
            return await told.Reader.ReadAsync(late.Token);
        }
    }

    [Fact]
    public async Task A_service_that_fails_in_each_of_its_steps_is_started_again_and_stops_no_host()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1, machine: StateMachineRegistry.Locks);
        Attempts attempts = new();
        HostApplicationBuilder builder = TestApplication.Builder();
        builder.Services.AddSingleton<IRaftLocks>(RaftLocksTests.LocksOf(group.Lab));
        builder.Services.AddSingleton(attempts).AddSingleton<ILoggerProvider>(new FailingLogs()).AddLeaderService<Failing>("failing");
        using IHost host = builder.Build();
        await host.StartAsync();

        await attempts.Runs.Task.WaitAsync(TestGroup.Patience);
        await host.StopAsync();

        Assert.Equal((3, 2), (attempts.Created, attempts.Disposed));
    }

    [Fact]
    public void Only_a_leader_service_gets_a_lock_in_its_constructor()
    {
        ServiceCollection services = new();
        services.AddLeaderService<Worker>("worker").AddLeaderService<Worker>("other");
        using ServiceProvider provider = services.BuildServiceProvider();
        using IServiceScope scope = provider.CreateScope();

        Assert.Contains(
            "only a leader service", Assert.Throws<InvalidOperationException>(scope.ServiceProvider.GetRequiredService<IRaftLockHandle>).Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => services.AddLeaderService<Worker>("a worker"));
    }

    private static ServiceProvider ServicesOf(string place, TestGroup group, Channel<string> told)
    {
        ServiceCollection services = new();
        services.AddLogging().AddSingleton(new Place(place, told.Writer));

        // In place of the group that the silos make.
        services.AddSingleton<IRaftLocks>(RaftLocksTests.LocksOf(group.Lab));
        services.AddLeaderService<Worker>("worker");
        return services.BuildServiceProvider();
    }

    private sealed class Attempts
    {
        public int Created { get; set; }

        public int Disposed { get; set; }

        public TaskCompletionSource Runs { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Failing(Attempts attempts) : IHostedService, IAsyncDisposable
    {
        private readonly int _number = ++attempts.Created == 1 ? throw new InvalidOperationException("constructor") : attempts.Created;

        public Task StartAsync(CancellationToken cancellationToken)
        {
            cancellationToken.Register(static () => throw new InvalidOperationException("callback"));
            return _number == 2 ? throw new InvalidOperationException("start") : Task.FromResult(attempts.Runs.TrySetResult());
        }

        public Task StopAsync(CancellationToken cancellationToken) => throw new InvalidOperationException("stop");

        public ValueTask DisposeAsync() => throw new InvalidOperationException($"disposal {++attempts.Disposed}");
    }

    private sealed record Place(string Name, ChannelWriter<string> Told);

    private sealed class Worker(Place place, IRaftLockHandle held) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Assert.Equal("leader/worker", held.Name);
            place.Told.TryWrite($"{place.Name} starts");
            await Task.Delay(Timeout.InfiniteTimeSpan, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            place.Told.TryWrite($"{place.Name} stops");
        }
    }
}
