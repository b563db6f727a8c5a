using Microsoft.Extensions.DependencyInjection;
using Orleans.Timers;

namespace RaftOrleans.Grains;

/// <summary>Orleans' grain timers on the <see cref="Clock"/>, also where the application's grains have another clock.</summary>
internal sealed class ClockTimers(IServiceProvider services)
{
    private readonly ITimerRegistry _registry = RegistryOn(services.GetClock(), services);

    public static IGrainTimer RegisterGrainTimer(IGrainBase grain, Func<Task> tick, GrainTimerCreationOptions options) =>
        grain.GrainContext.ActivationServices.GetRequiredService<ClockTimers>()._registry
            .RegisterGrainTimer(grain.GrainContext, static (tick, _) => tick(), tick, options);

    /// <summary>A registry of Orleans has one clock, so a second clock needs a second registry.</summary>
    public static ITimerRegistry RegistryOn(TimeProvider clock, IServiceProvider services)
    {
        ITimerRegistry usual = services.GetRequiredService<ITimerRegistry>();
        return OrleansCode.Declares(usual.GetType()) && clock != services.GetKeyedService<TimeProvider>(TimeProviderNames.Grains)
            ? (ITimerRegistry)ActivatorUtilities.CreateInstance(services, usual.GetType(), clock)
            : usual;
    }
}
