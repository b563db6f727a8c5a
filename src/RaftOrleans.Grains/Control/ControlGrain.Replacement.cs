using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <content>Stores a <see cref="Replacement"/> and carries out its steps.</content>
internal sealed partial class ControlGrain
{
    /// <summary>Silos that never return would let the list grow.</summary>
    private const int MaxLeftovers = 8;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private Task _replacing = Task.CompletedTask;
    private bool _wasAbandoned;

    /// <summary>The stored state is ahead of the storage while it is being written, and nothing may rest on it before.</summary>
    private bool _isStoringReplacement;

    private IControlGrain Self => GrainFactory.GetControl(_name);

    public async Task<RepairOutcome> Repair(NodeRepair repair)
    {
        CheckExists();
        if (!await Self.BeginReplacement(repair))
        {
            return RepairOutcome.Refused;
        }

        await ContinueReplacementAsync().WaitAsync(AnswerWithin, _time)
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return State.Replacement is not null ? RepairOutcome.InProgress : _wasAbandoned ? RepairOutcome.Abandoned : RepairOutcome.Ended;
    }

    public async Task<bool> BeginReplacement(NodeRepair repair)
    {
        CheckExists();
        await _hosts.RefreshAsync();
        if (State.Replacement is not null || State.Differing.Count > 0 || !HasHomes)
        {
            return State.Replacement is not null;
        }

        NodeNumber[] numbers = [.. Enumerable.Range(1, HighestNumber).Select(number => new NodeNumber(State.Incarnations.GetValueOrDefault(number), State.Vacant.Contains(number)))];
        if (Replacement.Begin(repair, await GetStatus(), numbers, KeeperRules.Correct, out string refusal) is not { New: var fresh } replacement || !MayHost(replacement))
        {
            LogNotBegun(_name, repair.Node, refusal.Length > 0 ? refusal : $"silo '{repair.To}' takes no nodes");
            return false;
        }

        State.AddedNodes += fresh.Number > HighestNumber ? 1 : 0;
        State.Vacant.Remove(fresh.Number);
        State.Conditions.Remove(fresh.Number);
        (State.Replacement, State.Incarnations[fresh.Number], State.Homes[fresh.Number]) = (replacement, fresh.Incarnation, repair.To);
        await StoreReplacementAsync();
        return true;
    }

    public async Task EndReplacement(Replacement replacement, NodeId retired)
    {
        if (!Exists || State.Replacement != replacement)
        {
            return;
        }

        (NodeRepair repair, State.Replacement, _wasAbandoned) = (replacement.Repair, null, retired == replacement.New);
        string cause = _lastKnown.GetValueOrDefault(replacement.New.WithoutIncarnation())?.Failure ?? "its silo has stopped or takes no nodes";
        if (retired.IsMember && State.Homes.Remove(retired.Number, out string? home))
        {
            State.Vacant.Add(retired.Number);
            State.Conditions.Remove(retired.Number);
            State.PlanVersion += State.Faults.Count + State.Links.Count > 0 ? 1 : 0;
            State.Faults.Remove(retired.Number);
            State.Links.RemoveAll(link => link.From.Number == retired.Number || link.To.Number == retired.Number);
            State.Leftovers.Add(new FormerMember(new NodeId(retired.Number, State.Incarnations.GetValueOrDefault(retired.Number)), home));
            _lastKnown.Remove(retired.WithoutIncarnation());
        }
        else if (repair.From != repair.To)
        {
            State.Leftovers.Add(new FormerMember(repair.Node, repair.From));
        }

        State.Leftovers.RemoveRange(0, Math.Max(0, State.Leftovers.Count - MaxLeftovers));
        await StoreReplacementAsync();
        if (_wasAbandoned)
        {
            LogAbandoned(_name, repair.Node, replacement.New, repair.To, cause);
        }
        else
        {
            LogReplaced(_name, repair.Node, repair.From, replacement.New, repair.To, repair.Reason);
        }
    }

    private async Task StoreReplacementAsync()
    {
        // If the write fails, the activation ends with the flag set.
        _isStoringReplacement = true;
        await _state.SaveAsync();
        _isStoringReplacement = false;
        ListMembers();
    }

    /// <summary>A user's wipe takes the place of a replacement of the same node. It must wait for any other.</summary>
    private void GiveWayTo(NodeId node) => State.Replacement = State.Replacement is { } other && !(other.IsInPlace && other.New.Number == node.Number)
        ? throw new LabException(LabFailure.Conflict, $"group '{_name}' is replacing {other.Repair.Node} by {other.New}; try again when that is done")
        : null;

