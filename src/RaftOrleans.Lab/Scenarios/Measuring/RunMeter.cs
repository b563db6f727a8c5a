namespace RaftOrleans.Lab;

/// <summary>Computes the measures of a run, in both worlds. Thread-safe.</summary>
internal sealed class RunMeter(ScenarioRun run)
{
    private static readonly TimeSpan TimerProbe = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly List<Reach> _reaches = [];
    private readonly List<ClientRequest> _requests = [];
    private readonly List<Interruption> _lateTimers = [];
    private RunRecorder? _recorder;
    private TimeSpan? _start;
    private long? _messages;
    private volatile bool _isOver;

    public TimeSpan? LastStep { get; private set; }

    /// <summary>When the clients of a <see cref="LibraryWorkload"/> had connected and warmed up.</summary>
    public TimeSpan? ClientsReady { get; private set; }

    public void Begin(RunRecorder recorder)
    {
        _recorder = recorder;
        _ = run.Watch is null || run.Lab.Capabilities.VirtualTime ? Task.CompletedTask : ProbeTimersAsync();
    }

    /// <summary>Does the step <c>measure</c>.</summary>
    public async Task StartAsync() => (_messages, _start) = (await CountMessagesAsync(), run.Lab.Now);

    public async Task EndAsync()
    {
        LastStep = run.Lab.Now;
        _messages = _start is null ? null : await CountMessagesAsync() - _messages;
    }

    public void Cancel() => _isOver = true;

    public void NoteClientsReady() => ClientsReady = run.Lab.Now;

    /// <summary>A leader that is cut off does not know it yet, so its own steps cannot show that moment.</summary>
    public void NoteFaults(FaultState state)
    {
        TimeSpan tooSlow = run.Scenario.Group.Options.ElectionTimeoutMin;
        NodeStatus[] blocked = [.. state.Status.Nodes.Where(node => !state.CanCommit(node, tooSlow))];
        Add(_reaches, new Reach(state.Time, [.. blocked.Select(node => (node.Id.Number, state.StandingOf(node)))])
        {
            DiskStall = state.MajorityStall,
            Blocked = [.. blocked.Select(static node => node.Id.Number)],
        });
    }

    /// <summary>Records a request that ends now.</summary>
    public void NoteRequest(TimeSpan due, bool isRead, bool isAnswered, TimeSpan lag = default) =>
        Add(_requests, new ClientRequest(due, run.Lab.Now, isRead, isAnswered, lag));

    /// <param name="observed">What each process has seen.</param>
    /// <returns>The result with its measures, if the run has any.</returns>
    public ScenarioResult Measure(ScenarioResult result, IReadOnlyList<RunObservation> observed)
    {
        if (observed.Any(static process => process.Messages is null) || run.Waits.Any(static wait => wait.Length > TimeSpan.Zero))
        {
            return result;
        }

        using Lock.Scope locked = _lock.EnterScope();
        TimeSpan lastStep = LastStep!.Value;

        // Without 'measure', a final expectation may be what waits for the election.
        bool endsWithSteps = _start is not null || run.Scenario is { Workload.UsesLibraryClient: true, Expectations: [] };
        TimeSpan end = endsWithSteps ? lastStep : run.Begin + result.Duration;
        TraceStep[] steps = [.. observed.SelectMany(static process => process.Steps).OrderBy(static step => step.Time)];
        LeaderHistory leaders = LeadersUntil(end);
        bool hasNoLeader = leaders.HasEndlessElection(end);
        RunMeasures measures = new()
        {
            ElectionMs = hasNoLeader ? null : leaders.Longest?.TotalMilliseconds,
            Elections = leaders.Elections,
            Messages = _messages ?? observed.Sum(static process => process.Messages!.Value),
            NoLeader = hasNoLeader,
            LeaderCannotCommit = leaders.CannotCommit,
            FirstRound = !hasNoLeader && leaders.IsFirstRound,
        };

        // The first election is part of the set-up, and no outage.
        TimeSpan?[] prepared = [run.Begin, leaders.FirstElection, ClientsReady];
        TimeSpan start = _start ?? prepared.Where(time => time < lastStep).Max() ?? lastStep;
        if (run.Scenario.Workload is not { } workload)
        {
            measures = WithLatencies(measures, RequestSample.ByCount(result.History.Operations.Select(RequestOf), start, lastStep));
        }
        else if (lastStep > start)
        {
            GroupOutage outage = _recorder?.Outage ?? GroupOutage.Of(steps);
            LeaderHistory last = LeadersUntil(lastStep);
            measures = WithClients(measures, workload, start, lastStep) with
            {
                OutageMs = outage.Longest([.. Blocked(steps, end)], start, lastStep).TotalMilliseconds,
                EndsInOutage = last.LostAt is not null || last.CannotCommit,
                LeaderCannotCommit = last.CannotCommit,
            };
        }

        TrialSample? timers = Milliseconds(_lateTimers.Where(one => one.From >= start && one.From < lastStep).Select(one => one.Length));
        return result with { Measures = measures with { TimerLagMs = timers?.Value(Statistic.P90) }, LeaderGaps = leaders.Gaps };

        LeaderHistory LeadersUntil(TimeSpan time) =>
            new(steps.TakeWhile(step => step.Time <= time), _reaches.Where(one => one.Time <= time), _start ?? TimeSpan.MinValue);
    }

