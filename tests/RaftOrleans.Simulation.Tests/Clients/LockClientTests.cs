using RaftOrleans.Consensus;

namespace RaftOrleans.Simulation.Tests;

/// <summary>The locks of processes against a group of one node, in virtual time.</summary>
public sealed class LockClientTests
{
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly World _world = new(1, new WorldOptions());
    private readonly List<Exception> _callbackFailures = [];
    private SimulatedGroupSettings _settings = new() { Name = "locks", Nodes = 1, Options = LibraryDefaults.Options, StateMachine = static () => new LockMachine() };
    private SimulatedGroup _group = null!;
    private int _processes;

    [Fact]
    public void A_holder_that_is_cut_off_knows_it_before_another_one_gets_the_lock() => Run(async () =>
    {
        (SimulatedProcess process, IRaftLocks locks) = NewProcess();
        IRaftLockHandle held = await locks.AcquireAsync("printer");
        TimeSpan lostAt = TimeSpan.MaxValue;
        held.Lost.Register(() => lostAt = _world.Now);
        held.Lost.Register(static () => throw new InvalidOperationException("callback"));
        process.Loss = 1;

        IRaftLockHandle next = await NewProcess().Locks.AcquireAsync("printer");

        Assert.InRange(_world.Now - lostAt, SessionTimeout / 2, SessionTimeout * 0.7);
        Assert.True(next.Token > held.Token);
        Assert.Single(_callbackFailures);
    });

