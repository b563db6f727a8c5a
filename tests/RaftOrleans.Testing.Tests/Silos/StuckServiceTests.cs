using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Testing.Tests;

/// <summary>The services of these silos and clients wait until the test is over.</summary>
[Tier(Tier.Long)]
public sealed class StuckServiceTests : IDisposable
{
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose() => _over.SetResult();

    [Fact]
    public async Task A_silo_restarts_with_its_ports_and_files_although_its_stop_and_its_disposal_hang()
    {
        await using RaftTestSilos silos = await StartAsync(services => services
            .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new Stuck(WaitAsync)).AddSingleton(_ => new Stuck(WaitAsync)));
        await silos[0].Grains.GetGrain<IVisitsGrain>("home").Add();

        // The container disposes the latest service first.
        _ = silos[0].Services.GetRequiredService<Stuck>();
        await silos.RestartAsync(silos[0]);

        Assert.Equal(1, await silos[0].Grains.GetGrain<IVisitsGrain>("home").Read());
    }

    [Fact]
    public async Task A_kill_ends_an_orderly_stop_that_blocks_its_thread()
    {
        await using RaftTestSilos silos = await StartAsync(
            services => services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new Stuck(Block)));
        Task stopping = silos.StopAsync(silos[0]);
        await _reached.Task;

        await silos.KillAsync(silos[0]);
        await stopping;
        await silos.RestartAsync(silos[0]);

        Assert.True(silos[0].IsRunning);

        Task Block()
        {
            WaitAsync().Wait();
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_disposal_deletes_the_disks_although_the_services_of_a_silo_and_a_client_hang()
    {
        RaftTestSilos silos = await StartAsync(AddStuck, new() { ConfigureClient = client => AddStuck(client.Services) });
        await silos.ConnectClientAsync();

        await silos.DisposeAsync();

        Assert.False(Directory.Exists(silos.Hosts.DataOf(0)));

        void AddStuck(IServiceCollection services) => services.AddHostedService(_ => new Stuck(WaitAsync));
    }

    private static Task<RaftTestSilos> StartAsync(Action<IServiceCollection> atFirstStart, RaftTestOptions? options = null)
    {
        int starts = 0;
        return RaftTestSilos.StartAsync(1, Configure, options);

        void Configure(ISiloBuilder silo)
        {
            silo.AddRaftGrainStorageAsDefault();
            if (++starts == 1)
            {
                atFirstStart(silo.Services);
            }
        }
    }

    private Task WaitAsync()
    {
        _reached.TrySetResult();
        return _over.Task;
    }

    private sealed class Stuck(Func<Task> wait) : ILifecycleParticipant<ISiloLifecycle>, IHostedService, IAsyncDisposable
    {
        public void Participate(ISiloLifecycle lifecycle) =>
            lifecycle.Subscribe(nameof(Stuck), ServiceLifecycleStage.Active, StartAsync, StopAsync);

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => wait();

        public ValueTask DisposeAsync() => new(wait());
    }
}
