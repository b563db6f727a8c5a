using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>A group whose callers work only with this state machine.</summary>
internal sealed record RequiredMachine(string Group, string Machine);

/// <summary>Stops a silo whose settings do not fit the groups that the cluster has.</summary>
internal sealed partial class GroupFit(
    IRaftGroups groups,
    IEnumerable<StorageLayout> storages,
    IEnumerable<RequiredMachine> machines,
    GroupRecords records,
    StartStages stages,
    LateRefusal late,
    ILogger<GroupFit> logger,
    [Clock] TimeProvider time)
    : ISiloPart, IDisposable
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(200);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<string?> _misfit = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes at the first failure that no election or restart explains. The start does not wait for its end.</summary>
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Join(SiloLifecycle lifecycle)
    {
        lifecycle.On(SiloSteps.Checks, StartAsync);
        lifecycle.On(SiloSteps.EndWork, _ => _stop.CancelAsync());
    }

    public void Dispose() => _stop.Dispose();

    /// <summary>Whether a missing group may be created. Another silo may have created a storage since this one started.</summary>
    public async Task<bool> MayCreateAsync(string group, CancellationToken stop)
    {
        if (_misfit.Task.IsCompleted || storages.FirstOrDefault(storage => storage.Groups.Contains(group)) is not { } layout)
        {
            return !_misfit.Task.IsCompleted;
        }

        IReadOnlyList<string> existing = await groups.GetGroupsAsync(stop);
        Note(await layout.FindMisfitAsync(groups, existing, stop));
        return !_misfit.Task.IsCompleted && layout.IsDue(group, existing);
    }

    private async Task StartAsync(CancellationToken cancellation)
    {
        if (!storages.Any() && !machines.Any())
        {
            return;
        }

        CancellationToken stop = _stop.Token;
        await late.CheckAsync(Task.Run(() => FindMisfitAsync(stop), CancellationToken.None), cancellation);
    }

    /// <summary>A misfit that is found after the first check stops the application too.</summary>
    private async Task<string?> FindMisfitAsync(CancellationToken stop)
    {
        await Task.WhenAny(CheckAsync(stop), _misfit.Task, _failed.Task);
        if (_misfit.Task.IsCompleted)
        {
            return await _misfit.Task;
        }

        late.StopAsync(_misfit.Task).Ignore();
        Task.WhenAll(storages.Select(storage => RecordCountAsync(storage, stop))).Ignore();
        return null;
    }

    private async Task CheckAsync(CancellationToken stop)
    {
        Backoff backoff = new(time, RetryAfter);
        while (true)
        {
            try
            {
                HashSet<string> existing = [.. await records.ListAsync().WaitAsync(stop)];
                await Task.WhenAll(
                    Task.WhenAll(storages.Select(async storage => Note(await storage.FindMisfitAsync(groups, existing, stop)))),
                    Parallel.ForEachAsync(machines.Where(required => existing.Contains(required.Group)), stop, CheckAsync));
                return;
            }
            catch (Exception failure) when (failure is not ObjectDisposedException && !stop.IsCancellationRequested)
            {
                // A grain storage throws what its database does.
                if (!GrainCall.IsOutOfReach(failure) && _failed.TrySetResult())
                {
                    LogFailed(failure);
                }

                await Task.Delay(backoff.Pause, time, stop);
            }
        }
    }

    private async ValueTask CheckAsync(RequiredMachine required, CancellationToken stop)
    {
        // A group is listed before it is created.
        (GroupSpecification? group, _) = await records.DescribeAsync(required.Group).WaitAsync(stop);
        if (group is { StateMachine: var machine } && machine != required.Machine)
        {
            Note($"group '{required.Group}' is registered with the state machine '{required.Machine}', but was created with '{machine}';"
                + $" give the group another name, or give a renamed class [Alias(\"{machine}\")]");
        }
    }

    /// <summary>Lets each group of a storage know their number. If that fails, the first call to a group does it.</summary>
    private async Task RecordCountAsync(StorageLayout storage, CancellationToken stop)
    {
        await Task.WhenAll(storage.Groups.Select(stages.WhenCreated)).WaitAsync(stop);
        Note(await storage.FindMisfitAsync(groups, await records.ListAsync(), stop));
        if (!_misfit.Task.IsCompleted && !stop.IsCancellationRequested && storage.Documents is { } documents)
        {
            await documents.CheckCountsAsync();
        }
    }

    private void Note(string? misfit)
    {
        if (misfit is not null)
        {
            _misfit.TrySetResult(misfit);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This silo cannot check that its settings fit the groups, and keeps trying")]
    private partial void LogFailed(Exception failure);
}
