using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Logs what the start or stop of a silo waits for: each reason once as information, and as a warning every minute if the wait lasts.</summary>
internal sealed partial class StartProgress(ILogger logger, TimeProvider time)
{
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly long _began = time.GetTimestamp();
    private readonly Dictionary<string, (LogLevel Level, long At)> _logged = new(StringComparer.Ordinal);

    /// <param name="reason">Completes "This silo waits".</param>
    public void Waits(string reason)
    {
        LogLevel level = time.GetElapsedTime(_began) < WarnAfter ? LogLevel.Information : LogLevel.Warning;
        lock (_lock)
        {
            if (_logged.TryGetValue(reason, out (LogLevel Level, long At) last) && last.Level == level && time.GetElapsedTime(last.At) < RepeatAfter)
            {
                return;
            }

            _logged[reason] = (level, time.GetTimestamp());
        }

        LogWaits(logger, level, reason);
    }

    [LoggerMessage(Message = "This silo waits {Reason}")]
    private static partial void LogWaits(ILogger logger, LogLevel level, string reason);
}
