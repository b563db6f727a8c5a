using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Testing;

/// <summary>One run of <see cref="RaftTestSilos.RunUnderFaultsAsync"/>. Each round injects its faults, recovers, and checks.</summary>
internal sealed class FaultRun
{
    /// <summary>So many calls must succeed before the faults of a round, and again after them.</summary>
    private const int MinSuccesses = 20;
    private const int MaxFailures = 1000;

    /// <summary>So many calls begin while writes are held, and while they fail.</summary>
    private const int HeldCalls = 32;
    private const int FailingCalls = 60;

    /// <summary>Limits each wait during a fault of writes, because the calls may be waiting for its end.</summary>
    private static readonly TimeSpan MaxWriteFaultWait = TimeSpan.FromSeconds(2);

    /// <summary>A call on a cold or busy machine can miss a shorter response timeout once.</summary>
    private static readonly TimeSpan ConclusiveTimeout = TimeSpan.FromSeconds(30);

    private readonly RaftTestSilos _silos;
    private readonly Func<RaftTestSilo, RaftTestCalls, Task> _check;
    private readonly int _seed;
    private readonly Random _seeds;
    private readonly Timeline _timeline = new();
    private readonly Callers _callers;
    private readonly List<string> _code = [];
    private string _failure = "";

    /// <summary>The application's first exception in a step that has failed. It says more than the step's timeout.</summary>
    private Exception? _firstException;

    public FaultRun(RaftTestSilos silos, Func<RaftTestSilo, Random, Task> work, Func<RaftTestSilo, RaftTestCalls, Task> check, int seed)
    {
        (_silos, _check, _seed, _seeds) = (silos, check, seed, new Random(seed));
        _callers = new Callers(silos, work, _timeline, seed);
    }

    public RaftTestCalls Calls => _callers.Calls;

    public async Task RunAsync(int rounds, RaftTestFaults kinds, CancellationToken cancellation)
    {
        await _silos.RecoverAsync(cancellation);
        bool hasCopies = _silos.Hosts.Founders >= 3
            && _silos[0].Services.GetServices<GroupSpecification>().All(static group => group.Nodes >= 3);
        SiloFaultPlan plan = new(_seed, _silos.Count, hasCopies ? kinds : kinds & ~RaftTestFaults.Wipe);
        PlannedSiloFault[] opening = plan.DrawOpening(rounds);
        _silos.Hosts.Log.Warned = AddWarning;
        int round = 0;
        try
        {
            _timeline.BeginRound(round);
            await ControlAsync(cancellation);
            await CheckAsync(cancellation);
            for (round = 1; round <= rounds; round++)
            {
                _timeline.BeginRound(round);
                _code.Add($"// Round {round}");
                bool isOpening = round <= opening.Length;
                await WorkAsync(isOpening ? [opening[round - 1]] : plan.DrawRound(), isOpening, cancellation);

                // A long split makes writes fail. They leave many outcomes unknown, which would blunt the checks of the early rounds.
                if (kinds.HasFlag(RaftTestFaults.Split) && round > rounds / 2)
                {
                    if (kinds.HasFlag(RaftTestFaults.Kill) && _silos.Hosts.Founders >= 3)
                    {
                        await DelayWritesAsync(_silos[round % _silos.Count], cancellation);
                    }

                    await FailWritesAsync(cancellation);
                }

                await CheckAsync(cancellation);
            }
        }
        catch (Exception cause) when (!cancellation.IsCancellationRequested)
        {
            throw new RaftTestRunException(Explain(cause, round, rounds), _firstException ?? cause, _seed, round);
        }
        finally
        {
            _silos.Hosts.Log.Warned = null;
        }

        void AddWarning(string silo, string text)
        {
            // Orleans gives this advice at every start.
            if (!text.Contains("ServerGC", StringComparison.Ordinal))
            {
                _timeline.Add("warning", silo, text);
            }
        }
    }

    /// <summary>Runs the work without faults. Later, a call that hangs would look like the effect of a fault.</summary>
    private async Task ControlAsync(CancellationToken cancellation)
    {
        await CallDuringAsync(StepsAsync, hasFaults: false, cancellation);
        if (_callers.Unanswered?.Timeout < ConclusiveTimeout)
        {
            await CallDuringAsync(StepsAsync, hasFaults: false, cancellation);
        }

        if (_callers.Unanswered is { } call)
        {
            _failure = "A grain call got no answer";
            throw call.Failure;
        }

        async Task StepsAsync()
        {
            await WaitForSuccessesAsync("", cancellation);
            _callers.Pace = Pace.Slow;

            // As long as a fault, so that the first check sees as many calls as a later one.
            await Task.Delay(SiloFaultPlan.MinMilliseconds, cancellation);
            await WaitForSuccessesAsync("", cancellation);
        }
    }

