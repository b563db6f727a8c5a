using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RaftOrleans.Grains;

/// <summary>Connects the <see cref="LockClient"/> to the host's options and log.</summary>
internal static partial class RaftLocks
{
    public static LockSettings SettingsOf(RaftLockOptions options, ILogger? logger = null)
    {
        GuardedLogger guarded = new(logger ?? NullLogger.Instance);
        return new LockSettings(options.SessionTimeout, failure => LogFailed(guarded, failure));
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A callback on the cancellation token of a lock or a leader service has failed")]
    private static partial void LogFailed(ILogger logger, Exception failure);
}
