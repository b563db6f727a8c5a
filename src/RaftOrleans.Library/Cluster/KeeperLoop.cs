namespace RaftOrleans.Library;

/// <summary>Surveys the cluster, lets the <see cref="Keeper"/> plan, and proposes the repairs to their groups. The keeper grain runs it, and so does the simulator.</summary>
/// <remarks>
/// It stores only the roster. A control finishes a repair that it has begun, so a new activation simply plans again. All calls come on one thread at a time.
/// </remarks>
internal sealed class KeeperLoop
{
    private static readonly TimeSpan BusyPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CalmPeriod = TimeSpan.FromSeconds(15);

    /// <summary>With many groups, the pause after a survey is so many times as long as the survey, but at most <see cref="CalmPeriod"/> while there is work.</summary>
    private const int RestPerSurvey = 20;

    private readonly IKeeperProcess _process;
    private readonly Keeper _keeper;
    private readonly RepairQueue _queue;
    private readonly GroupWaker _waker;
    private readonly AsyncGate _changing = new();
    private readonly LateWriteCheck _lateWrites;
    private readonly long _startedAt;
    private TaskCompletionSource _news = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Roster _roster;
    private KeeperPlan? _plan;
    private bool _hasEnded;

    public KeeperLoop(Roster stored, KeeperOptions options, IKeeperProcess process)
    {
        (_roster, _process, _keeper, _startedAt) = (stored, process, new Keeper(options), process.Time.GetTimestamp());
        _queue = new RepairQueue(RepairAsync, done: SurveyNow, process.Time);
        _waker = new GroupWaker(process.WakeAsync);
        _lateWrites = new LateWriteCheck(process.Time, process.HasHomes, _changing, process.VerifyRecordAsync);
    }

    public KeeperReport Report => new(_roster)
    {
        Repairs = _queue.Running,
        Waiting = _queue.Waiting,
        Failed = _queue.Failed,
        AwayFor = _plan?.AwayFor ?? KeeperReport.None.AwayFor,
        Obstacles = _plan?.Obstacles ?? KeeperReport.None.Obstacles,
    };

    /// <summary>Completes after <see cref="End"/>.</summary>
    public async Task RunAsync()
    {
        while (!_hasEnded)
        {
            _news = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = _lateWrites.RunIfDueAsync();
            long start = _process.Time.GetTimestamp();
            bool isCalm = false;
            try
            {
                // Nodes without a home find another silo by themselves.
                isCalm = (!_process.HasHomes && _roster.Marks.IsEmpty) || await PlanAsync();
            }
            catch (Exception failure)
            {
                _process.SurveyFailed(failure);
            }

            double rest = _process.Time.GetElapsedTime(start).TotalSeconds * RestPerSurvey;
            TimeSpan pause = TimeSpan.FromSeconds(isCalm ? Math.Max(rest, CalmPeriod.TotalSeconds) : Math.Clamp(rest / 4, BusyPeriod.TotalSeconds, CalmPeriod.TotalSeconds));
            using ITimer timer = _process.Time.CreateTimer(static news => ((TaskCompletionSource)news!).TrySetResult(), _news, pause, Timeout.InfiniteTimeSpan);
            await _news.Task;
        }
    }

    /// <summary>Ends the pause between two surveys.</summary>
    public void SurveyNow() => _news.TrySetResult();

    public void End()
    {
        _hasEnded = true;
        _queue.Replace([]);
        _waker.Stop();
        SurveyNow();
    }

    public async Task MarkAsync(string silo, SiloMark mark)
    {
        if (!_roster.Marks.ContainsKey(silo) && (await _process.SurveyAsync()).Silos is var known && !known.Contains(silo, StringComparer.Ordinal))
        {
            throw new LabException(LabFailure.NotFound, $"the cluster has no silo '{silo}'; it has {string.Join(", ", known)}");
        }

        await ChangeAsync(roster => roster.With(silo, mark));
        _process.Log(Urgency.Information, $"Silo '{silo}' has the mark {mark} now");
    }

    public async Task SetMaintenanceAsync(bool isOn)
    {
        await ChangeAsync(roster => roster with { IsInMaintenance = isOn });
        _process.Log(Urgency.Information, $"Maintenance is {(isOn ? "on" : "off")}");
    }

