using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>The one clock of this project. Like each area of Orleans, it has a key, and defaults to the silo's own provider.</summary>
/// <remarks>
/// It is separate from the clock of the grains, so storage answers while a test holds that one still. The build bans all other sources of
/// time here, and <c>.editorconfig</c> names the exceptions.
/// </remarks>
internal static class Clock
{
    public const string Key = "RaftOrleans";

    [SuppressMessage("ApiDesign", "RS0030", Justification = "A test of a leader service may have a host without Orleans.")]
    public static TimeProvider GetClock(this IServiceProvider services) =>
        services.GetKeyedService<TimeProvider>(Key) ?? TimeProvider.System;

    /// <summary>Waits for a time, or until a stop. Never throws.</summary>
    public static ConfiguredTaskAwaitable PauseAsync(this TimeProvider time, TimeSpan pause, CancellationToken stop) =>
        Task.Delay(pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}

/// <summary>Has the container pass the <see cref="Clock"/> to a constructor.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class ClockAttribute() : FromKeyedServicesAttribute(Clock.Key);

/// <summary>Is cancelled when a time has passed on a clock, or with another token.</summary>
internal sealed class TimeLimit : CancellationTokenSource
{
    private readonly CancellationTokenRegistration _link;

    public TimeLimit(TimeSpan limit, TimeProvider time, CancellationToken linked)
        : base(limit, time) => _link = linked.UnsafeRegister(static source => ((TimeLimit)source!).Cancel(), this);

    /// <summary>Replaces the time that is left.</summary>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The timer of this source belongs to the clock.")]
    public void Restart(TimeSpan limit) => CancelAfter(limit);

    protected override void Dispose(bool disposing)
    {
        _link.Dispose();
        base.Dispose(disposing);
    }
}