    /// <param name="isOpening">
    /// Whether only calls in flight through other silos meet the fault. Few outcomes are then unknown, and each of those blunts all
    /// later checks: a call that has counted twice hides behind one that may have counted.
    /// </param>
    private async Task WorkAsync(PlannedSiloFault[] faults, bool isOpening, CancellationToken cancellation)
    {
        if (Array.Exists(faults, static fault => fault.Kind == RaftTestFaults.Wipe))
        {
            _failure = "The cluster was not healthy enough for a wipe";
            await _silos.WaitUntilHealthyAsync(cancellation);
        }

        await CallDuringAsync(StepsAsync, hasFaults: true, cancellation);

        async Task StepsAsync()
        {
            await WaitForSuccessesAsync(" before the faults", cancellation);
            if (isOpening)
            {
                await AvoidAsync(_silos[faults[0].Silos[0]], cancellation);
            }

            foreach ((int place, PlannedSiloFault fault) in faults.Index())
            {
                if (place == faults.Length - 1)
                {
                    _callers.Pace = isOpening ? Pace.Waiting : Pace.Slow;
                }

                InjectAsync(fault).Ignore();
                await Task.Delay(fault.Milliseconds, cancellation);
            }

            await RecoverAsync(cancellation);
            (_callers.Pace, _callers.Avoided) = (Pace.Slow, null);
            _callers.ForgetFailures();
            await WaitForSuccessesAsync(" after the faults", cancellation);
        }
    }

    /// <summary>It has a crash of its own, because held writes would keep the round's other faults from meeting any.</summary>
    private async Task DelayWritesAsync(RaftTestSilo victim, CancellationToken cancellation)
    {
        _callers.Avoided = victim;
        await CallDuringAsync(StepsAsync, hasFaults: true, cancellation);

        async Task StepsAsync()
        {
            using LateWrites late = new();
            Inject(late, "Writes of grain state wait, and some then meet a conflict.");
            await AllowCallsAsync(HeldCalls);
            (_callers.Pace, _callers.Avoided) = (Pace.Waiting, null);
            if (!late.HoldsAny)
            {
                return;
            }

            PlannedSiloFault kill = SiloFaultPlan.KillOf(victim.Number);
            await InjectAsync(kill).WaitAsync(cancellation);
            await Task.Delay(kill.Milliseconds, cancellation);
            late.Release();
            await RecoverAsync(cancellation);
            _callers.Pace = Pace.Busy;
            await AllowAsync(() => !late.HoldsAny);
        }
    }

    /// <summary>It comes last in a round, because a later write would save what a failed one has left in a grain's memory.</summary>
    private async Task FailWritesAsync(CancellationToken cancellation)
    {
        await CallDuringAsync(StepsAsync, hasFaults: true, cancellation);

        // A hosted service may have stopped its silo for a failed write.
        await RecoverAsync(cancellation);

        async Task StepsAsync()
        {
            Inject(new FailedWrites(_seeds.Next()), "Writes of grain state time out, and some of these are stored.");
            await AllowCallsAsync(FailingCalls);
            _callers.Pace = Pace.Waiting;
            await AllowAsync(() => _callers.OpenCalls == 0);
        }
    }

    private Task RecoverAsync(CancellationToken cancellation)
    {
        _failure = "The cluster did not recover";
        _code.Add("await silos.RecoverAsync();");
        _timeline.AddStep("heal", "all faults end");
        return _silos.RecoverAsync(cancellation);
    }

    private Task AllowCallsAsync(int calls)
    {
        int enough = _callers.Begun + calls;
        return AllowAsync(() => _callers.Begun >= enough);
    }

    private static async Task AllowAsync(Func<bool> isDone)
    {
        using CancellationTokenSource late = new(MaxWriteFaultWait, RunningClock.OfProcess);
        await HostClock.UntilAsync(isDone, late.Token);
    }

    /// <summary>Runs the callers during some steps, and then waits for their calls.</summary>
    private async Task CallDuringAsync(Func<Task> steps, bool hasFaults, CancellationToken cancellation)
    {
        using CancellationTokenSource stop = new();
        _callers.Pace = Pace.Busy;
        _callers.ForgetFailures();
        Task calling = _callers.RunAsync(hasFaults, stop.Token);
        try
        {
            await steps();
        }
        finally
        {
            _silos.Hosts.Writes.Current = null;
            await stop.CancelAsync();
            await calling;
        }

        _failure = "Some calls did not end";
        await UntilAsync("the open calls to end", () => _callers.OpenCalls == 0, cancellation);
    }

