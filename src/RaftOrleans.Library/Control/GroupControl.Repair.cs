namespace RaftOrleans.Library;

/// <content>Takes the steps that the <see cref="RepairRanking"/> chooses.</content>
internal sealed partial class GroupControl
{
    /// <summary>How long a caller waits for the end of a replacement.</summary>
    public static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private Task _repairing = Task.CompletedTask;
    private TaskCompletionSource<RepairResult> _replaced = new();
    private int _waitingOperators;
    private string? _wait;

    /// <summary>The move that a stopping silo no longer waits for.</summary>
    private Replacement? _overruled;

    /// <summary>The same, once a step of it has failed or was repeated. A move that advances is only slow.</summary>
    private Replacement? _givenUp;

    /// <summary>Whether a replacement is in progress, or a node waits for one.</summary>
    public bool IsRepairing => Record is { Exists: true } record && (record.Replacement is not null || !record.Differing.IsEmpty);

    /// <inheritdoc cref="SiloReport.Waits"/>
    /// <remarks>May be asked from any thread.</remarks>
    public static IReadOnlyDictionary<string, string> WaitsOf(IEnumerable<GroupControl> controls) => controls
        .Select(static control => (Group: control.Name, Wait: control.IsRepairing ? control._wait : null))
        .Where(static one => one.Wait is not null)
        .ToDictionary(static one => one.Group, static one => one.Wait!, StringComparer.Ordinal);

    /// <inheritdoc cref="SiloReport.Repairs"/>
    /// <remarks>May be asked from any thread.</remarks>
    public static IReadOnlyList<NodeRepair> RepairsOf(IEnumerable<GroupControl> controls) =>
        [.. controls.Select(static control => control.Record.Replacement?.Repair).OfType<NodeRepair>()];

    /// <summary>Begins the keeper's repair or a more urgent one, unless one is in progress, and waits some seconds for its end.</summary>
    /// <returns><see cref="RepairResult.Abandoned"/> only if the silo of this proposal has failed.</returns>
    public async Task<RepairResult> RepairAsync(NodeRepair proposal)
    {
        if (Record.Replacement is null && _process.HasHomes)
        {
            await StepAsync(proposal with { Overrules = false });
        }

        if (Record.Replacement is not { } running)
        {
            return RepairResult.Refused;
        }

        bool hasOtherTarget = running.Repair.To != proposal.To;
        if (proposal.Overrules && hasOtherTarget)
        {
            _overruled = running;
        }

        RepairResult result = await FollowReplacementAsync();
        return result == RepairResult.Abandoned && hasOtherTarget ? RepairResult.Refused : result;
    }

    /// <summary>Has a node replaced that has stopped because its copy differs. Completes when that is stored.</summary>
    public async Task MarkDifferingAsync(NodeId stopped)
    {
        await ChangeAsync(record => record.Current(stopped.Number) == stopped && !record.Vacant.Contains(stopped.Number) && !record.Differing.ContainsKey(stopped.Number)
            ? record with { Differing = record.Differing.SetItem(stopped.Number, stopped.Incarnation) }
            : record);
        ContinueRepair();
    }

    /// <summary>As <see cref="BeginNextAsync"/>, for a user.</summary>
    /// <remarks>A replacement that could not end would only cost the group a member.</remarks>
    /// <exception cref="LabException">Another replacement does not end in time, or no running silo can take this one.</exception>
    public Task<(NodeId Node, bool IsMoved)> RenewAsync(NodeId node, bool isReplaced, Func<GroupRecord, GroupRecord> also) =>
        BeginNextAsync(node, isReplaced, record =>
        {
            if (isReplaced)
            {
                RequireRunningHome(record.Replacement!.Repair);
            }

            return also(record);
        });

    private void RequireRunningHome(NodeRepair repair)
    {
        if (_process.HasHomes && repair.To.Length > 0 && !_process.ActiveSilos.Contains(repair.To))
        {
            throw new LabException(LabFailure.Conflict, new Diagnostic(
                $"{repair.Node} of group '{Name}' cannot be replaced now, and keeps its disk",
                $"its silo '{repair.From}' is down, and no other silo can take the node",
                "start that silo or a new one, and repeat the command"));
        }
    }

