using Microsoft.Extensions.Options;
using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Recipes;

[Collection(nameof(OneSilo))]
public sealed class RaftLocksTests(OneSilo silo)
{
    [Fact]
    public async Task A_lock_has_one_holder_at_a_time_and_its_tokens_rise()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        RaftLocks locks = LocksOf(group.Lab, TimeSpan.FromSeconds(20));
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
    public async Task A_holder_that_is_cut_off_knows_it_before_another_one_gets_the_lock()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        bool isCut = false;
        IRaftGroup link = Substitute.For<IRaftGroup>();
        link.RequestAsync(default!).ReturnsForAnyArgs(call => isCut
            ? Task.FromException<ProposalAnswer>(new LabException(LabFailure.Unavailable, "cut off"))
            : group.Lab.RequestAsync(call.Arg<LeaderRequest>(), null, call.Arg<TimeSpan?>(), call.Arg<CancellationToken>()));
        await using IRaftLockHandle held = await LocksOf(link, TimeSpan.FromSeconds(2)).AcquireAsync("printer");

        isCut = true;
        await using IRaftLockHandle next = await LocksOf(group.Lab, TimeSpan.FromSeconds(2)).AcquireAsync("printer").WaitAsync(TestGroup.Patience);
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.True(next.Token > held.Token);
    }

    [Fact]
    public async Task Waiting_for_a_lock_ends_by_its_cancellation_and_leaves_nothing()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: StateMachineRegistry.Locks);
        RaftLocks locks = LocksOf(group.Lab, TimeSpan.FromSeconds(20));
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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_callback_on_Lost_that_throws_stops_nothing(bool expires)
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, nodes: 1, machine: StateMachineRegistry.Locks);
        ManualTime time = new();
        RaftLocks locks = new(group.Lab, Options.Create(new RaftLockOptions { SessionTimeout = TimeSpan.FromMinutes(10) }), time);
        IRaftLockHandle held = await locks.AcquireAsync("printer");
        int calls = 0;
        held.Lost.Register(() => throw new InvalidOperationException($"call {Interlocked.Increment(ref calls)}"));
        if (expires)
        {
            await group.Lab.PauseAsync(Consensus.NodeId.Of(1));
            time.Advance(TimeSpan.FromMinutes(6));
            Assert.True(held.Lost.IsCancellationRequested);
            await group.Lab.ResumeAsync(Consensus.NodeId.Of(1));
        }

        await held.DisposeAsync();

        Assert.Equal(1, calls);
        await using IRaftLockHandle? next = await locks.TryAcquireAsync("printer");
        Assert.NotNull(next);
    }

    private static RaftLocks LocksOf(IRaftGroup group, TimeSpan timeout) =>
        new(group, Options.Create(new RaftLockOptions { SessionTimeout = timeout }));
}
