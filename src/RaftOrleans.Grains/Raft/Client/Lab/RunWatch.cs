namespace RaftOrleans.Grains;

/// <summary>Collects what the observer on each silo sees of a run, and renews the lease of the run's group.</summary>
internal sealed class RunWatch : IRunWatch
{
    /// <summary>The trace of one silo ends here, which bounds the memory of a run that a user leaves waiting.</summary>
    private const int MaxSteps = 500_000;

    /// <summary>Without a trace, a write takes up to two steps.</summary>
    private const int MaxMeasuredSteps = 2_500_000;

    private readonly PeriodicTimer _rounds;
    private readonly StallMeter _ownStalls;
    private readonly NodeClock _clock;
    private readonly IControlGrain _control;
    private readonly WatchedSilo[] _silos;

    private RunWatch(TimeProvider time, IControlGrain control, WatchedSilo[] silos)
    {
        (_control, _silos) = (control, silos);
        (_rounds, _ownStalls, _clock) = (new PeriodicTimer(TimeSpan.FromMilliseconds(500), time), new StallMeter(time), new NodeClock(time));
    }

    public string? Dashboard { get; private set; }

    /// <remarks>A silo of an earlier version has no observer. The run then fails here, so no such silo gets a temporary group.</remarks>
    public static async Task<IRunWatch> StartAsync(IGrainFactory grains, TimeProvider time, string group, bool traces, CancellationToken cancellation)
    {
        Dictionary<SiloAddress, SiloStatus> silos = await GrainCall.Run(
            grains.GetGrain<IManagementGrain>(0).GetHosts(onlyActive: true, cancellation), "the list of silos", time, cancellation);
        Guid run = Guid.NewGuid();
        RunWatch? watch = null;
        try
        {
            watch = new RunWatch(
                time,
                grains.GetControl(group),
                [.. silos.Keys.Select(silo => new WatchedSilo(grains.GetGrain<IRunObserverGrain>($"{silo.Endpoint}/{run:N}"), traces))]);
            string?[] dashboards = await Task.WhenAll(watch._silos.Select(silo => GrainCall.Run(silo.Observer.Begin(group, traces), "a silo", time, cancellation)));
            watch.Dashboard = dashboards.Min(StringComparer.Ordinal);
            watch.WatchAsync().Ignore();
            return watch;
        }
        catch (Exception failure)
        {
            await (watch?.DisposeAsync() ?? default);
            if (failure is LabException { Reason: LabFailure.Unavailable } or ArgumentException)
            {
                throw new LabException(
                    LabFailure.Unavailable,
                    $"a scenario needs all silos running, in the version of this program, but {Prose.Clause(failure.Message)}",
                    failure);
            }

            throw;
        }
    }

    public async Task<IReadOnlyList<RunObservation>> ReadAsync() =>
        [.. await Task.WhenAll(_silos.Select(ReadAsync)), new RunObservation([], _ownStalls.Take()) { Messages = 0 }];

    public Task HoldClocksAsync(bool areHeld) => GrainCall.Run(_control.HoldClocks(areHeld), "the control of the group", _clock.Provider, CancellationToken.None);

    public Task KeepGroupAsync() => GrainCall.Run(_control.Keep(), "the control of the group", _clock.Provider, CancellationToken.None);

    public ValueTask DisposeAsync()
    {
        _rounds.Dispose();
        _ownStalls.Dispose();
        Array.ForEach(_silos, static silo => silo.Observer.End().Ignore());
        return ValueTask.CompletedTask;
    }

    private async Task WatchAsync()
    {
        while (await _rounds.WaitForNextTickAsync())
        {
            _control.RenewLease().Ignore();
            foreach (WatchedSilo silo in _silos.Where(static silo => silo.Turn.CurrentCount > 0))
            {
                FetchAsync(silo).Ignore();
            }
        }
    }

    private async Task<RunObservation> ReadAsync(WatchedSilo silo)
    {
        await FetchAsync(silo);
        lock (silo.Parts)
        {
            return new RunObservation(
                [.. silo.Parts.SelectMany(static part => part.Steps)], [.. silo.Parts.SelectMany(static part => part.Stalls)])
            {
                Messages = silo.Parts.Aggregate((long?)0, static (sum, part) => sum + part.Messages),
            };
        }
    }

    private async Task FetchAsync(WatchedSilo silo)
    {
        await silo.Turn.WaitAsync();
        try
        {
            silo.AnsweredAt ??= _clock.Peek();
            silo.Add(await GrainCall.Run(silo.Observer.Take(), "a silo", _clock.Provider, CancellationToken.None));
            silo.AnsweredAt = _clock.Peek();
        }
        catch (LabException)
        {
            silo.Add(new RunObservation([], [new Interruption(silo.AnsweredAt!.Value, _clock.Peek() - silo.AnsweredAt.Value, IsLoss: true)]));
        }
        finally
        {
            silo.Turn.Release();
        }
    }

    private sealed class WatchedSilo(IRunObserverGrain observer, bool traces)
    {
        private long _steps;

        public IRunObserverGrain Observer => observer;

        /// <summary>One call at a time keeps the steps in order.</summary>
        public SemaphoreSlim Turn { get; } = new(1);

        public List<RunObservation> Parts { get; } = [];

        public TimeSpan? AnsweredAt { get; set; }

        public void Add(RunObservation part)
        {
            lock (Parts)
            {
                _steps += part.Steps.Count;
                Parts.Add(_steps <= (traces ? MaxSteps : MaxMeasuredSteps) ? part : part with { Steps = [], Messages = null });
            }
        }
    }
}