    [Fact]
    [Tier(Tier.Gate)]
    public void Many_holders_and_waiters_share_one_keep_alive_and_an_idle_process_sends_none() => Run(async () =>
    {
        IRaftLocks locks = NewProcess().Locks;
        IRaftLockHandle[] held = await Task.WhenAll(Enumerable.Range(0, 300).Select(i => locks.AcquireAsync($"order/{i}")));
        Task[] waiters = [.. held.Select(async handle => await (await locks.AcquireAsync(handle.Name)).DisposeAsync())];
        await DelayAsync(Second);
        Assert.InRange(await EntriesInAsync(SessionTimeout), 7, 9);
        Assert.DoesNotContain(held, static handle => handle.Lost.IsCancellationRequested);

        await Task.WhenAll([.. held.Select(static handle => handle.DisposeAsync().AsTask()), .. waiters]);
        await DelayAsync(SessionTimeout / 2);
        Assert.Equal(0, await EntriesInAsync(SessionTimeout));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_attempt_without_an_answer_times_out_with_the_reason_and_keeps_no_lock(bool hasSession) => Run(async () =>
    {
        (SimulatedProcess process, IRaftLocks locks) = NewProcess(new ClientOptions { Timeout = 2 * Second });
        await using IRaftLockHandle? other = hasSession ? await locks.AcquireAsync("scanner") : null;
        TimeSpan began = _world.Now;
        process.Loss = 1;

        TimeoutException late = await Assert.ThrowsAsync<TimeoutException>(() => locks.TryAcquireAsync("printer"));

        Assert.InRange(_world.Now - began, 2 * Second, 3 * Second);
        Assert.Matches("^group 'locks' did not answer within 2 s: .*; the lock 'printer' was not taken$", late.Message);
        process.Loss = 0;
        await DelayAsync(3 * Second);
        Assert.NotNull(await NewProcess().Locks.TryAcquireAsync("printer"));
    });

    [Theory]
    [InlineData(6)]
    [InlineData(15)]
    public void A_late_answer_gives_a_lock_that_lasts(int secondsFrozen) => Run(async () =>
    {
        (SimulatedProcess process, IRaftLocks locks) = NewProcess();
        await (await locks.AcquireAsync("scanner")).DisposeAsync();
        Task<IRaftLockHandle?> attempt = locks.TryAcquireAsync("printer");
        process.Freeze();
        await DelayAsync(secondsFrozen * Second);
        process.Thaw();

        IRaftLockHandle? held = await attempt;
        await DelayAsync(SessionTimeout);

        Assert.False(held!.Lost.IsCancellationRequested);
        Assert.Null(await NewProcess().Locks.TryAcquireAsync("printer"));
    });

    [Fact]
    public void The_newcomer_is_refused_at_each_limit_and_the_holder_keeps_its_lock()
    {
        _settings = _settings with { Rules = new LocksWorkload.FewSessions(), StateMachine = static () => new LockMachine { Limits = (1, 1) } };
        Run(async () =>
        {
            IRaftLockHandle held = await NewProcess().Locks.AcquireAsync("printer");
            IRaftLocks locks = NewProcess(new ClientOptions { MaxWaitingCalls = 3 }).Locks;
            _ = locks.AcquireAsync("printer");

            Assert.Contains("1 locks are held", await RefusalAsync(locks, "scanner"), StringComparison.Ordinal);
            Assert.Contains("1 callers wait", await RefusalAsync(locks, "printer"), StringComparison.Ordinal);
            Assert.Contains("sessions, which is the maximum", await RefusalAsync(NewProcess().Locks, "printer"), StringComparison.Ordinal);
            Task[] burst = [.. Enumerable.Range(0, 4).Select(_ => locks.TryAcquireAsync("printer"))];
            await Assert.ThrowsAsync<RaftOverloadedException>(() => burst[^1]);
            await DelayAsync(SessionTimeout);
            Assert.False(held.Lost.IsCancellationRequested);
        });

        static async Task<string> RefusalAsync(IRaftLocks locks, string name) =>
            (await Assert.ThrowsAsync<RaftCommandException>(() => locks.AcquireAsync(name))).Message;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_quick_restore_the_holder_notices_and_has_its_time_to_stop_before_the_waiter_gets_a_higher_token(bool hasBackup) => Run(async () =>
    {
        (IRaftLocks one, IRaftLocks other) = (NewProcess().Locks, NewProcess().Locks);
        await one.AcquireAsync("one");
        await other.AcquireAsync("other");
        Dictionary<NodeId, PersistentState> backup = _group.Nodes.ToDictionary(static node => node.Id, static node => node.Durable);
        IRaftLockHandle held = await one.AcquireAsync("printer");
        Task<IRaftLockHandle> waiter = other.AcquireAsync("printer");
        TimeSpan lostAt = TimeSpan.MaxValue;
        held.Lost.Register(() => lostAt = _world.Now);
        await DelayAsync(Second / 10);

        _world.RemoveGroup(_group);
        TimeSpan restoredAt = _world.Now;
        _group = _world.CreateGroup(hasBackup ? _settings with { Disks = backup } : _settings, static group => group.ViolationSeen = static _ => { });
        IRaftLockHandle next = await waiter;

        Assert.InRange(lostAt - restoredAt, TimeSpan.Zero, SessionTimeout / 4);
        Assert.InRange(_world.Now - lostAt, SessionTimeout / 2, SessionTimeout * 1.5);
        Assert.True(next.Token > held.Token);
    });

    private (SimulatedProcess Process, IRaftLocks Locks) NewProcess(ClientOptions? options = null)
    {
        SimulatedProcess process = new(_world, ++_processes);
        GroupClient client = new("locks", new SimulatedTransport(process, "locks", () => _group), process, options ?? new ClientOptions());
        return (process, new LockClient(client, new LockSettings(SessionTimeout, _callbackFailures.Add)));
    }

    private async Task<long> EntriesInAsync(TimeSpan time)
    {
        long before = _group.CommittedIndex;
        await DelayAsync(time);
        return _group.CommittedIndex - before;
    }

    private Task DelayAsync(TimeSpan time)
    {
        TaskCompletionSource done = new();
        _world.Alarm(_world.Now + time, done.SetResult);
        return done.Task;
    }

    private void Run(Func<Task> test) => new DrivenWorld(_world, isClosed: true).Run(() =>
    {
        _world.Alarm(TimeSpan.FromMinutes(5), static () => Assert.Fail("the test still waits after 5 minutes"));
        _group = _world.CreateGroup(_settings);
        return test();
    });
}
