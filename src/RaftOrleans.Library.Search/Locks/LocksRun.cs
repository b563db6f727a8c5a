namespace RaftOrleans.Library.Search;

/// <summary>One run of the <see cref="LocksWorkload"/>. This file has the processes and their callers while the faults last.</summary>
internal sealed partial class LocksRun
{
    private static readonly string[] Names = ["a", "b"];

    /// <summary>The client repeats a lost call after up to 12 s.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(20);

    private readonly ApplicationWorld _world;
    private readonly DeterministicRandom _random;
    private readonly LockSettings _settings;
    private readonly LockWitness _witness;
    private readonly bool _isCalm;
    private readonly bool _hasLowLimits;
    private readonly List<Member> _members = [];

    public LocksRun(ApplicationWorld world)
    {
        (_world, _random) = (world, world.Random);
        _isCalm = world.Plan.Faults == ApplicationFaults.ClockJumps && world.Plan.Nodes.Faults == FaultKinds.None;
        _hasLowLimits = _random.Chance(0.1) || world.Bug?.Duties is LocksWorkload.FewSessions;

        // Only a long lease outlasts a restore.
        bool isLong = _isCalm || (world.Plan.Has(ApplicationFaults.Restore) && _random.Chance(0.5));
        TimeSpan timeout = TimeSpan.FromSeconds(isLong ? 8 : 1 << _random.NextInt32(3));
        _settings = new LockSettings(timeout, failure => world.Fail("no exception", failure.ToString())) { Duties = world.Duties(LockDuties.Standard) };
        _witness = new LockWitness(world, timeout);
    }

    private TimeSpan SessionTimeout => _settings.SessionTimeout;

    private TimeSpan FaultTime => _world.Plan.Nodes.FaultTime;

    public async Task RunAsync()
    {
        _world.Start(
            () => _hasLowLimits ? new LockMachine { Limits = (2, 3) } : new LockMachine(), _hasLowLimits ? new LocksWorkload.FewSessions() : null);
        foreach (SimulatedProcess process in _world.Processes.ToArray())
        {
            Start(process);
        }

        double killsPerStep = _isCalm || _random.Chance(0.5) ? 0 : 2 * (LockWitness.Step / FaultTime);
        while (_world.HasFaults)
        {
            await StepAsync();
            if (_random.Chance(killsPerStep))
            {
                Member victim = _members[_random.NextInt32(_members.Count)];
                _world.Note($"fault: process {victim.Process.Number} is killed");
                victim.Process.Kill();
                _members.Remove(victim);
                Start(_world.NewProcess());
            }
        }

        await _world.HealedAsync();
        await CheckRecoveryAsync();
        if (!_hasLowLimits && !_isCalm && _world.Bug is null && _random.Chance(0.25))
        {
            await CheckQueueAsync();
        }
    }

    private async Task StepAsync()
    {
        await _world.DelayAsync(LockWitness.Step);
        _witness.Look();
    }

    private LockClient NewLocks(SimulatedProcess process, ClientOptions? options = null) => new(_world.NewClient(process, options), _settings);

    private void Start(SimulatedProcess process)
    {
        TimeSpan timeout = TimeSpan.FromMilliseconds(_random.Chance(0.5) ? 30_000 : 200 + _random.NextInt32(2_000));
        Member member = new(process, NewLocks(process, new ClientOptions { Timeout = timeout }), timeout);
        _members.Add(member);
        Spawn(member, () => CallAsync(member));
        Spawn(member, () => CallAsync(member));
        Spawn(member, () => _hasLowLimits ? Task.CompletedTask : OutlastAsync(member));
        Spawn(member, () => new LeaderLoop("service", member.Locks, _settings, process.Time, new ServiceHost(this, process)).RunAsync(member.Stop.Token));
    }

    private void Spawn(Member member, Func<Task> code) => _world.Spawn(async () =>
    {
        member.Running++;
        await code();
        member.Running--;
    });

    private async Task CallAsync(Member member)
    {
        while (_world.HasFaults)
        {
            await member.Process.DelayAsync(_random.NextTime(TimeSpan.Zero, FaultTime / 8));
            int calls = _world.Plan.Has(ApplicationFaults.Bursts) && _random.Chance(0.03) ? 10 : 1;
            await Task.WhenAll(Enumerable.Range(0, calls).Select(_ => UseAsync(member, Names[_random.NextInt32(Names.Length)])));
        }
    }