    /// <summary>Calls have gone through that silo before, because Orleans prefers to place a grain near its first call.</summary>
    private async Task AvoidAsync(RaftTestSilo victim, CancellationToken cancellation)
    {
        _callers.Avoided = victim;
        _failure = "Some calls did not end";
        await UntilAsync($"the calls through {victim.Name} to end", () => _callers.OpenCallsThrough(victim) == 0, cancellation);
        await WaitForSuccessesAsync(" before the faults", cancellation);
    }

    /// <summary>A fault may have to wait for the end of another one, as a start does for a majority. The recovery waits for all.</summary>
    private async Task InjectAsync(PlannedSiloFault fault)
    {
        _code.AddRange([fault.Code, $"await Task.Delay({fault.Milliseconds});"]);
        _timeline.AddStep("fault", fault.Code);
        try
        {
            await fault.Inject(_silos);
        }
        catch (Exception failure)
        {
            _timeline.Add("failed", "the fault", failure.Message);
        }
    }

    /// <summary>The fault ends when the callers stop.</summary>
    private void Inject(IWriteFault fault, string text)
    {
        _code.Add($"// {text}");
        _timeline.AddStep("fault", text);
        _silos.Hosts.Writes.Current = fault;
    }

    private async Task WaitForSuccessesAsync(string when, CancellationToken cancellation)
    {
        RaftTestCalls before = Calls;
        _failure = $"Too few calls succeeded{when}";
        await UntilAsync(
            $"{MinSuccesses} calls to succeed", () => AreEnough() || Calls.Failed - before.Failed >= MaxFailures, cancellation);
        if (!AreEnough())
        {
            _firstException = _callers.FirstFailure;
            throw new InvalidOperationException($"{MaxFailures} calls failed before {MinSuccesses} had succeeded.");
        }

        bool AreEnough() => Calls.Succeeded - before.Succeeded >= MinSuccesses || _callers.Unanswered is not null;
    }

    private async Task UntilAsync(string step, Func<bool> isDone, CancellationToken cancellation)
    {
        try
        {
            await _silos.RunAsync(wait => wait.UntilAsync(step, IsOverAsync), cancellation);
        }
        catch (TimeoutException)
        {
            _firstException = _callers.FirstFailure;
            throw;
        }

        if (_callers.BrokenAssertion is { } broken)
        {
            _failure = "An assertion in the work failed";
            throw broken;
        }

        Task<bool> IsOverAsync() => Task.FromResult(isDone() || _callers.BrokenAssertion is not null);
    }

    private Task CheckAsync(CancellationToken cancellation)
    {
        RaftTestCalls calls = _callers.Calls;
        _failure = "The check got no answer";
        _timeline.AddStep("check", $"{calls.Succeeded} calls have succeeded, {calls.Failed} have failed, {calls.Unknown} are unknown");
        return _silos.RunAsync(wait => wait.UntilAsync("the check to get its answers", () => TryCheckAsync(calls, wait)), cancellation);
    }

    private async Task<bool> TryCheckAsync(RaftTestCalls calls, Wait wait)
    {
        try
        {
            // The check should see what is stored. An activation could show more than that, or less after a late write.
            await _silos[0].Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.Zero);
            await _check(_silos[0], calls);
            _firstException = null;
            return true;
        }
        catch (Exception failure)
            when (!CallFailures.IsAssertion(failure) && (CallFailures.IsUnknown(failure) || CallFailures.IsAbort(failure)))
        {
            _firstException ??= failure;
            wait.Reason = failure.Message;
            _timeline.Add("failed", "the check", $"{failure.GetType().Name}: {failure.Message}");
            return false;
        }
        catch
        {
            (_failure, _firstException) = ("The check failed", null);
            throw;
        }
    }

    private string Explain(Exception cause, int round, int rounds)
    {
        IEnumerable<string> lines = cause.Message.TrimEnd().Split('\n').TakeWhile(static line => line != $"{SiloLog.FirstHeading}:");
        string causes = GroupReport.Section("Cause", lines);
        if (round == 0)
        {
            return $"{_failure} in round 0, without any fault.\n{causes}The work had the seed: {_seed}.\n{_timeline}";
        }

        return $"{_failure} in round {round} of {rounds}. Round 0 has passed without faults.\n{causes}"
            + $"Repeat the faults with the argument seed: {_seed}. The seed does not repeat the order in which threads run.\n"
            + GroupReport.Section("Faults", _code)
            + _timeline;
    }
}
