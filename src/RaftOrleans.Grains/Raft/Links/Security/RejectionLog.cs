using System.Net;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Logs why handshakes fail. Peers retry all the time, so each machine gets one line a minute for each cause.</summary>
internal sealed partial class RejectionLog(ILogger logger, TimeProvider time)
{
    /// <summary>The limit for all machines together, so that strangers fill neither the log nor the memory.</summary>
    public const int MaxLines = 100;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly Lock _lock = new();
    private readonly HashSet<(IPAddress? Machine, string Reason)> _logged = [];
    private long _periodStart;

    public void Rejected(EndPoint? caller, string reason)
    {
        if (IsNew(caller, reason))
        {
            LogRejected(_logger, caller, reason);
        }
    }

    public void Failed(EndPoint? listener, string reason)
    {
        if (IsNew(listener, reason))
        {
            LogFailed(_logger, listener, reason);
        }
    }

    private bool IsNew(EndPoint? peer, string reason)
    {
        lock (_lock)
        {
            if (_logged.Count == 0 || time.GetElapsedTime(_periodStart) >= Period)
            {
                _logged.Clear();
                _periodStart = time.GetTimestamp();
            }

            return _logged.Count < MaxLines && _logged.Add(((peer as IPEndPoint)?.Address, reason));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "A connection from {Caller} was rejected: {Reason}")]
    private static partial void LogRejected(ILogger logger, EndPoint? caller, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The connection to {Listener} failed: {Reason}")]
    private static partial void LogFailed(ILogger logger, EndPoint? listener, string reason);
}
