using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Turns <see cref="RaftOptions.StopWhenCopiesDiffer"/> on in the registered groups that exist without it.</summary>
/// <remarks>A group keeps the options of its creation, and those of releases before 0.7.0 let it answer from copies that differ.</remarks>
internal sealed class StopOnDifference(
    IRaftGroups groups,
    IEnumerable<GroupSpecification> specifications,
    GroupRecords records,
    StartStages stages,
    IOptions<RaftGrainsOptions> options,
    [Clock] TimeProvider time)
    : SiloWorker(time)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>One group at a time, because nothing waits for it.</summary>
    protected override async Task RunAsync(CancellationToken stop)
    {
        IEnumerable<GroupSpecification> wanted =
            specifications.DistinctBy(static group => group.Name, StringComparer.Ordinal).Select(options.Value.GroupKeys.ApplyTo);
        Queue<string> open = new(wanted.Where(static group => group.Options.StopWhenCopiesDiffer).Select(static group => group.Name));
        for (Backoff backoff = new(Time, RetryAfter); open.Count > 0 && !stop.IsCancellationRequested;)
        {
            for (int left = open.Count; left > 0 && open.TryDequeue(out string? group); left--)
            {
                if (!stages.WhenCreated(group).IsCompleted || !await TryTurnOnAsync(group, stop))
                {
                    open.Enqueue(group);
                }
            }

            await DelayAsync(backoff.Pause, stop);
        }
    }

    private async Task<bool> TryTurnOnAsync(string group, CancellationToken stop)
    {
        try
        {
            (GroupSpecification? stored, _) =
                await GrainCall.Run(records.DescribeAsync(group), $"the control of group '{group}'", Time, stop);
            if (stored is { Options: { StopWhenCopiesDiffer: false } earlier })
            {
                await groups.Group(group).ChangeOptionsAsync(earlier with { StopWhenCopiesDiffer = true }, earlier, stop);
            }

            return true;
        }
        catch (LabException failure) when (failure.Reason is LabFailure.Unavailable or LabFailure.TimedOut or LabFailure.Conflict)
        {
            return false;
        }
    }
}
