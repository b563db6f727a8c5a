using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Keeps the exceptions of the application's log providers out of timers, loops and nodes, which they would stop.</summary>
internal sealed class GuardedLogger(ILogger logger) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel)
    {
        try
        {
            return logger.IsEnabled(logLevel);
        }
        catch (Exception)
        {
            // The other providers may still want the line.
            return true;
        }
    }

    [SuppressMessage("Roslynator", "RCS1075", Justification = "Only the log could report this failure.")]
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            logger.Log(logLevel, eventId, state, exception, formatter);
        }
        catch (Exception)
        {
            // The other providers have the line.
        }
    }
}
