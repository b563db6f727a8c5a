using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Recipes;

[Collection(nameof(OneSilo))]
[Tier(Tier.Gate)]
public sealed class RaftLocksTests(OneSilo silo)
{
    [Fact]
    public async Task A_lock_has_one_holder_at_a_time_and_its_tokens_rise()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        IRaftLocks locks = LocksOf(group.Lab);
        IRaftLockHandle first = await locks.AcquireAsync("printer");
        Assert.Null(await locks.TryAcquireAsync("printer"));
        await using IRaftLockHandle? other = await locks.TryAcquireAsync("scanner");
        Assert.NotNull(other);

        Task<IRaftLockHandle> waiting = locks.AcquireAsync("printer");
        Assert.False(first.Lost.IsCancellationRequested);
        Assert.False(waiting.IsCompleted);
        await first.DisposeAsync();
        await using IRaftLockHandle second = await waiting.WaitAsync(TestGroup.Patience);
        Assert.True(first.Lost.IsCancellationRequested);
        Assert.True(second.Token > first.Token);
    }

    [Fact]
    public async Task Waiting_for_a_lock_ends_by_its_cancellation_and_leaves_nothing()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        IRaftLocks locks = LocksOf(group.Lab);
        IRaftLockHandle held = await locks.AcquireAsync("printer");
        using CancellationTokenSource stop = new();
        Task<IRaftLockHandle> waiting = locks.AcquireAsync("printer", stop.Token);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await held.DisposeAsync();
        await using IRaftLockHandle? next = await locks.TryAcquireAsync("printer");
        Assert.NotNull(next);
        await Assert.ThrowsAsync<ArgumentException>(() => locks.AcquireAsync("a lock"));
    }

    [Fact]
    public async Task Callers_that_ask_at_once_are_served_in_the_order_of_their_calls()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1, machine: StateMachineRegistry.Locks);
        IRaftLocks locks = LocksOf(group.Lab);
        IRaftLockHandle held = await locks.AcquireAsync("printer");
        Task<IRaftLockHandle>[] waiters = [.. Enumerable.Range(0, 50).Select(_ => locks.AcquireAsync("printer"))];

        foreach (Task<IRaftLockHandle> next in waiters)
        {
            await held.DisposeAsync();
            held = await next.WaitAsync(TestGroup.Patience);
        }

        await held.DisposeAsync();
        long[] tokens = [.. (await Task.WhenAll(waiters)).Select(static handle => handle.Token)];
        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Fact]
    public async Task A_callback_on_Lost_may_dispose_of_the_lock_and_throw()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1, machine: StateMachineRegistry.Locks);
        IRaftLocks locks = LocksOf(group.Lab);
        IRaftLockHandle held = await locks.AcquireAsync("printer");
        bool isDisposed = false;
        held.Lost.Register(() =>
        {
            isDisposed = held.DisposeAsync().AsTask().IsCompletedSuccessfully;
            throw new InvalidOperationException("callback");
        });

        await held.DisposeAsync();

        await using IRaftLockHandle next = await locks.AcquireAsync("printer").WaitAsync(TestGroup.Patience);
        Assert.True(isDisposed);
    }

    internal static IRaftLocks LocksOf(IRaftGroup group) =>
        new LockClient(((IClientGroup)group).NewClient(new ClientOptions()), RaftLocks.SettingsOf(new RaftLockOptions { SessionTimeout = TimeSpan.FromMinutes(1) }));
}
