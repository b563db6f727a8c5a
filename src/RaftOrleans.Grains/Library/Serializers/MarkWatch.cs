using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Finds at a silo's start the marks in its grain storages for which the application has no reader.</summary>
/// <remarks>
/// Each group has a record of its marks, to which every start adds its own. The states are read only if that record is missing, or names a
/// mark without a reader. The record is a hint for this search alone, and no read or write depends on it.
/// </remarks>
internal sealed partial class MarkWatch(ILogger<MarkWatch> logger, [Clock] TimeProvider time) : SiloWorker(time)
{
    public const string RecordName = "marks";

    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>A group that does not answer has other reports, and must not hold a rollout that would repair it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentQueue<(StateSerializer States, DocumentClient Group)> _groups = [];
    private readonly ConcurrentDictionary<string, bool> _findings = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _searches;

    /// <summary>Completes when all groups have been checked.</summary>
    public Task Done => _done.Task;

    public void Add(StateSerializer states, DocumentClient group) => _groups.Enqueue((states, group));

    /// <returns>Null unless there is a reason to hold a rollout.</returns>
    public async Task<string?> FindObstacleAsync(CancellationToken cancellation)
    {
        await Done.WaitAsync(Patience, Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _findings.Keys.Order(StringComparer.Ordinal).FirstOrDefault()
            ?? (Volatile.Read(ref _searches) > 0 ? "this silo still checks whether it can read all grain states" : null);
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        await Task.WhenAll(_groups.Select(async one =>
        {
            while (!stop.IsCancellationRequested && !await TryCheckAsync(one.States, one.Group, stop))
            {
                await DelayAsync(TryAgainAfter, stop);
            }
        }));
        _done.TrySetResult();
    }

    private static string? WhyUnreadable(StateSerializer states, string mark)
    {
        try
        {
            // The reader of the mark of 0.5.0 depends on the bytes of each state.
            _ = mark == StateMark.Chosen.Name ? null : states.Choice.ReaderOf(StateMark.Of(mark));
            return null;
        }
        catch (OrleansConfigurationException missing)
        {
            return missing.Message;
        }
    }

    private async Task<bool> TryCheckAsync(StateSerializer states, DocumentClient group, CancellationToken stop)
    {
        try
        {
            await states.Ready.WaitAsync(stop);
            Document record = await group.FindAsync(RecordName, stop);
            string[] recorded = Encoding.UTF8.GetString(record.Content.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries);
            bool isEnough = recorded.Length > 0 && Array.TrueForAll(recorded, mark => WhyUnreadable(states, mark) is null);
            HashSet<string> marks = isEnough ? [.. recorded] : await SearchAsync(states, group, stop);

            // An unused group stays empty, and silos of 0.6.0 add no marks to a record.
            bool needsRecord = marks.Count > 0 && !states.HasEarlierSilos;
            marks.Add(states.Mark.Name);
            return !needsRecord || marks.SetEquals(recorded)
                || (await group.PutAsync(RecordName, record.Version, Encoding.UTF8.GetBytes(string.Join('\n', marks)), stop)).IsDone;
        }
        catch (RaftQuotaExceededException)
        {
            return true;
        }
        catch (RaftException)
        {
            return false;
        }
    }

    private async Task<HashSet<string>> SearchAsync(StateSerializer states, DocumentClient group, CancellationToken stop)
    {
        HashSet<string> marks = new(StringComparer.Ordinal);
        Interlocked.Increment(ref _searches);
        try
        {
            await foreach (Document document in group.ListAsync(cancellationToken: stop))
            {
                if (StateMark.Split(document.Content).Mark is { } mark && marks.Add(mark.Name)
                    && WhyUnreadable(states, mark.Name) is { } finding
                    && _findings.TryAdd(finding, true))
                {
                    LogUnreadable(finding);
                }
            }
        }
        finally
        {
            Interlocked.Decrement(ref _searches);
        }

        return marks;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "This silo holds the rollout, because {Finding}")]
    private partial void LogUnreadable(string finding);
}
