using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Collects the causes that a timeout names: the silos' warnings, and how far each start has come. Thread-safe.</summary>
internal sealed class SiloLog
{
    private const int MaxKept = 10_000;
    private const int MaxPrinted = 12;

    private readonly ConcurrentQueue<string> _warnings = new();
    private readonly ConcurrentDictionary<string, string> _starts = new(StringComparer.Ordinal);

    /// <summary>The warnings and errors of all silos, each with its level in front.</summary>
    public IEnumerable<string> Warnings => _warnings;

    public void AddTo(IServiceCollection services, string silo) => services
        .AddSingleton<ILoggerProvider>(_ => new Logger(this, silo))
        .AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new Stages(this, silo));

    public override string ToString() =>
        GroupReport.Section("Last starts", _starts.Select(static start => $"{start.Key} {start.Value}").Order(StringComparer.Ordinal))
        + GroupReport.Section("Last warnings", _warnings.Select(FirstLineOf).Reverse().Distinct().Take(MaxPrinted).Reverse());

    private static string FirstLineOf(string text) => text.Split('\n', 2)[0];

    private sealed class Stages(SiloLog log, string silo) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle)
        {
            log._starts[silo] = "waits for the list of silos, or for a hosted service";
            Note(ServiceLifecycleStage.RuntimeInitialize, "waits for the start of Orleans or of a provider");
            Note(ServiceLifecycleStage.ValidateInitialConnectivity, "waits until it reaches all active silos");
            Note(ServiceLifecycleStage.Active, "waits for a startup task");
            Note(ServiceLifecycleStage.Last, "has started");

            void Note(int stage, string text) =>
                lifecycle.Subscribe(nameof(SiloLog), stage, _ => Task.FromResult(log._starts[silo] = text));
        }
    }

    private sealed class Logger(SiloLog log, string silo) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel))
            {
                return;
            }

            log._warnings.Enqueue($"{logLevel}: {formatter(state, exception)} {exception?.Message} ({silo})");
            if (log._warnings.Count > MaxKept)
            {
                log._warnings.TryDequeue(out _);
            }
        }

        public void Dispose()
        {
        }
    }
}
