namespace RaftOrleans.Lab;

/// <summary>One run of a scenario. It awaits nothing but the lab, so in a driven world it is as deterministic as the world.</summary>
internal sealed class ScenarioRun
{
    /// <summary>The client that does the operations of steps.</summary>
    public const long StepClient = 0;

    /// <summary>The most that the check of a history may cost; far beyond what a scenario needs.</summary>
    public const long MaxCheckSteps = 20_000_000;

    /// <summary>Beyond the clients of any workload.</summary>
    private const long FirstBackgroundClient = 1_000;

    /// <summary>Key of the random streams of the workload's clients.</summary>
    public const ulong WorkloadPurpose = 0x574F524B;

    private const ulong CastPurpose = 0x43415354;
    private const ulong ChancePurpose = 0x54494D45;

    private readonly ScenarioRunOptions _options;
    private readonly long _seed;
    private readonly ILab _world;
    private readonly Dictionary<string, Moment> _moments = new(StringComparer.Ordinal);
    private readonly List<TimelineEntry> _timeline = [];
    private readonly List<ExpectationResult> _expectations = [];
    private readonly List<Task> _background = [];
    private readonly FaultRunner _faults;
    private readonly StepPacer _pacer;
    private readonly ActionRunner _actions;
    private readonly ScenarioFactChecker _facts;
    private readonly StepNarrator _narrator;
    private WorkloadRunner? _workload;

    public ScenarioRun(ILab lab, Scenario scenario, ScenarioRunOptions options, CancellationToken cancellation)
    {
        Scenario = scenario;
        Cancellation = cancellation;
        _options = options;
        _seed = options.Seed ?? scenario.Seed;
        string group = options.Group ?? $"{GroupSpecification.ScenarioPrefix}{scenario.Name}";
        _world = lab;
        Lab = ScenarioRunner.ExactViewOf(lab, scenario, group, _seed) ?? lab;
        Group = Lab.Group(group);
        Roles = new ScenarioRoles(new SelectorRandom(RandomFor(CastPurpose)), scenario.Group.Layout);
        Chance = RandomFor(ChancePurpose);
        Members = [.. Enumerable.Range(1, scenario.Group.Nodes).Select(NodeId.Of)];
        Operations = new OperationRecorder(Lab, Group, scenario.Workload?.Size);
        Events = new ScenarioEventWatcher(Lab, Group, keepsStory: options.Narrate is not null);
        (Meter, Facts) = (new RunMeter(this), new RunFacts(this));
        _faults = new FaultRunner(this);
        _pacer = new StepPacer(this, _seed);
        _actions = new ActionRunner(this, _faults);
        _facts = new ScenarioFactChecker(this);
        bool isChanged = scenario.Changes.Count > 0 || options.Guests is not null;
        _narrator = new StepNarrator(this, _facts, isChanged, isRead: options.Narrate is not null);
    }

    public ILab Lab { get; }

    /// <summary>The group, which exists as long as the run lasts.</summary>
    public ILabGroup Group { get; }

    public Scenario Scenario { get; }

    public ScenarioRoles Roles { get; }

    public OperationRecorder Operations { get; }

    public ScenarioEventWatcher Events { get; }

    public RunMeter Meter { get; }

    public RunFacts Facts { get; }

    /// <summary>The links as the latest fault has left them.</summary>
    public LinkTable Links { get; set; } = new([], []);

    /// <summary>The servers of the members, as the latest step has left them.</summary>
    public IReadOnlyList<NodeId> Members { get; set; }

    /// <summary>Draws the times of steps.</summary>
    public DeterministicRandom Chance { get; }

    /// <summary>When the run began, in the world's time.</summary>
    public TimeSpan Begin { get; private set; }

    public CancellationToken Cancellation { get; }

    /// <summary>The watch on the silos, which also collects the trace; or null.</summary>
    public IRunWatch? Watch { get; init; }

    /// <summary>Whether this run has created its group.</summary>
    public bool HasGroup { get; private set; }

    /// <summary>The waits for the user. The times of a scenario do not count them.</summary>
    public IReadOnlyList<Interruption> Waits => _pacer.Waits;

    /// <summary>What the nodes have spent so far. Only the simulator counts it.</summary>
    public GroupCosts Costs => (_world as SimulatedLab)?.Find(Group.Name).Costs ?? default;

    private TimeSpan Elapsed => Lab.Now - Begin;