    private static TrialSample? Milliseconds(IEnumerable<TimeSpan> times) => TrialSample.Of(times.Select(time => time.TotalMilliseconds));

    private static ClientRequest RequestOf(Operation step) => new(
        new TimeSpan(step.Call),
        new TimeSpan(step.Return ?? step.Call),
        step.Function == OperationFunction.Read,
        step.Outcome == OperationOutcome.Ok);

    private static RunMeasures WithLatencies(RunMeasures measures, RequestSample sample) => measures with
    {
        WriteP50Ms = sample.Percentile(0.5, reads: false),
        WriteP99Ms = sample.Percentile(0.99, reads: false),
        ReadP50Ms = sample.Percentile(0.5, reads: true),
        ReadP99Ms = sample.Percentile(0.99, reads: true),
        HasFailedWrites = sample.HasFailed(reads: false),
        HasFailedReads = sample.HasFailed(reads: true),
    };

    private static double? Rounded(double? value) => value is { } number ? Math.Round(number, 9) : null;

    private RunMeasures WithClients(RunMeasures measures, ScenarioWorkload workload, TimeSpan start, TimeSpan end)
    {
        // Clients that could never connect have sent nothing, and have failed all the time.
        List<ClientRequest> requests = _requests.Count == 0 && ClientsReady >= end
            ? [new(start, end, IsRead: workload.Reads > 0, IsAnswered: false), new(start, end, workload.Reads == 1, IsAnswered: false)]
            : _requests;
        RequestSample sample = workload.Rate is null
            ? RequestSample.ByTime(requests, start, end, workload.Think, run.Scenario.HealthyDeadline)
            : RequestSample.ByCount(requests, start, end);
        int answers = requests.Count(one => one.IsAnswered && one.End >= start && one.End < end);

        // A backlog of the set-up must not lift the throughput above the rate.
        double throughput = Math.Min(answers / (end - start).TotalSeconds, workload.Rate ?? double.MaxValue);
        return WithLatencies(measures, sample) with
        {
            Availability = Rounded(sample.ShareWithin(run.Scenario.Deadline)),
            DeadlineMs = run.Scenario.Deadline.TotalMilliseconds,
            Failed = Rounded(1 - sample.ShareWithin(TimeSpan.MaxValue)),
            OpsPerS = Math.Round(throughput, 3),
            SendLagMs = Milliseconds(requests.Where(one => one.Due >= start).Select(static one => one.Lag))?.Value(Statistic.P99),
        };
    }

    private IEnumerable<Interruption> Blocked(TraceStep[] steps, TimeSpan end)
    {
        LeaderHistory leaders = new(steps, _reaches, TimeSpan.MinValue, static (reach, node) => reach.Blocked.Contains(node));
        IEnumerable<TimeSpan> nextChanges = _reaches.Skip(1).Select(static reach => reach.Time).Append(end);
        Interruption[] all =
        [
            new(run.Begin, (leaders.FirstElection ?? end) - run.Begin),
            .. leaders.Losses,
            new(leaders.LostAt ?? end, end - (leaders.LostAt ?? end)),
            .. _reaches.Zip(nextChanges, static (one, next) => new Interruption(one.Time, new[] { one.DiskStall, next - one.Time }.Min())),
        ];
        return all.Where(static one => one.Length > TimeSpan.Zero);
    }

    private async Task<long?> CountMessagesAsync() =>
        run.Watch is null ? _recorder!.Messages : (await run.OutsideAsync(run.Watch.ReadAsync)).Sum(static process => process.Messages);

    /// <summary>The same timers delay the messages, so their lateness adds to each latency.</summary>
    private async Task ProbeTimersAsync()
    {
        while (!_isOver)
        {
            TimeSpan due = run.Lab.Now + TimerProbe;
            await run.Lab.DelayAsync(TimerProbe, CancellationToken.None);
            Add(_lateTimers, new Interruption(due, run.Lab.Now - due));
        }
    }

    private void Add<T>(List<T> list, T item)
    {
        lock (_lock)
        {
            list.Add(item);
        }
    }
}
