using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Collects the causes that a timeout names: the silos' warnings, and how far each start has come. Thread-safe.</summary>
/// <param name="output">Gets all logs; see <see cref="RaftTestOptions.Output"/>.</param>
internal sealed class SiloLog(Action<string>? output = null)
{
    public const string FirstHeading = "Last starts";

    private const int MaxKept = 10_000;
    private const int MaxPrinted = 12;
    private const int MaxLength = 600;

    private readonly ConcurrentQueue<string> _warnings = new();
    private readonly ConcurrentDictionary<string, SiloLifecycle> _starts = new(StringComparer.Ordinal);
    private readonly Action<string>? _output = output;
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>Tells the silo and the text of each warning and error.</summary>
    public Action<string, string>? Warned { get; set; }

    /// <summary>The warnings and errors of all silos, each with its level in front.</summary>
    public IEnumerable<string> Warnings => _warnings;

    public void AddTo(IServiceCollection services, string silo) => services
        .AddSingleton<ILoggerProvider>(_ => new Logger(this, silo))
        .AddSingleton<ISiloPart>(new Start(this, silo));

    public override string ToString() =>
        GroupReport.Section(FirstHeading, _starts.Select(Describe).Order(StringComparer.Ordinal))
        + GroupReport.Section("Last warnings", _warnings.Select(FirstLineOf).Reverse().Distinct().Take(MaxPrinted).Reverse());

    private static string Describe(KeyValuePair<string, SiloLifecycle> start) =>
        start.Value.StartWaits is { } step ? $"{start.Key} waits {step}" : $"{start.Key} has started";

    private static string FirstLineOf(string text)
    {
        string line = text.Split('\n', 2)[0];
        return line.Length <= MaxLength ? line : $"{line[..(MaxLength / 2)]} ... {line[^(MaxLength / 2)..]}";
    }

    private void Add(string silo, LogLevel level, string message, Exception? exception)
    {
        Write(FormattableString.Invariant(
            $"{Stopwatch.GetElapsedTime(_start).TotalSeconds,7:0.000} s  {silo}  {level}: {message} {exception}").TrimEnd());
        if (level < LogLevel.Warning)
        {
            return;
        }

        _warnings.Enqueue($"{level}: {message} {exception?.Message} ({silo})");
        Warned?.Invoke(silo, $"{message} {exception?.Message}");
        if (_warnings.Count > MaxKept)
        {
            _warnings.TryDequeue(out _);
        }
    }

    private void Write(string line)
    {
        try
        {
            _output?.Invoke(line);
        }
        catch (InvalidOperationException)
        {
            // xunit refuses output after the end of a test, which a shared cluster outlives.
        }
    }

    private sealed class Start(SiloLog log, string silo) : ISiloPart
    {
        public void Join(SiloLifecycle lifecycle) => log._starts[silo] = lifecycle;
    }

    private sealed class Logger(SiloLog log, string silo) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning || log._output is not null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                log.Add(silo, logLevel, formatter(state, exception), exception);
            }
        }

        public void Dispose()
        {
        }
    }
}
