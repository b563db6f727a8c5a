namespace RaftOrleans.Library;

/// <summary>Follows the <see cref="StopPlan"/> of a silo that stops in order. The silo runs it, and so does the simulator.</summary>
/// <remarks>
/// The silo's reports must say already that it stops. Of two silos that stop together, at least one then sees the other.
/// All calls come on one thread at a time.
/// </remarks>
internal sealed class MajorityHandover
{
    private const int MaxNames = 100;

    /// <summary>The slowest transfer of a state that does not count as stalled.</summary>
    private const double MinBytesPerSecond = 10 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RestAfterFailure = TimeSpan.FromSeconds(1);

    /// <summary>A small move takes a fraction of this. A kill may follow soon, so the log must not wait longer.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(3);

    private readonly string _silo;
    private readonly IHandoverProcess _process;
    private readonly TimeProvider _time;
    private readonly RepairQueue _queue;
    private readonly MoveFailures _failures = new();
    private readonly Dictionary<string, (NodeRepair Move, long At)> _begun = new(StringComparer.Ordinal);
    private readonly HashSet<string> _stalled = new(StringComparer.Ordinal);
    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private StopPlan? _plan;

    public MajorityHandover(string silo, IHandoverProcess process)
    {
        (_silo, _process, _time) = (silo, process, process.Time);
        _queue = new RepairQueue(TryAsync, static () => { }, _time) { Rest = RestAfterFailure };
    }

    /// <summary>Moves nodes, and logs the groups whose majority the stop still takes. A later call looks at the cluster again.</summary>
    /// <returns>False if the time was too short.</returns>
    public async Task<bool> RunAsync(TimeSpan limit, CancellationToken cancellation)
    {
        long began = _time.GetTimestamp();
        bool isSlow = false;
        await PlanAsync();

        // The first pause lets silos that got the same signal say so, before a node moves to them or the log warns of their loss.
        for (bool isFirst = true; HasTime() && (_plan is null or { Awaited: > 0 } || (isFirst && _plan.RisksData)); isFirst = false)
        {
            await Task.Delay(Period, _time, CancellationToken.None);
            LeaveStalledMoves();
            await PlanAsync();
            _queue.Replace(HasTime() ? _plan?.Moves ?? [] : []);
            if (!isSlow && _time.GetElapsedTime(began) >= SlowAfter && HasTime() && _plan is { Awaited: > 0 })
            {
                isSlow = true;
                Log(Urgency.Warning, $"This silo is still moving the majority of {Name(_plan.Kept)}, which a kill would halt");
                LogHalted(_plan);
            }
        }

        _queue.Replace([]);
        LogSkipped();
        return _plan is { Awaited: 0 };

        TimeSpan Left() => limit - _time.GetElapsedTime(began);

        bool HasTime() => Left() > TimeSpan.Zero && !cancellation.IsCancellationRequested;

        // A survey waits for silent silos, and just then the others may need this one.
        async Task PlanAsync()
        {
            if (Left() is { Ticks: > 0 } left && !cancellation.IsCancellationRequested)
            {
                Task<ClusterView> survey = _process.SurveyAsync();
                await survey.EndsWithinAsync(left, _time, cancellation);
                if (survey.IsCompletedSuccessfully)
                {
                    _plan = new StopPlan(await survey, _silo, _failures);
                }
            }
        }
    }

    private static string Name(IEnumerable<SurveyedGroup> groups) => Name([.. groups.Select(static group => group.Name)]);

    private static string Name(IReadOnlyList<string> groups) =>
        $"{Plural.Of(groups.Count, "group")} ('{string.Join("', '", groups.Take(MaxNames))}'{(groups.Count > MaxNames ? ", ..." : "")})";

    /// <summary>A silo with a stalled disk, or one that has fallen silent, neither takes a node nor refuses it.</summary>
    private void LeaveStalledMoves()
    {
        foreach (NodeRepair move in _queue.Running)
        {
            long bytes = _plan!.Kept.FirstOrDefault(group => group.Name == move.Group)?.StateBytes ?? 0;
            TimeSpan allowed = (SlowAfter + TimeSpan.FromSeconds(bytes / MinBytesPerSecond)) * (1 + _failures.All(move.Group, move.To));
            if (_begun.TryGetValue(move.Group, out (NodeRepair Move, long At) begun) && ReferenceEquals(begun.Move, move)
                && _time.GetElapsedTime(begun.At) >= allowed)
            {
                _failures.NoteStalled(move);
                _stalled.Add(move.Group);
                _queue.Leave(move.Group);
            }
        }
    }

    private async Task<RepairResult> TryAsync(NodeRepair move)
    {
        if (!ReferenceEquals(_begun.GetValueOrDefault(move.Group).Move, move))
        {
            _begun[move.Group] = (move, _time.GetTimestamp());
        }

        try
        {
            RepairResult result = await _process.RepairAsync(move with { Overrules = _stalled.Remove(move.Group) });
            if (result == RepairResult.Abandoned)
            {
                _failures.NoteAbandoned(move);
            }

            return result;
        }
        catch (Exception failure)
        {
            // The next plan has the move again, and the last one names the group if it still needs this silo.
            Log(Urgency.Debug, $"The move of a node of group '{move.Group}' is tried again: {failure.Message}");
            return RepairResult.Refused;
        }
    }

    private void LogSkipped()
    {
        const string advice = "Start it again, and drain it before its next stop, or raise the host's ShutdownTimeout";
        if (_plan is null)
        {
            Log(Urgency.Warning, "This silo stops before it has learned whether other silos need it."
                + $" It may take the majority of {Name(_process.OwnGroups)}. {advice}");
            return;
        }

        LogHalted(_plan);
        if (_plan.Awaited > 0)
        {
            Log(Urgency.Warning, $"This silo stops before the majority of {Name(_plan.Kept)} has moved. {advice}");
        }
    }

    private void LogHalted(StopPlan plan)
    {
        if (plan.Halted.Count > 0)
        {
            Urgency urgency = plan.RisksData ? Urgency.Warning : Urgency.Information;
            Log(urgency, $"Other silos need this one for {Name(plan.Halted)}: {plan.Warning}");
        }
    }

    private void Log(Urgency urgency, string message)
    {
        if (_logged.Add(message))
        {
            _process.Log(urgency, message);
        }
    }
}

/// <summary>The surroundings of a <see cref="MajorityHandover"/>: its clock, the silos and the controls.</summary>
internal interface IHandoverProcess
{
    TimeProvider Time { get; }

    /// <summary>The groups that have a node on this silo.</summary>
    IReadOnlyList<string> OwnGroups { get; }

    /// <inheritdoc cref="IKeeperProcess.SurveyAsync"/>
    Task<ClusterView> SurveyAsync();

    /// <inheritdoc cref="IKeeperProcess.RepairAsync"/>
    Task<RepairResult> RepairAsync(NodeRepair move);

    void Log(Urgency urgency, string message);
}