    private async Task UseAsync(Member member, string name)
    {
        LockWitness.Call call = _witness.Calls(member.Process);
        await using IRaftLockHandle? handle = await AcquireAsync(member, name, mayWait: _random.Chance(0.7));
        if (handle is null)
        {
            return;
        }

        LockWitness.Holding holding = _witness.Acquired(call, handle);
        bool isLong = _world.HasFaults && _random.Chance(0.15);
        TimeSpan until = _world.Now + _random.NextTime(TimeSpan.Zero, isLong ? FaultTime : TimeSpan.FromMilliseconds(100));
        while (_world.Now < until && !handle.Lost.IsCancellationRequested)
        {
            await _witness.HoldAsync(holding);
        }

        Release(holding);
    }

    /// <summary>Holds a lock through the remaining faults, and then sees whether the group gives it to another caller.</summary>
    private async Task OutlastAsync(Member member)
    {
        string name = $"own/{member.Process.Number}";
        await member.Process.DelayAsync(_random.NextTime(TimeSpan.Zero, FaultTime * 0.8));
        LockWitness.Call call = _witness.Calls(member.Process);
        await using IRaftLockHandle? handle = await AcquireAsync(member, name, mayWait: _random.Chance(0.7));
        if (handle is null)
        {
            return;
        }

        LockWitness.Holding holding = _witness.Acquired(call, handle);
        while (!handle.Lost.IsCancellationRequested && (_world.HasFaults || !_witness.IsLongAfterLoss(_settings.Lease)))
        {
            await _witness.HoldAsync(holding);
        }

        call = _witness.Calls(member.Process);
        await using IRaftLockHandle? second = handle.Lost.IsCancellationRequested ? null : await AcquireAsync(member, name, mayWait: false);
        if (second is not null)
        {
            _witness.Releases(_witness.Acquired(call, second));
            await _witness.HoldAsync(holding);
        }

        Release(holding);
    }

    private void Release(LockWitness.Holding holding)
    {
        _witness.Require(!_isCalm || !holding.Handle.Lost.IsCancellationRequested, LockWitness.KeepsLock, () => $"a living holder has lost '{holding.Handle.Name}'");
        _witness.Releases(holding);
    }

    private async Task<IRaftLockHandle?> AcquireAsync(Member member, string name, bool mayWait)
    {
        TimeSpan began = _world.Now;
        try
        {
            using CancellationTokenSource giveUp = new(_random.NextTime(TimeSpan.Zero, _random.Chance(0.2) ? LockWitness.Step : FaultTime), member.Process.Time);
            return mayWait ? await member.Locks.AcquireAsync(name, giveUp.Token) : await member.Locks.TryAcquireAsync(name, giveUp.Token);
        }
        catch (TimeoutException)
        {
            _witness.Require(!mayWait && _world.Now - began >= member.Timeout, "true reason", () => $"a call has timed out after {_world.Now - began}");
            return null;
        }
        catch (RaftCommandException refusal)
        {
            _witness.Require(_hasLowLimits, "true reason", () => $"a call was refused far from any limit: {refusal.Message}");
            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private sealed record Member(SimulatedProcess Process, LockClient Locks, TimeSpan Timeout)
    {
        public CancellationTokenSource Stop { get; } = new();

        /// <summary>Its callers and its leader loop, as far as they have not ended.</summary>
        public int Running { get; set; }
    }

    private sealed class ServiceHost(LocksRun run, SimulatedProcess process) : ILeaderHost
    {
        public Task<ILeaderWork> CreateAsync(IRaftLockHandle held) => Task.FromResult<ILeaderWork>(new Service(run, process));

        public void Stopped(string reason, bool isLate) => run._world.Note($"the service of process {process.Number} has stopped: {reason}");

        public void Failed(Exception failure) =>
            run._witness.Require(failure is IOException || (failure is RaftCommandException && run._hasLowLimits), "no exception", failure.ToString);
    }

    /// <summary>Sometimes fails, and needs most of the time that it has to stop.</summary>
    private sealed class Service(LocksRun run, SimulatedProcess process) : ILeaderWork
    {
        private LockWitness.Service? _seen;

        public Task Running { get; private set; } = Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken)
        {
            _seen = run._witness.Starts(process);
            Running = run._world.HasFaults && run._random.Chance(0.2) ? FailAsync() : Task.CompletedTask;
            return Task.CompletedTask;
        }

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            await process.DelayAsync(run._world.HasFaults ? run._random.NextTime(TimeSpan.Zero, run.SessionTimeout * 0.4) : TimeSpan.Zero);
            run._witness.Stops(_seen!);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        private async Task FailAsync()
        {
            await process.DelayAsync(run._random.NextTime(TimeSpan.Zero, run.FaultTime / 2));
            throw new IOException("the service fails");
        }
    }
}
