using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Testing;

/// <summary>Ends the logs of a silo with its process. What frees its threads and ports afterwards is no part of the application.</summary>
internal sealed class ProcessLogs(ILoggerFactory logs, CancellationToken ended) : ILoggerFactory
{
    /// <summary>Follows the application's set-up, which may have replaced the factory.</summary>
    public static void AddTo(IServiceCollection services, CancellationToken ended)
    {
        ServiceDescriptor own = services.Last(static service => service.ServiceType == typeof(ILoggerFactory) && !service.IsKeyedService);
        if (own.ImplementationInstance is ILoggerFactory instance)
        {
            services.AddKeyedSingleton<ILoggerFactory>(typeof(ProcessLogs), instance);
        }
        else
        {
            services.AddKeyedSingleton(typeof(ProcessLogs), (provider, _) => (ILoggerFactory)(own.ImplementationFactory?.Invoke(provider)
                ?? ActivatorUtilities.CreateInstance(provider, own.ImplementationType!)));
        }

        services.AddSingleton<ILoggerFactory>(
            provider => new ProcessLogs(provider.GetRequiredKeyedService<ILoggerFactory>(typeof(ProcessLogs)), ended));
    }

    public ILogger CreateLogger(string categoryName) => new Logger(logs.CreateLogger(categoryName), ended);

    public void AddProvider(ILoggerProvider provider) => logs.AddProvider(provider);

    public void Dispose()
    {
    }

    private sealed class Logger(ILogger inner, CancellationToken ended) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => !ended.IsCancellationRequested && inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!ended.IsCancellationRequested)
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
