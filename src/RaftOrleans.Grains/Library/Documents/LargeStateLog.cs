using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Logs the states that are near or over the size limit.</summary>
internal sealed partial class LargeStateLog(ILogger logger, string storage, int maxBytes)
{
    private const double NearShare = 0.75;

    /// <summary>A state is logged once at each level, and again after this many other lines.</summary>
    private const int MaxRemembered = 10_000;

    private readonly ILogger _logger = new GuardedLogger(logger);
    private readonly HashSet<(string State, GrainId Grain, bool IsOver)> _logged = [];

    /// <summary>Takes the size of a state that is about to be written.</summary>
    public void Note(string state, GrainId grain, int bytes)
    {
        bool isOver = bytes > maxBytes;
        if (bytes < maxBytes * NearShare || !IsNews(state, grain, isOver))
        {
            return;
        }

        if (isOver)
        {
            LogOver(state, grain, storage, bytes, maxBytes);
        }
        else
        {
            LogNear(state, grain, storage, bytes, maxBytes);
        }
    }

    private bool IsNews(string state, GrainId grain, bool isOver)
    {
        lock (_logged)
        {
            if (_logged.Count > MaxRemembered)
            {
                _logged.Clear();
            }

            return _logged.Add((state, grain, isOver));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The state '{State}' of grain '{Grain}' in storage '{Storage}' has {Bytes} bytes,"
        + " and writes fail above {MaxBytes}; divide it between several states or grains")]
    private partial void LogNear(string state, GrainId grain, string storage, int bytes, int maxBytes);

    [LoggerMessage(Level = LogLevel.Error, Message = "The state '{State}' of grain '{Grain}' in storage '{Storage}' was not written:"
        + " it has {Bytes} bytes, and the maximum is {MaxBytes}; divide it between several states or grains")]
    private partial void LogOver(string state, GrainId grain, string storage, int bytes, int maxBytes);
}