    /// <summary>Stores the next incarnation of a node. It takes over from a replacement of the same node, and waits for any other.</summary>
    /// <param name="isReplaced">Whether the control makes it a member in the place of the earlier one, from <see cref="ContinueRepair"/> on.</param>
    /// <param name="also">More to store with it.</param>
    /// <returns>The new member, and whether it has another home.</returns>
    /// <exception cref="LabException">Another replacement does not end in time.</exception>
    private async Task<(NodeId Node, bool IsMoved)> BeginNextAsync(NodeId node, bool isReplaced, Func<GroupRecord, GroupRecord> also)
    {
        if (isReplaced && IsInTheWay(Record.Replacement))
        {
            _waitingOperators++;
            await FollowReplacementAsync();
            _waitingOperators--;
        }

        HostList hosts = await _process.FindHostsAsync();
        (NodeId Node, bool IsMoved) renewed = default;
        await ChangeAsync(record =>
        {
            if (record.Replacement is { } other && IsInTheWay(other))
            {
                throw new LabException(LabFailure.Conflict, $"group '{Name}' is replacing {other.Repair.Node} by {other.New}; try again when that is done");
            }

            NodeId old = !record.Vacant.Contains(node.Number) ? record.Current(node.Number)
                : throw new LabException(
                    LabFailure.NotFound, $"group '{Name}' has no node {node} any more; it has {string.Join(", ", Members)}");
            string home = record.Homes.GetValueOrDefault(node.Number, "");
            NodeRepair repair = new(Name, old, home, BetterHome(record, home, hosts), RepairReason.DiskLost);
            renewed = (old.NextIncarnation(), repair.To != home);
            GroupRecord next = record.Begin(new Replacement(repair, renewed.Node) { Cause = "by an operator" });
            return also(isReplaced ? next : next.End(NodeId.None));
        });
        return renewed;

        bool IsInTheWay(Replacement? other) => other is not null && !(other.IsInPlace && other.New.Number == node.Number);
    }

    /// <summary>Takes steps until no repair is left, unless it does so already.</summary>
    public void ContinueRepair() => _repairing = _repairing.IsCompleted ? RepairAllAsync() : _repairing;

    /// <summary>Looks at the nodes, and takes the one next step.</summary>
    /// <exception cref="LabException">A call has failed.</exception>
    public async Task<RepairStep> StepAsync(NodeRepair? proposal = null)
    {
        HostList hosts = await _process.FindHostsAsync();
        GroupRecord seen = Record;
        GroupStatus status = await GetStatusAsync();
        string? hold = RepairRanking.HasFailedMember(status) ? await FindHoldAsync() : null;
        if (!ReferenceEquals(seen, Record) || !seen.Exists)
        {
            return new RepairStep.None();
        }

        hosts = hosts.Possible(seen.Group!.StateMachine);
        RepairStep step = new RepairRanking(seen, status, _rules)
        {
            Proposal = proposal,
            IsOverruled = _waitingOperators > 0 || (_givenUp is not null && _givenUp == seen.Replacement),
            Hold = hold,
            MayHost = one => !_process.HasHomes || (one.IsInPlace ? _process.ActiveSilos : hosts.Names).Contains(one.Repair.To),
        }.Next();
        Note(step, isProposed: proposal is not null);
        await (step switch
        {
            RepairStep.EndRestore => StoreAsync(seen, seen.EndRestore()),
            RepairStep.Restart restart => _process.StartAsync(restart.Node),
            RepairStep.Unmark unmark => StoreAsync(seen, seen with { Differing = seen.Differing.Remove(unmark.Number) }),
            RepairStep.Begin begin => StoreAsync(seen, seen.Begin(begin.Replacement)),
            RepairStep.Start start => _process.RenewAsync(start.Node),
            RepairStep.Ask ask => _process.RequestAsync(ask.Leader, ask.Request),
            RepairStep.End end => EndReplacementAsync(seen, end.Retired, status),
            _ => Task.CompletedTask,
        });
        return step;
    }

    /// <summary>A node that a user has wiped may begin anew anywhere: if its silo is gone, takes no nodes, or has more than others.</summary>
    private string BetterHome(GroupRecord record, string home, HostList hosts)
    {
        HostList fit = hosts.Possible(record.Group!.StateMachine);
        string best = home.Length == 0 ? home : fit.FindHome(record) ?? home;
        return fit.Names.Contains(home) && NodesOn(home) - NodesOn(best) <= 1 ? home : best;

        int NodesOn(string silo) => record.Homes.Values.Count(place => place == silo);
    }

