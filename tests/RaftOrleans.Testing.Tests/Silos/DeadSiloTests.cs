using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Configuration;

namespace RaftOrleans.Testing.Tests;

/// <summary>What the application does, as a service outside the cluster sees it.</summary>
public sealed class Outside
{
    private int _retries;

    public TaskCompletionSource Shipping { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentQueue<string> Refunds { get; } = new();

    public int Retries => Volatile.Read(ref _retries);

    public async Task RetryAsync(ILogger logger, CancellationToken stop = default)
    {
        while (!stop.IsCancellationRequested)
        {
            logger.Log(LogLevel.Warning, default, "retry", null, static (text, _) => text);
            Interlocked.Increment(ref _retries);
            await Task.Delay(5, CancellationToken.None);
        }
    }
}

[Alias("Order")]
public interface IOrderGrain : IGrainWithStringKey
{
    [Alias("Buy")]
    Task Buy();

    /// <summary>Never answers.</summary>
    [Alias("Ship")]
    Task Ship();

    [Alias("BeginRetries")]
    Task BeginRetries();
}

public sealed class OrderGrain(Outside outside, ILogger<OrderGrain> logger) : Grain, IOrderGrain
{
    public async Task Buy()
    {
        try
        {
            await GrainFactory.GetGrain<IOrderGrain>("parcel").Ship();
        }
        catch (Exception)
        {
            outside.Refunds.Enqueue("grain");
        }
    }

    public Task Ship()
    {
        outside.Shipping.TrySetResult();
        return new TaskCompletionSource().Task;
    }

    public Task BeginRetries()
    {
        outside.RetryAsync(logger).Ignore();
        return Task.CompletedTask;
    }
}

[Alias("Checkout")]
public interface ICheckoutGrain : IGrainWithIntegerKey
{
    /// <summary>Never answers.</summary>
    [Alias("Pay")]
    Task Pay();
}

[StatelessWorker]
public sealed class CheckoutGrain(Outside outside) : Grain, ICheckoutGrain
{
    public Task Pay()
    {
        outside.Shipping.TrySetResult();
        return new TaskCompletionSource().Task;
    }
}

/// <summary>Each test looks again after another silo has started, which takes far longer than a turn or a retry.</summary>
public sealed class DeadSiloTests
{
    private readonly Outside _outside = new();
    private readonly ConcurrentQueue<string> _logs = new();

