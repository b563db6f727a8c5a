using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RaftOrleans.Grains.Tests;

/// <summary>A log provider that throws at each line of the library.</summary>
internal sealed class FailingLogs : ILoggerProvider, ILogger
{
    /// <remarks>Orleans itself writes the lines of a grain service.</remarks>
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("RaftOrleans", StringComparison.Ordinal) && categoryName != typeof(SiloPost).FullName ? this : NullLogger.Instance;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        throw new IOException("the log is full");

    public void Dispose()
    {
    }
}
