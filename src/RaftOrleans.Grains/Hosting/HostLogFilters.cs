using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Keeps the log of <c>raft-silo</c> quiet where a lost silo or a busy machine is the reason: groups go on, and callers learn the outcome.</summary>
internal static class HostLogFilters
{
    /// <summary>Adds the filters as defaults. A level that the user sets for one of these categories counts instead.</summary>
    public static void AddTo(IServiceCollection services) => services.SetDefaults<LoggerFilterOptions>(static logging => logging

        // Nodes send to silos that have just gone, and each message would be a line with a stack trace.
        .AddFilter("Orleans.Messaging", LogLevel.Critical)
        .AddFilter("Orleans.Runtime.Messaging", LogLevel.Critical)
        .AddFilter("Orleans.Networking", LogLevel.Critical)
        .AddFilter("Orleans.Runtime.CallbackData", LogLevel.Error)
        .AddFilter("Orleans.Runtime.GrainCallCancellationManager", LogLevel.Critical)
        .AddFilter("Orleans.Runtime.GrainDirectory", LogLevel.Critical)

        // Each attempt to place a node on its absent silo.
        .AddFilter("Polly", LogLevel.None)

        // A busy machine takes more than a second for steps of the start and for the work of a grain.
        .AddFilter("Orleans.Runtime.SiloLifecycleSubject", LogLevel.Error)
        .AddFilter("Orleans.Runtime.Scheduler", LogLevel.Error)

        // The first round of the watchdog reports a delay as long as the machine runs.
        .AddFilter("Orleans.Runtime.Watchdog", LogLevel.Error)

        // The silo recommends the server garbage collector, whose pauses are too long here.
        .AddFilter("Orleans.Runtime.Silo", LogLevel.Error));
}