    private RunPoint? Point => (_world as SimulatedLab)?.Point;

    public DeterministicRandom RandomFor(ulong purpose, long key = 0) => new(DeterministicRandom.Derive((ulong)_seed, purpose, (ulong)key));

    /// <summary>A time of the world as time since the beginning.</summary>
    public string Describe(TimeSpan time) => ScenarioDuration.Format(time.Since(Begin));

    /// <summary>The time between two moments of the world, without the waits for the user.</summary>
    public TimeSpan Between(TimeSpan from, TimeSpan to) => to - from - TimeSpan.FromTicks(
        Waits.Sum(wait => Math.Max(0, Math.Min(to.Ticks, (wait.From + wait.Length).Ticks) - Math.Max(from.Ticks, wait.From.Ticks))));

    public Moment Moment(string mark) => _moments.GetValueOrDefault(mark)
        ?? throw new LabException(LabFailure.Invalid, $"the step that marks '{mark}' was repeated 0 times");

    /// <exception cref="LabException">Its mark was not set.</exception>
    public long IndexOf(EntryReference entry) =>
        entry.Number + (entry.Mark is { } mark ? Moment(mark).Status.Nodes.Max(static node => node.LastIndex) : 0);

    public bool HasMark(string mark) => _moments.ContainsKey(mark);

    public async Task<Moment> MarkAsync(string name)
    {
        GroupStatus status = await Events.CatchUpAsync(Cancellation);
        Moment moment = new(status, Events.Elections, Operations.AcknowledgedCount, Lab.Now, Costs);
        _moments[name] = moment;
        return moment;
    }

    public async Task<Finding> WaitForAsync(ScenarioFact fact, TimeSpan within)
    {
        Finding finding = await _facts.CheckAsync(fact);
        if (finding.Holds || finding.IsFinal || !fact.CanComeTrue)
        {
            return finding;
        }

        await this.UntilAsync(fact, CheckAsync, within);
        return finding;

        async Task<bool> CheckAsync()
        {
            finding = await _facts.CheckAsync(fact);
            return finding.Holds || finding.IsFinal;
        }
    }

    /// <summary>A client for one operation in the background.</summary>
    public long NewClient() => FirstBackgroundClient + _background.Count;

    /// <summary>Registers an operation under way; the run awaits it before the final expectations.</summary>
    public void Begun(Task operation) => _background.Add(operation);

    public async Task<ScenarioResult> RunAsync()
    {
        using RunRecorder recorder = new(_world, Group, _options.RecordsAll, Scenario.IsByHand ? Facts.Add : null);
        if (Watch is null)
        {
            await recorder.StartAsync();
        }

        // A cancelled creation would continue in the silos, and leave the group behind.
        Cancellation.ThrowIfCancellationRequested();
        await Lab.CreateGroupAsync(Scenario.Group with { Name = Group.Name }, CancellationToken.None);
        HasGroup = true;
        _workload = WorkloadRunner.Of(this);
        try
        {
            return await (Lab is ExactLab exact ? exact.DriveAsync(() => PlayAsync(recorder), Cancellation) : PlayAsync(recorder));
        }
        catch (LabException lost) when (Lab is ExactLab && lost.Reason is LabFailure.Unavailable or LabFailure.TimedOut)
        {
            const string cause = "a silo was lost or did not answer";
            return await ResultAsync(cause, Elapsed, recorder) with { Undecided = cause };
        }
        finally
        {
            // A run that ends early does not wait for them.
            Events.Cancel();
            Meter.Cancel();
            _faults.Cancel();
            _workload?.Cancel();
            if (!_options.KeepGroup)
            {
                await Lab.DeleteGroupAsync(Group.Name, CancellationToken.None);
            }
        }
    }

    /// <summary>Waits for something other than the lab.</summary>
    public Task<T> OutsideAsync<T>(Func<Task<T>> call) => Lab is ExactLab exact ? exact.OutsideAsync(call) : call();

