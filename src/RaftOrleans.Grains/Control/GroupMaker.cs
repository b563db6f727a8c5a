using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Makes the groups that the application has registered, each once, when enough silos are there.</summary>
/// <remarks>Nodes get their places when a group is made. With files they keep them, so a group made too early would be on one silo.</remarks>
internal sealed partial class GroupMaker(
    IRaftGroups groups,
    ISiloStatusOracle silos,
    IEnumerable<GroupSpecification> specifications,
    IOptions<RaftGrainsOptions> options,
    ILogger<GroupMaker> logger)
    : SiloWorker
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<string, TaskCompletionSource> _made = new(StringComparer.Ordinal);
    private readonly ILogger _logger = new GuardedLogger(logger);
    private List<GroupSpecification>? _failed;

    /// <summary>Completes when the group is there.</summary>
    public Task WhenMade(string group) => MadeOf(group).Task;

    protected override async Task RunAsync(CancellationToken stop)
    {
        for (List<GroupSpecification>? open = [.. specifications]; open is not null && !stop.IsCancellationRequested; (open, _failed) = (_failed, null))
        {
            foreach (GroupSpecification group in open)
            {
                while (!stop.IsCancellationRequested && !await TryMakeAsync(group, stop))
                {
                    await DelayAsync(Period, stop);
                }
            }

            await DelayAsync(_failed is null ? TimeSpan.Zero : options.Value.WakeInterval, stop);
        }
    }

    private async Task<bool> TryMakeAsync(GroupSpecification group, CancellationToken stop)
    {
        try
        {
            if (!await ExistsAsync(group.Name, stop))
            {
                if (silos.GetApproximateSiloStatuses(onlyActive: true).Count < options.Value.Silos)
                {
                    return false;
                }

                await groups.CreateGroupAsync(options.Value.GroupKeys.ApplyTo(group), stop);
            }

            MadeOf(group.Name).TrySetResult();
            return true;
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Invalid)
        {
            LogInvalid(group.Name, failure.Message);
            MadeOf(group.Name).TrySetException(failure);
            return true;
        }
        catch (Exception failure) when (failure is LabException or OrleansException or OperationCanceledException)
        {
            // Another silo has just made it, or the silo that knows the groups does not answer yet.
            return false;
        }
        catch (Exception failure)
        {
            // The application's factory of the state machine has failed. The other groups must not wait for this one.
            LogInvalid(group.Name, failure.Message);
            (_failed ??= []).Add(group);
            return true;
        }
    }

    private async Task<bool> ExistsAsync(string group, CancellationToken stop)
    {
        try
        {
            await groups.Group(group).GetStateMachineAsync(stop);
            return true;
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            return false;
        }
    }

    private TaskCompletionSource MadeOf(string group) =>
        _made.GetOrAdd(group, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    [LoggerMessage(Level = LogLevel.Error, Message = "Group '{Group}' cannot be made: {Reason}")]
    private partial void LogInvalid(string group, string reason);
}