    /// <summary>Without an answer no repair begins, but the group still regains its majority.</summary>
    private async Task<string?> FindHoldAsync()
    {
        try
        {
            return await _process.IsInMaintenanceAsync() ? Replacement.EndOfMaintenance : null;
        }
        catch (LabException)
        {
            return "the keeper to say whether maintenance is on";
        }
    }

    private async Task<RepairResult> FollowReplacementAsync()
    {
        Task<RepairResult> replaced = _replaced.Task;
        ContinueRepair();
        await replaced.EndsWithinAsync(AnswerWithin, _process.Time);
        return replaced.IsCompleted ? await replaced : Record.Replacement is null ? RepairResult.Refused : RepairResult.InProgress;
    }

    private async Task RepairAllAsync()
    {
        (TimeSpan pause, RepairStep? last) = (MinPause, null);
        do
        {
            RepairStep step = new RepairStep.None();
            try
            {
                step = await StepAsync();
            }
            catch (Exception failure)
            {
                _wait = $"a step that has failed ({failure.Message})";
                _process.Log(failure is LabException ? Urgency.Debug : Urgency.Error, $"repeats a step of its repair: {(failure is LabException ? failure.Message : failure)}");
            }

            if (step is RepairStep.None || (step is RepairStep.Start or RepairStep.Wait && step == last))
            {
                _givenUp = _overruled;
            }

            if (IsRepairing && (step is RepairStep.Wait or RepairStep.None || step.GetType() == last?.GetType()))
            {
                await Task.Delay(pause, _process.Time);
                pause = pause * 1.5 < MaxPause ? pause * 1.5 : MaxPause;
            }

            last = step;
        }
        while (IsRepairing && !_hasEnded);
    }

    private void Note(RepairStep step, bool isProposed)
    {
        string? wait = step switch
        {
            RepairStep.Wait waiting => waiting.For,
            RepairStep.Start start => $"{start.Node} to start",
            RepairStep.Restart restart => $"a majority without {restart.Node}",
            _ => null,
        };
        if (wait is not null && wait != _wait)
        {
            _process.Log(Urgency.Debug, $"waits with its repair for {wait}");
        }

        // The keeper names the waits of its proposals itself.
        _wait = isProposed && step is RepairStep.Wait ? _wait : wait;
    }

    /// <summary>Stores a decision, unless the record that it rests on has changed meanwhile.</summary>
    private async Task<bool> StoreAsync(GroupRecord seen, GroupRecord next)
    {
        bool isCurrent = false;
        await ChangeAsync(record => (isCurrent = ReferenceEquals(record, seen)) ? next : record);
        return isCurrent;
    }

    private async Task EndReplacementAsync(GroupRecord seen, NodeId retired, GroupStatus status)
    {
        if (!await StoreAsync(seen, seen.End(retired)))
        {
            return;
        }

        (NodeRepair repair, NodeId fresh) = seen.Replacement!;
        if (retired == fresh)
        {
            string cause = status.Node(fresh.WithoutIncarnation()).Failure
                ?? "its silo has stopped, is too slow or takes no nodes, or another repair comes first";
            _process.Log(Urgency.Warning, $"keeps {repair.Node}, because {fresh} on '{repair.To}' cannot take its place: {cause}");
        }
        else
        {
            _process.LogReplaced(
                seen.Replacement.Cause is null ? repair.Reason : null,
                $"has replaced {repair.Node} on '{repair.From}' by {fresh} on '{repair.To}'"
                    + $" ({seen.Replacement.Cause ?? $"{repair.Reason}"})");
        }

        TaskCompletionSource<RepairResult> replaced = _replaced;
        _replaced = new TaskCompletionSource<RepairResult>();
        await Task.WhenAll(SweepAsync(), retired.IsMember ? _process.WakeNodesAsync() : Task.CompletedTask);
        replaced.SetResult(retired == fresh ? RepairResult.Abandoned : RepairResult.Ended);
    }
}

/// <summary>What has become of the keeper's proposal.</summary>
internal enum RepairResult
{
    /// <summary>The plan is out of date, or the repair is not safe now.</summary>
    Refused,

    InProgress,

    Ended,

    /// <summary>The new member has failed or given way, and the old one stays.</summary>
    Abandoned,
}