    private async Task<ScenarioResult> PlayAsync(RunRecorder recorder)
    {
        Begin = Lab.Now;
        await Events.StartAsync();
        Meter.Begin(recorder);
        _workload?.Start();
        string? stopped = await RunAsync(Scenario.Steps, "step", null);
        await _pacer.HoldClocksAsync(false);
        await Meter.EndAsync();
        await (_workload?.StopAsync() ?? Task.CompletedTask);
        await _faults.StopAsync();
        await Task.WhenAll(Scenario.IsByHand ? [] : _background);
        stopped = await RunAsync(Scenario.Expectations, "expectation", stopped);
        await CheckSafetyAsync();
        foreach (string hint in stopped is null ? await VariantHints.OfAsync(this) : [])
        {
            TimelineEntry entry = new(TimelineEntry.SafetyPlace, VariantHints.Line, Elapsed, null, "check the variant", null, null);
            await TellAsync(new ScenarioStep(), entry with { Hint = hint });
        }

        TimeSpan duration = Elapsed;
        await Events.StopAsync(waits: !Scenario.IsByHand, Cancellation);
        ScenarioResult result = await ResultAsync(stopped, duration, recorder);
        return _options.RecordsAll ? result with { Logs = await recorder.ReadLogsAsync(Cancellation) } : result;
    }

    /// <summary>Runs steps, or says of each expectation that it was not reached where the run has stopped.</summary>
    /// <returns>Why it stopped, or null.</returns>
    private async Task<string?> RunAsync(IReadOnlyList<ScenarioStep> steps, string what, string? stopped)
    {
        for (int i = 0; i < steps.Count; i++)
        {
            ScenarioStep step = steps[i];
            string place = $"{what} {i + 1}";
            if (stopped is null)
            {
                stopped = await RunAsync(step, place);
            }
            else if (step.Action is ScenarioAction.Expect expect)
            {
                _expectations.Add(new ExpectationResult(
                    place, step.Line, Elapsed, ScenarioVerdict.NotReached, expect.Fact.Statement, "the run had stopped before"));
            }
        }

        return stopped;
    }

    private async Task<string?> RunAsync(ScenarioStep step, string place)
    {
        string? condition = null;
        string? hint = null;
        RunPoint? begun = Point;
        StepReport report;
        try
        {
            if (step.At - Between(Begin, Lab.Now) is { Ticks: > 0 } early)
            {
                await Lab.DelayAsync(early, Cancellation);
            }

            if (step.When is { } when)
            {
                Finding found = await WaitForAsync(when, step.Within);
                if (!found.Holds)
                {
                    return await StopAsync(step, place, when.Statement, $"{found.Words}, after {ScenarioDuration.Format(step.Within)}");
                }

                condition = found.Words;
                hint = found.Hint;
            }

            await _pacer.PrepareAsync(step, _workload);
            hint ??= _pacer.HintIfLate(step);
            ScenarioStop? stop = await _narrator.BeginAsync(step, waits: _options.AtStop is not null);
            await _pacer.WaitAtStopAsync(step, stop, _options.AtStop, _workload);
            begun = Point;
            report = await _actions.DoAsync(step);
        }
        catch (LabException e) when (Watch is not null && e.Reason == LabFailure.Unsupported)
        {
            throw new LabException(
                e.Reason, $"these silos cannot do {place} (line {step.Line}) of {Scenario.Name}, because {e.Message}", e);
        }
        catch (LabException e)
        {
            bool isEarly = e.Reason == LabFailure.Unavailable && Events.Elections == 0 && e.Diagnostic?.Hint is null;
            return await StopAsync(
                step,
                place,
                "the step can run",
                e.Message,
                isEarly ? "wait for a leader first, with 'when: { leader: agreed }'" : null);
        }

        ScenarioVerdict? verdict = null;
        if (report.Statement is { } statement)
        {
            report = report with { Statement = NamedNodes.Resolve(statement, Roles.Names) };
            verdict = report.Finding.Holds ? ScenarioVerdict.Held : ScenarioVerdict.Broken;
            ExpectationResult judged = new(place, step.Line, Elapsed, verdict.Value, statement, report.Finding.Words);
            _expectations.Add(judged with { IsViolation = report.Finding.IsViolation, Told = report.Statement });
        }

        string done = report.What.Length == 0 && report.Statement is not null ? report.Statement : report.What;
        string what = done.Length > 0 && condition is not null ? $"{done}, now that {condition}" : done + condition;
        string? facts = verdict is null ? null : report.Finding.Words;
        TimelineEntry entry = new(place, step.Line, Elapsed, null, what, verdict, facts)
        {
            Begun = begun,
            Report = report,
            Ended = report.Ended,
            Hint = report.Hint ?? hint,
        };
        await TellAsync(step, entry, condition);
        return null;
    }