    [Fact]
    public void The_scheduler_of_Orleans_can_be_held() => Assert.True(HeldGrains.IsPossible);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_killed_grain_catches_nothing_and_retries_nothing()
    {
        await using RaftTestSilos silos = await StartAsync(1);
        await silos[0].Grains.GetGrain<IOrderGrain>("retries").BeginRetries();
        Task buying = silos[0].Grains.GetGrain<IOrderGrain>("order").Buy();
        await _outside.Shipping.Task;

        await silos.KillAsync(silos[0]);
        (int retries, int logs) = (_outside.Retries, _logs.Count(IsRetry));
        await silos.RestartAsync(silos[0]);

        await Assert.ThrowsAnyAsync<OrleansException>(() => buying);
        Assert.Empty(_outside.Refunds);
        Assert.Equal((retries, logs), (_outside.Retries, _logs.Count(IsRetry)));
        Assert.Matches(@"^ *\d+\.\d+ s  silo-0  Warning: retry$", _logs.First(IsRetry));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_stateless_worker_that_a_late_call_has_started_does_not_keep_a_killed_silo_from_ending()
    {
        await using RaftTestSilos silos =
            await StartAsync(1, static silo => silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, LateCall>());

        await silos.KillAsync(silos[0]);

        Assert.True(_outside.Shipping.Task.IsCompleted);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_test_that_waits_for_a_lock_through_a_killed_silo_gets_a_failure()
    {
        await using RaftTestSilos silos = await StartAsync(1, static silo => silo.Services.AddRaftLocks());
        IRaftLocks locks = silos[0].Services.GetRequiredService<IRaftLocks>();
        await locks.AcquireAsync("order");
        Task waiting = locks.AcquireAsync("order");

        await silos.KillAsync(silos[0]);

        Task[] calls = [waiting, locks.AcquireAsync("parcel")];
        await Task.WhenAll(calls).WaitAsync(silos.Timeout).ConfigureAwait(
            ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        Assert.All(calls, static call => Assert.IsType<TimeoutException>(call.Exception?.InnerException));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_call_of_a_killed_hosted_service_stays_unanswered()
    {
        await using RaftTestSilos silos = await StartAsync(1, static silo => silo.Services.AddHostedService<Buyer>());
        await _outside.Shipping.Task;

        await silos.RestartAsync(silos[0]);

        Assert.Empty(_outside.Refunds);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData(ServiceLifecycleStage.BecomeActive - 2)]
    [InlineData(ServiceLifecycleStage.Active)]
    public async Task A_start_that_has_failed_stops_its_steps_and_logs_no_more(int stage)
    {
        using CancellationTokenSource stopped = new(), ended = new();
        await Assert.ThrowsAsync<OrleansConfigurationException>(() => StartAsync(1, silo => silo
            .AddStartupTask(Fail, stage).Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new Step(stopped))));
        int logs = _logs.Count;

        await using RaftTestSilos other = await RaftTestSilos.StartAsync(1);

        Assert.Equal((true, logs), (stopped.IsCancellationRequested, _logs.Count));
        await ended.CancelAsync();

        Task Fail(IServiceProvider services, CancellationToken cancellation)
        {
            _outside.RetryAsync(services.GetRequiredService<ILogger<Outside>>(), ended.Token).Ignore();
            throw new OrleansConfigurationException("failed");
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_paused_silo_runs_no_turn_and_answers_after_the_healing()
    {
        await using RaftTestSilos silos = await StartAsync(3);
        await (await silos[0].PlaceAsync<IOrderGrain>("retries")).BeginRetries();
        ICounterGrain own = await silos[0].PlaceAsync<ICounterGrain>("paused");
        ICounterGrain other = await silos[1].PlaceAsync<ICounterGrain>("running");
        ICounterGrain remote = silos[1].Grains.GetGrain<ICounterGrain>("paused");
        await remote.Read();

        await silos.PauseAsync(silos[0]);
        int retries = _outside.Retries;
        Task<int[]> held = Task.WhenAll(own.Increment(), remote.Increment());
        for (int write = 1; write <= 20; write++)
        {
            Assert.Equal(write, await other.Increment());
        }

        Assert.Equal((retries, false, "silo-0 is paused"), (_outside.Retries, held.IsCompleted, silos[0].ToString()));
        await silos.HealAsync();
        Assert.Equal([1, 2], (await held).Order());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_timeouts_after_a_kill_say_that_no_majority_is_left()
    {
        await using RaftTestSilos silos = await StartAsync(2, static silo => silo
            .Configure<SiloMessagingOptions>(static options => options.ResponseTimeout = TimeSpan.FromSeconds(5)));
        ICounterGrain counter = await silos[1].PlaceAsync<ICounterGrain>("visits");

        // Of two silos, the first has the majorities of the storage.
        await silos.KillAsync(silos[0]);

        silos.Timeout = TimeSpan.FromSeconds(1);
        foreach (Func<Task> call in (Func<Task>[])[counter.Increment, () => silos.WaitUntilHealthyAsync()])
        {
            TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(call);
            Assert.Contains("no majority: 2 of its 2 founding silos must run", late.Message, StringComparison.Ordinal);
        }
    }

    private static bool IsRetry(string line) => line.EndsWith("retry", StringComparison.Ordinal);

    private Task<RaftTestSilos> StartAsync(int count, Action<ISiloBuilder>? more = null) =>
        RaftTestSilos.StartAsync(count, AddApplication + more, new() { Output = _logs.Enqueue });

    private void AddApplication(ISiloBuilder silo) => silo.AddRaftGrainStorageAsDefault().Services.AddSingleton(_outside);

    private sealed class Buyer(IGrainFactory grains, Outside outside) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            try
            {
                await grains.GetGrain<IOrderGrain>("parcel").Ship();
            }
            catch (Exception)
            {
                outside.Refunds.Enqueue("service");
            }
        }
    }

    /// <summary>Stands for a message that was on its way when the silo was killed.</summary>
    private sealed class LateCall(IGrainFactory grains, Outside outside) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) =>
            lifecycle.Subscribe(nameof(LateCall), ServiceLifecycleStage.Last, static _ => Task.CompletedTask, CallAsync);

        private Task CallAsync(CancellationToken cancellation)
        {
            grains.GetGrain<ICheckoutGrain>(0).Pay().Ignore();
            return outside.Shipping.Task;
        }
    }

    private sealed class Step(CancellationTokenSource stopped) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
            nameof(Step), ServiceLifecycleStage.RuntimeServices, static _ => Task.CompletedTask, _ => stopped.CancelAsync());
    }
}
