using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;

namespace RaftOrleans.Testing;

/// <summary>Keeps Orleans' caches of grain locations from filling the heap of a test process.</summary>
/// <remarks>Each new silo collects the whole heap, and all other silos of the process stand still meanwhile.</remarks>
internal static class DirectoryCaches
{
    /// <summary>Orleans would allocate a million slots for each cache.</summary>
    private const int Locations = 10_000;

    public static void Limit(IServiceCollection services)
    {
        services.SetDefaults<GrainDirectoryOptions>(static directory => directory.CacheSize = Locations);
        services.TryAddKeyedSingleton<TimeProvider, EndingClock>(TimeProviderNames.GrainDirectory);
    }

    /// <summary>Real time whose periodic timers end with the silo's services.</summary>
    /// <remarks>Only a stop ends the timer of a cache. It would keep a silo that never started in memory for ever.</remarks>
    private sealed class EndingClock : TimeProvider, IDisposable
    {
        private readonly ConcurrentQueue<ITimer> _periodic = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            if (period > TimeSpan.Zero)
            {
                _periodic.Enqueue(timer);
            }

            return timer;
        }

        public void Dispose()
        {
            while (_periodic.TryDequeue(out ITimer? timer))
            {
                timer.Dispose();
            }
        }
    }
}