    private async Task ChangeAsync(Func<Roster, Roster> change)
    {
        await _changing.EnterAsync(CancellationToken.None);
        try
        {
            if (change(_roster) is var next && !ReferenceEquals(next, _roster))
            {
                await _process.StoreAsync(next);
                (_roster, _plan) = (next, _plan is null ? null : _plan with { Obstacles = KeeperReport.None.Obstacles });
                _queue.Replace([]);
                await _process.AnnounceMarksAsync();
                SurveyNow();
            }
        }
        finally
        {
            _changing.Leave();
        }
    }

    /// <returns>Whether nothing is to be done until something happens.</returns>
    private async Task<bool> PlanAsync()
    {
        Roster seen = _roster;
        ClusterView view = await _process.SurveyAsync();
        if (!ReferenceEquals(seen, _roster) || _hasEnded)
        {
            return false;
        }

        KeeperPlan plan = _keeper.Plan(view, _process.Time.GetElapsedTime(_startedAt));
        plan = _process.HasHomes ? plan : plan with { Obstacles = KeeperReport.None.Obstacles };
        foreach ((string silo, string obstacle) in plan.Obstacles.Where(one => _plan?.Obstacles.ContainsKey(one.Key) != true))
        {
            _process.Log(Urgency.Warning, $"Nodes cannot leave silo '{silo}': {obstacle}");
        }

        _plan = plan;
        _queue.Replace(_process.HasHomes ? plan.Repairs : []);
        string[] sleepers = [.. view.Groups.Where(group => group.Name != ClusterView.Founders && NeedsWaking(group, view)).Select(static group => group.Name)];
        _waker.Round(sleepers, isForAll: true);

        // An operator's change since the survey goes first.
        await ChangeAsync(roster => view.Doubt is null && ReferenceEquals(roster, seen) ? roster.After(view) : roster);

        // Health knows of a failed silo only while it rests, so the next attempt must follow at once.
        return plan is { IsCalm: true, Repairs.Count: 0 } && _queue is { Running.Count: 0, Failed.Count: 0 } && sleepers.Length == 0
            && view.Groups.All(static group => group is { IsComplete: true, IsSettled: true });
    }

    /// <summary>Its control activates missing nodes, continues a replacement that was cut short, and moves nodes without a home.</summary>
    private bool NeedsWaking(SurveyedGroup group, ClusterView view) => group.Members.Any(member =>
        member is { State: MemberState.Down, Problem: null } or { Silo: null }
        || (!_process.HasHomes && view.MarkOf(member.Silo) != SiloMark.None));

    private async Task<RepairResult> RepairAsync(NodeRepair repair)
    {
        try
        {
            if (repair.Group != ClusterView.Founders)
            {
                return await _process.RepairAsync(repair);
            }

            await _process.RepairSeatAsync(repair);
            _process.Log(Urgency.Information, $"The founding seat of {repair.Node} on '{repair.From}' belongs to a new member on '{repair.To}' ({repair.Reason})");
            return RepairResult.Ended;
        }
        catch (Exception failure)
        {
            _process.Log(Urgency.Information, $"The repair of {repair.Node} of group '{repair.Group}' is tried again later: {failure.Message}");
            return RepairResult.Refused;
        }
    }
}

/// <summary>The surroundings of one activation of a <see cref="KeeperLoop"/>: its clock, its store, the silos and the controls.</summary>
internal interface IKeeperProcess
{
    TimeProvider Time { get; }

    /// <inheritdoc cref="IControlProcess.HasHomes"/>
    bool HasHomes { get; }

    /// <summary>The result of a survey that begins after this call.</summary>
    Task<ClusterView> SurveyAsync();

    /// <summary>A failure ends the activation, and so does a write by another one.</summary>
    Task StoreAsync(Roster roster);

    /// <inheritdoc cref="IControlProcess.VerifyRecordAsync"/>
    Task VerifyRecordAsync();

    /// <summary>Tells the silos to ask for the roster again. The task never fails.</summary>
    Task AnnounceMarksAsync();

    /// <summary>Calls <see cref="GroupControl.WakeAsync"/>.</summary>
    Task<bool> WakeAsync(string group);

    /// <summary>Calls <see cref="GroupControl.RepairAsync"/>.</summary>
    Task<RepairResult> RepairAsync(NodeRepair repair);

    /// <summary>Lets the target silo take or renew a founding seat. Founders have no control, because their group stores the controls' records.</summary>
    Task RepairSeatAsync(NodeRepair repair);

    void SurveyFailed(Exception failure);

    void Log(Urgency urgency, string message);
}
