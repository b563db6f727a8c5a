using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains.Tests;

/// <summary>A log in which a test waits for lines.</summary>
internal sealed class WatchedLog : ILoggerProvider, ILogger<FoundingGroup>
{
    private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();

    /// <summary>Takes the lines that were not read yet, each with its level in front.</summary>
    public List<string> Take()
    {
        List<string> lines = [];
        while (_lines.Reader.TryRead(out string? line))
        {
            lines.Add(line);
        }

        return lines;
    }

    /// <summary>Reads up to the next line with this text.</summary>
    public async Task<string> UntilAsync(string text)
    {
        using CancellationTokenSource deadline = new(TestGroup.Patience);
        return await _lines.Reader.ReadAllAsync(deadline.Token).FirstAsync(line => line.Contains(text, StringComparison.Ordinal));
    }

    public ILogger<T> For<T>() => new Logger<T>(Fake.Of<ILoggerFactory>((_, _) => this));

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Writer.TryWrite($"{logLevel}: {formatter(state, exception)}");

    public void Dispose()
    {
    }
}
