using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Collects the grains that a stop has cut off from their groups, and logs one line for each group. Thread-safe.</summary>
internal sealed partial class UnsavedGrains(StopStages stages, IGrainContextAccessor running, ILogger<UnsavedGrains> logger)
{
    private const int MaxNames = 20;

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly ConcurrentQueue<(string Group, GrainId Grain)> _failed = new();

    /// <summary>Makes a client note its calls that time out. It creates their exceptions in the turn of the calling grain.</summary>
    public ClientOptions Follow(string group, ClientOptions options) => options with
    {
        Late = message =>
        {
            if (stages.Current != StopStage.Running && running.GrainContext is { } caller
                && !caller.GrainId.IsSystemTarget() && !caller.GrainId.IsClient())
            {
                _failed.Enqueue((group, caller.GrainId));
            }

            return options.Late(message);
        },
    };

    /// <param name="unfinished">The grains that were still at work at the host's timeout.</param>
    public void Log(IGrainContext[] unfinished)
    {
        foreach (IGrouping<string, GrainId> group in _failed.Distinct().GroupBy(static call => call.Group, static call => call.Grain))
        {
            LogUnanswered(group.Key, group.Count(), NamesOf([.. group]));
        }

        if (unfinished.Length > 0)
        {
            LogUnfinished(unfinished.Length, NamesOf(Array.ConvertAll(unfinished, static grain => grain.GrainId)));
        }
    }

    private static string NamesOf(GrainId[] grains) =>
        string.Join(", ", grains.Take(MaxNames)) + (grains.Length > MaxNames ? $" and {grains.Length - MaxNames} more" : "");

    [LoggerMessage(Level = LogLevel.Error, Message =
        "Group '{Group}' did not answer while this silo stopped, so the last changes of {Count} grain(s) may not be saved: {Grains}")]
    private partial void LogUnanswered(string group, int count, string grains);

    [LoggerMessage(Level = LogLevel.Error, Message =
        "The host's ShutdownTimeout has ended, so the last changes of {Count} grain(s) may not be saved: {Grains}")]
    private partial void LogUnfinished(int count, string grains);
}
