using System.Text;

namespace RaftOrleans.Library.Search;

/// <content>The checks after the faults: what must come back, and what a group without faults promises exactly.</content>
internal sealed partial class LocksRun
{
    /// <summary>A waiter joins the queue, takes the lock and releases it. At the turn of a second it may ask for one more token.</summary>
    private const int EntriesPerWaiter = 4;

    private async Task CheckRecoveryAsync()
    {
        // At a low limit, leader loops that are refused can keep each other from running.
        await UntilAsync(() => _hasLowLimits || _witness.RunsService, "service runs", "no process runs the leader service");
        await UntilAsync(() => _members.TrueForAll(static member => member.Running == 1), "calls end", "a caller still waits");
        _members.ForEach(static member => member.Stop.Cancel());
        await UntilAsync(() => _members.TrueForAll(static member => member.Running == 0), "calls end", "a leader loop has not stopped");

        // Whatever was cancelled, timed out, killed or restored, nothing keeps a lock now.
        SimulatedProcess process = _world.NewProcess();
        LockClient locks = NewLocks(process);
        int free = 0;
        _world.Spawn(async () =>
        {
            foreach (string name in Names.Append(LeaderLoop.LockOf("service")))
            {
                LockWitness.Call call = _witness.Calls(process);
                await using IRaftLockHandle handle = await InsistAsync(process, locks, name);
                _witness.Releases(_witness.Acquired(call, handle));
                free++;
            }
        });
        await UntilAsync(() => free > Names.Length, "freed in time", "a lock without a holder is not free");
    }

    private async Task<IRaftLockHandle> InsistAsync(SimulatedProcess process, LockClient locks, string name)
    {
        while (true)
        {
            try
            {
                return await locks.AcquireAsync(name);
            }
            catch (RaftCommandException) when (_hasLowLimits)
            {
                await process.DelayAsync(SessionTimeout / 4);
            }
        }
    }

    /// <summary>Waiters queue behind a holder that lives for a while and is then killed.</summary>
    private async Task CheckQueueAsync()
    {
        // Slow disks can outlast the other faults.
        await _world.DelayAsync(_world.Plan.Has(ApplicationFaults.SlowCommits) && FaultTime * 1.7 > _world.Now ? (FaultTime * 1.7) - _world.Now : TimeSpan.Zero);
        SimulatedProcess first = _world.NewProcess();
        IRaftLockHandle held = await NewLocks(first).AcquireAsync("queue");
        LockClient[] processes = [NewLocks(_world.NewProcess()), NewLocks(_world.NewProcess())];
        GroupClient reader = _world.NewClient(_world.NewProcess());
        (TimeSpan began, long index) = (_world.Now, _world.Group!.CommittedIndex);
        List<(int Waiter, TimeSpan At)> served = [];
        int count = 2 + _random.NextInt32(20);
        for (int i = 0; i < count; i++)
        {
            (int waiter, LockClient locks) = (i, processes[_random.NextInt32(processes.Length)]);
            _world.Spawn(async () =>
            {
                await using IRaftLockHandle handle = await locks.AcquireAsync("queue");
                served.Add((waiter, _world.Now));
            });
            while (served.Count == 0 && await WaitersAsync(reader) <= waiter)
            {
                await _world.DelayAsync(LockWitness.Step / 4);
            }
        }

        await _world.DelayAsync(SessionTimeout * 1.1 * _random.NextDouble());
        _witness.Require(served.Count == 0 && !held.Lost.IsCancellationRequested, LockWitness.KeepsLock, () => "a living holder has lost its lock without a fault");
        first.Kill();
        TimeSpan killed = _world.Now;
        await UntilAsync(() => served.Count == count, "freed in time", "a waiter is not served");
        TimeSpan allowed = SessionTimeout + _settings.Period + TimeSpan.FromMilliseconds(500);
        _witness.Require(served[0].At - killed <= allowed, "freed in time", () => $"the lock of a dead holder was free after {served[0].At - killed}");
        IEnumerable<int> order = served.Select(static one => one.Waiter);
        _witness.Require(order.SequenceEqual(Enumerable.Range(0, count)), "in order", () => $"the waiters were served as {string.Join(' ', order)}");

        // Each of the three processes sends one keep-alive in each period, and the earlier ones close their sessions.
        long entries = _world.Group.CommittedIndex - index;
        double limit = (EntriesPerWaiter * count) + (3 * (2 + ((_world.Now - began) / _settings.Period))) + (3 * (_members.Count + 1));
        _witness.Require(entries <= limit, "entries", () => $"{count} waiters have cost {entries} entries in {_world.Now - began}");
    }

    private static async Task<int> WaitersAsync(GroupClient reader) =>
        LockAnswer.Read((await reader.AskWithoutLimitAsync(Encoding.UTF8.GetBytes("waiters queue"), CancellationToken.None)).Result).Waiters;

    private async Task UntilAsync(Func<bool> condition, string check, string otherwise)
    {
        for (TimeSpan end = _world.Now + Recovery + (SessionTimeout * 3); !condition() && _world.Now < end;)
        {
            await StepAsync();
        }

        _witness.Require(condition(), check, () => otherwise);
    }
}
