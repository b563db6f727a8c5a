using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Makes the groups that the application has registered, each once, when enough silos are there.</summary>
/// <remarks>Nodes get their places when a group is made. With files they keep them, so a group made too early would be on one silo.</remarks>
internal sealed partial class GroupMaker(
    IRaftGroups groups,
    IGrainFactory grains,
    IEnumerable<GroupSpecification> specifications,
    GroupRecords records,
    SiloHosts hosts,
    SiloGate gate,
    GroupFit fit,
    StartStages stages,
    StartRestore restore,
    IOptions<RaftGrainsOptions> options,
    ILogger<GroupMaker> logger,
    [Clock] TimeProvider time)
    : SiloWorker(time)
{
    /// <summary>A creation mostly waits for disks, and the silo is not ready until it has found all its groups.</summary>
    private const int AtOnce = 16;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentQueue<GroupSpecification> _failed = new();

    /// <summary>Whether a group existed when this silo last asked for it.</summary>
    private readonly ConcurrentDictionary<string, bool> _existed = new(StringComparer.Ordinal);

    public override void Join(SiloLifecycle lifecycle)
    {
        base.Join(lifecycle);
        lifecycle.On(SiloSteps.Groups, FindStoredAsync);
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        // Of two specifications with one name, the first counts.
        GroupSpecification[] all = [.. specifications.DistinctBy(static group => group.Name, StringComparer.Ordinal)];
        for (GroupSpecification[] open = all; open.Length > 0 && !stop.IsCancellationRequested; open = [.. _failed])
        {
            _failed.Clear();
            await Parallel.ForEachAsync(open, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, async (group, _) =>
            {
                Backoff backoff = new(Time, Period);
                while (!stop.IsCancellationRequested && !await TryMakeAsync(group, stop))
                {
                    await DelayAsync(backoff.Pause, stop);
                }
            });
            await DelayAsync(_failed.IsEmpty ? TimeSpan.Zero : options.Value.WakeInterval, stop);
        }
    }

    /// <summary>Finds the groups before the silo gets grains, so that their first calls wait for nothing but the group itself.</summary>
    private async Task FindStoredAsync(CancellationToken cancellation)
    {
        if (!records.AreAtHome || !gate.IsBoundToCluster)
        {
            return;
        }

        using TimeLimit limit = new(SiloSteps.Groups.Limit, HostClock.Time, cancellation);
        ParallelOptions atOnce = new() { MaxDegreeOfParallelism = AtOnce, CancellationToken = limit.Token };
        await Parallel.ForEachAsync(specifications, atOnce, async (group, token) =>
        {
            if (await records.IsStoredAsync(group.Name).WaitAsync(token))
            {
                _existed[group.Name] = true;
            }
        }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<bool> TryMakeAsync(GroupSpecification group, CancellationToken stop)
    {
        try
        {
            if (!await ExistsAsync(group.Name, stop))
            {
                GroupSpecification wanted = options.Value.GroupKeys.ApplyTo(group);
                if (!await MayPlaceAsync(wanted))
                {
                    return false;
                }

                if (!await restore.MayCreateGroupsAsync(stop) || !await fit.MayCreateAsync(group.Name, stop))
                {
                    stages.Obstacles[group.Name] = restore.HasEnoughSilos
                        ? "the check of the cluster, a restore or another group must complete first"
                        : $"fewer than the {options.Value.Silos} silos of Raft:Silos are active";
                    return false;
                }

                await groups.CreateGroupAsync(wanted, stop);
            }

            stages.Created(group.Name).TrySetResult();
            return true;
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Invalid)
        {
            LogInvalid(group.Name, failure.Message);
            stages.Created(group.Name).TrySetException(failure);
            return true;
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Conflict)
        {
            // Another silo has just created it. An earlier release hides it while others try the same, so ask its record.
            _existed.TryRemove(group.Name, out _);
            return false;
        }
        catch (Exception failure) when (failure is LabException or OrleansException or OperationCanceledException)
        {
            // The silo that knows the groups does not answer yet.
            stages.Obstacles[group.Name] = failure.Message;
            return false;
        }
        catch (Exception failure)
        {
            // The application's factory of the state machine has failed. The other groups must not wait for this one.
            LogInvalid(group.Name, failure.Message);
            _failed.Enqueue(group);
            return true;
        }
    }

    /// <summary>Postpones a group whose state machine too few silos have. They may get it only after this silo has become ready.</summary>
    private async Task<bool> MayPlaceAsync(GroupSpecification group)
    {
        try
        {
            // The list of groups rejects a state machine that no silo has.
            if (!StateMachineRegistry.IsBuiltIn(group.StateMachine) && await hosts.LearnAsync(group.StateMachine))
            {
                hosts.RequireRoom(group);
            }

            return true;
        }
        catch (LabException lack)
        {
            stages.Obstacles[group.Name] = lack.Message;
            if (hosts.Known.Lacking(group.StateMachine).Length > 0 && stages.Postpone(group.Name))
            {
                LogPostponed(group.Name, lack.Message);
            }

            return false;
        }
    }

    private async Task<bool> ExistsAsync(string group, CancellationToken stop)
    {
        if (_existed.TryGetValue(group, out bool existed))
        {
            // The list has a group only when its creation is complete. Questions to a missing control would also disturb that creation.
            if (existed || !(await GrainCall.Run(grains.GetDirectory().GetLastingGroups, "the list of groups", Time, stop)).Contains(group))
            {
                return existed;
            }
        }

        (GroupSpecification? found, _) = await GrainCall.Run(records.DescribeAsync(group), $"the control of group '{group}'", Time, stop);
        return _existed[group] = found is not null;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The calls of group '{Group}' wait for its creation, because {Reason}")]
    private partial void LogPostponed(string group, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Group '{Group}' cannot be created: {Reason}")]
    private partial void LogInvalid(string group, string reason);
}
