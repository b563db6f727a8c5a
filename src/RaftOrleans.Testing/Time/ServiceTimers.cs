using Orleans.Timers;

namespace RaftOrleans.Testing;

/// <summary>Keeps the timers of Orleans' own services in real time. On a clock that stands still, streams would deliver nothing.</summary>
/// <param name="ofApplication">For the application's grain services, which share their registry with those of Orleans.</param>
internal sealed class ServiceTimers(ITimerRegistry ofApplication, IServiceProvider services) : ITimerRegistry
{
    private readonly ITimerRegistry _real = ClockTimers.RegistryOn(TimeProvider.System, services);

    public IGrainTimer RegisterGrainTimer<TState>(
        IGrainContext grainContext, Func<TState, CancellationToken, Task> callback, TState state, GrainTimerCreationOptions options) =>
        RegistryOf(grainContext).RegisterGrainTimer(grainContext, callback, state, options);

    [Obsolete("Orleans has replaced it by RegisterGrainTimer.")]
    public IDisposable RegisterTimer(
        IGrainContext grainContext, Func<object?, Task> callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        RegistryOf(grainContext).RegisterTimer(grainContext, callback, state, dueTime, period);

    private ITimerRegistry RegistryOf(IGrainContext service) => OrleansCode.Declares(service.GetType()) ? _real : ofApplication;
}