    /// <summary>An earlier version may have been stopped in the middle of a move.</summary>
    private void ContinueEarlierMove()
    {
        if (State.Moved.Count > 0 && State.Incarnations.GetValueOrDefault(State.Moved.Min) is > 0 and var incarnation && State.Homes.TryGetValue(State.Moved.Min, out string? home))
        {
            NodeRepair repair = new(_name, new NodeId(State.Moved.Min, incarnation - 1), home, home, RepairReason.SharedSilo);
            State.Replacement ??= new Replacement(repair, repair.Node.NextIncarnation());

            // That version kept the node crashed between the wipe and the restart.
            State.Conditions.Remove(repair.Node.Number);
        }

        State.Moved.Clear();
    }

    private bool MayHost(Replacement replacement) => (replacement.IsInPlace ? ActiveSilos() : _hosts.Names).Contains(replacement.Repair.To);

    private Task ContinueReplacementAsync() => _replacing = _replacing.IsCompleted ? ReplaceAsync() : _replacing;

    private async Task ReplaceAsync()
    {
        TimeSpan pause = MinPause;
        ReplacementStep? last = null;
        while (Exists && !_hasLeft && State.Replacement is { } replacement)
        {
            ReplacementStep step = new ReplacementStep.Wait();
            try
            {
                await _hosts.RefreshAsync();
                step = _isStoringReplacement ? step : replacement.Next(await GetStatus(), MayHost(replacement), KeeperRules.Correct);
                await (State.Replacement == replacement ? TakeAsync(step, replacement) : Task.CompletedTask);
            }
            catch (Exception failure) when (failure is LabException or TimeoutException or OrleansException or IOException)
            {
                LogStepFailed(_name, replacement.Repair.Node, failure.Message);
            }

            if (step is ReplacementStep.Wait || step.GetType() == last?.GetType())
            {
                await Task.Delay(pause, _time);
                pause = pause * 1.5 < MaxPause ? pause * 1.5 : MaxPause;
            }

            last = step;
        }
    }

    private async Task TakeAsync(ReplacementStep step, Replacement replacement)
    {
        switch (step)
        {
            case ReplacementStep.Start:
                await AskAsync(replacement.New, grain => grain.Renew(replacement.New.Incarnation));
                break;
            case ReplacementStep.Ask ask:
                await Task.Run(() => ServiceProvider.GetRequiredService<SiloLab>().Lab.Group(_name).RequestAsync(ask.Request));
                break;
            case ReplacementStep.End end:
                await Self.EndReplacement(replacement, end.Retired);
                await Task.WhenAll(SweepAsync(), end.Retired.IsMember ? WakeNodesAsync() : Task.CompletedTask);
                break;
        }
    }

    /// <summary>Deletes the disks of former members whose silos are there. The shorter list is stored with the next change.</summary>
    /// <returns>Whether nothing is left to do until a silo returns.</returns>
    private async Task<bool> SweepAsync()
    {
        try
        {
            foreach (FormerMember former in _isStoringReplacement ? [] : State.Leftovers.ToArray())
            {
                await (_disks?.ForgetAsync(GrainKeys.Of(_name, former.Node), former.Node.Incarnation) ?? Task.CompletedTask);
                if (ServiceProvider.GetRequiredService<SiloPosts>().Find(former.Silo) is { } silo)
                {
                    await silo.DropNode(_name, former.Node).WaitAsync(_options.NodeTimeout, _time);
                    State.Leftovers.Remove(former);
                }
            }

            return !_isStoringReplacement;
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException or IOException or OutcomeUnknownException)
        {
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Group '{Group}' has replaced {Node} on '{From}' by {Next} on '{To}' ({Reason})")]
    private partial void LogReplaced(string group, NodeId node, string from, NodeId next, string to, RepairReason reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Group '{Group}' keeps {Node}, because {Next} on '{To}' cannot take its place: {Cause}")]
    private partial void LogAbandoned(string group, NodeId node, NodeId next, string to, string cause);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Group '{Group}' does not replace {Node} now: {Reason}")]
    private partial void LogNotBegun(string group, NodeId node, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Group '{Group}' repeats a step in the replacement of {Node}: {Reason}")]
    private partial void LogStepFailed(string group, NodeId node, string reason);
}
