using System.Collections.Frozen;
using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Diagnostics;

namespace RaftOrleans.Grains;

/// <summary>Keeps the calls of this library, which are hundreds a second, out of the traces that Orleans' activity propagation makes.</summary>
/// <remarks>
/// Such a call serves many callers or none, and a write names its own parent (<see cref="RaftActivities"/>). Orleans has no option to omit a call.
/// So a listener marks its span as not recorded, which exporters respect. The listener asks for no spans itself.
/// </remarks>
internal sealed class QuietCalls(IGrainContextAccessor? running = null)
    : ISiloPart, ILifecycleParticipant<IClusterClientLifecycle>, IDisposable
{
    private static readonly FrozenSet<string> OwnMethods = typeof(QuietCalls).Assembly.GetTypes()
        .Where(static type => type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
        .SelectMany(static type => type.GetMethods(), static (type, method) => $"{type.Name}/{method.Name}")
        .ToFrozenSet(StringComparer.Ordinal);

    private readonly ActivityListener _listener = new()
    {
        ShouldListenTo = static source =>
            source.Name is ActivitySources.ApplicationGrainActivitySourceName or ActivitySources.RuntimeActivitySourceName,
    };

    public static void AddTo(IServiceCollection services) => services.TryAddEnumerable(
    [
        ServiceDescriptor.Singleton<ISiloPart, QuietCalls>(),
        ServiceDescriptor.Singleton<ILifecycleParticipant<IClusterClientLifecycle>, QuietCalls>(),
    ]);

    public void Join(SiloLifecycle lifecycle) => Listen(running);

    public void Participate(IClusterClientLifecycle lifecycle) => Listen(running: null);

    public void Dispose() => _listener.Dispose();

    private void Listen(IGrainContextAccessor? running)
    {
        _listener.ActivityStarted = span =>
        {
            if (OwnMethods.Contains(span.OperationName) || (running?.GrainContext is { } grain && OwnGrains.Has(grain.GrainId.Type)))
            {
                span.IsAllDataRequested = false;
                span.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
            }
        };
        ActivitySource.AddActivityListener(_listener);
    }
}
