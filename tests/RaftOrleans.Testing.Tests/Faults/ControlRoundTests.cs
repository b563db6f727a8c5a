namespace RaftOrleans.Testing.Tests;

[Alias("Clerk")]
public interface IClerkGrain : IGrainWithGuidKey
{
    /// <summary>Calls itself, and so waits for its own end.</summary>
    [Alias("Deadlock")]
    [ResponseTimeout("00:00:01")]
    Task Deadlock();

    [Alias("Serve")]
    Task Serve(int milliseconds);

    [Alias("GiveUp")]
    Task GiveUp();
}

public sealed class ClerkGrain : Grain, IClerkGrain
{
    public Task Deadlock() => this.AsReference<IClerkGrain>().Serve(0);

    public Task Serve(int milliseconds) => Task.Delay(milliseconds);

    public Task GiveUp() => throw new TimeoutException("the supplier is late");
}

[Tier(Tier.Gate)]
public sealed class ControlRoundTests : IAsyncLifetime
{
    private RaftTestSilos _silos = null!;

    public async Task InitializeAsync() => _silos = await RaftTestSilos.StartAsync(1);

    public async Task DisposeAsync() => await _silos.DisposeAsync();

    [Theory]
    [InlineData(false, Timeout.Infinite)]
    [InlineData(true, 10)]
    public async Task A_deadlock_fails_the_run_before_any_fault(bool usesClient, int ownTimeout)
    {
        IGrainFactory grains = usesClient ? await _silos.ConnectClientAsync() : _silos[0].Grains;

        RaftTestRunException failure = await FailAsync((_, random) =>
            random.Next(2) == 0 ? NewClerk(grains).Deadlock().WaitAsync(TimeSpan.FromMilliseconds(ownTimeout)) : Task.CompletedTask);

        Assert.StartsWith("A grain call got no answer in round 0, without any fault.", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Deadlock", Assert.IsType<TimeoutException>(failure.InnerException).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_that_fails_without_faults_says_so()
    {
        RaftTestRunException failure = await FailAsync(static (_, _) => Task.CompletedTask);

        Assert.StartsWith("The check failed in round 0, without any fault.", failure.Message, StringComparison.Ordinal);
        Assert.InRange(Assert.IsType<CheckReachedException>(failure.InnerException).Calls.Succeeded, 40, int.MaxValue);
    }

    [Fact]
    public async Task Timeouts_that_are_no_deadlock_reach_the_check()
    {
        int calls = 0;

        RaftTestRunException failure = await FailAsync((silo, _) => Interlocked.Increment(ref calls) switch
        {
            // One call misses a short response timeout, as on a cold machine.
            1 => NewClerk(silo.Grains).Deadlock(),
            int call when call % 10 == 2 => NewClerk(silo.Grains).GiveUp(),
            int call when call % 10 == 3 => NewClerk(silo.Grains).Serve(100).WaitAsync(TimeSpan.Zero),
            int call when call % 10 == 4 => Record.ExceptionAsync(NewClerk(silo.Grains).Deadlock),
            _ => Task.CompletedTask,
        });

        Assert.NotEqual(0, Assert.IsType<CheckReachedException>(failure.InnerException).Calls.Unknown);
    }

    [Fact]
    public async Task Slow_calls_do_not_pile_up()
    {
        int open = 0;

        RaftTestRunException failure = await FailAsync(async (silo, _) =>
        {
            Assert.InRange(Interlocked.Increment(ref open), 1, 16);
            await NewClerk(silo.Grains).Serve(1300);
            Interlocked.Decrement(ref open);
        });

        Assert.IsType<CheckReachedException>(failure.InnerException);
    }

    private static IClerkGrain NewClerk(IGrainFactory grains) => grains.GetGrain<IClerkGrain>(Guid.NewGuid());

    /// <summary>Runs until the first check, at most.</summary>
    private async Task<RaftTestRunException> FailAsync(Func<RaftTestSilo, Random, Task> work)
    {
        RaftTestRunException failure = await Assert.ThrowsAsync<RaftTestRunException>(
            () => _silos.RunUnderFaultsAsync(work, static (_, calls) => throw new CheckReachedException(calls), seed: 1));
        Assert.Equal(0, failure.Round);
        return failure;
    }

    public sealed class CheckReachedException(RaftTestCalls calls) : Exception
    {
        public RaftTestCalls Calls => calls;
    }
}