    /// <summary>Checks safety unasked. That counts as an expectation if it fails, or if the file has no final ones.</summary>
    private async Task CheckSafetyAsync()
    {
        ScenarioFact safe = new ScenarioFact.IsSafe();
        bool isChecked = _expectations.TakeLast(Scenario.Expectations.Count)
            .Any(one => one.Expected == safe.Statement && one.Verdict != ScenarioVerdict.NotReached);
        if (Scenario.ExpectsViolation || isChecked)
        {
            return;
        }

        Finding found = await _facts.CheckAsync(safe);
        int line = _timeline.LastOrDefault()?.Line ?? 1;
        TimelineEntry entry = new(TimelineEntry.SafetyPlace, line, Elapsed, null, "check safety", null, null);
        bool isDecided = found.Holds || (found.IsViolation && !Scenario.TeachesViolation);
        if (!isDecided)
        {
            string hint = $"the file does not expect 'safety: holds', so the verdict ignores this finding ({found.Words})";
            await TellAsync(new ScenarioStep(), entry with { Hint = hint });
        }
        else if (!found.Holds || Scenario.Expectations.Count == 0)
        {
            ScenarioVerdict verdict = found.Holds ? ScenarioVerdict.Held : ScenarioVerdict.Broken;
            _expectations.Add(new(entry.Place, entry.Line, Elapsed, verdict, safe.Statement, found.Words) { IsViolation = !found.Holds });
            entry = entry with { What = safe.Statement, Verdict = verdict, Found = found.Words, Report = new("", safe.Statement, found) };
            await TellAsync(new ScenarioStep { Action = new ScenarioAction.Expect(safe) }, entry);
        }
    }

    private async Task<string> StopAsync(ScenarioStep step, string place, string statement, string words, string? hint = null)
    {
        string told = NamedNodes.Resolve(statement, Roles.Names);
        _expectations.Add(new ExpectationResult(place, step.Line, Elapsed, ScenarioVerdict.Broken, statement, words) { Told = told });
        await TellAsync(step, new TimelineEntry(place, step.Line, Elapsed, null, told, ScenarioVerdict.Broken, words) { Hint = hint });
        return $"{place}: {words}";
    }

    private async Task TellAsync(ScenarioStep step, TimelineEntry entry, string? condition = null)
    {
        entry = await _narrator.TellAsync(step, entry with { Begun = entry.Begun ?? Point, Done = Point }, condition);
        _timeline.Add(entry);
        _options.Narrate?.Invoke(entry);
    }

    private async Task<ScenarioResult> ResultAsync(string? stopped, TimeSpan duration, RunRecorder recorder)
    {
        RunObservation observed = recorder.Take();
        IReadOnlyList<Operation> operations = Operations.Operations;
        ScenarioResult result = new()
        {
            Scenario = Scenario.Name,
            Number = Scenario.Number,
            Title = Scenario.Title,
            World = Lab.Capabilities.World,
            Seed = _seed,
            Held = stopped is null && _expectations.TrueForAll(expectation => expectation.Verdict == ScenarioVerdict.Held),
            Stopped = stopped,
            Violation = Events.FirstViolation is { } first ? new(first.Name, first.Time.Since(Begin), first.Details) : null,
            Duration = duration,
            EventHash = await EventHashAsync(),
            Expectations = _expectations,
            Timeline = _timeline,
            Operations = new OperationCounts(
                operations.Count,
                Operations.AcknowledgedCount,
                operations.Count(operation => operation.Outcome == OperationOutcome.Info),
                operations.Count(operation => operation.Outcome == OperationOutcome.Fail)),
            Elections = Events.Elections,
            History = new OperationHistory(RunHistory.WithInitialWrites(this, operations)),
            Began = Begin,
            Trace = _options.RecordsAll ? [.. observed.Steps.Select(step => step with { Time = step.Time.Since(Begin) })] : [],
            Points = recorder.Points,
            Names = Roles.Names,
            Exact = Lab is ExactLab,
        };
        return Meter.Measure(result, [observed]);
    }

    /// <summary>Stands for everything that happened, where the world can say it: two runs share it exactly when they are the same run.</summary>
    private async Task<string?> EventHashAsync() =>
        _world is SimulatedLab simulated ? await simulated.InTurnAsync(() => FailingRun.HashText(simulated.World.Log.Hash)) : null;
}
