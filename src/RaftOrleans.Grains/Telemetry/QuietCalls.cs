using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>Keeps Orleans' activity propagation away from the calls that keep a cluster alive, which are hundreds a second.</summary>
/// <remarks>
/// Orleans has no option for that, and the application may turn propagation on after it has added Raft. So this class supplies the lists of
/// call filters itself: the registered filters in their order, with a wrapper around those of the propagation.
/// </remarks>
internal static class QuietCalls
{
    private const string PropagationFilters = "Orleans.Runtime.ActivityPropagation";
    private const string TraceParent = "traceparent";

    public static void AddTo(IServiceCollection services)
    {
        Wrap<IOutgoingGrainCallFilter>(services, static filter => new Outgoing(filter));
        Wrap<IIncomingGrainCallFilter>(services, static filter => new Incoming(filter));
    }

    private static void Wrap<TFilter>(IServiceCollection services, Func<TFilter, TFilter> wrap)
        where TFilter : class
    {
        if (services.Any(static service => service.ServiceType == typeof(IEnumerable<TFilter>)))
        {
            return;
        }

        // The container creates each filter under its registration as the key, so that it also disposes it.
        services.AddKeyedSingleton(KeyedService.AnyKey, static (provider, key) => key switch
        {
            ServiceDescriptor { ImplementationFactory: { } create } => (TFilter)create(provider),
            ServiceDescriptor { ImplementationType: { } type } => (TFilter)ActivatorUtilities.CreateInstance(provider, type),
            _ => null!,
        });
        services.AddSingleton<IEnumerable<TFilter>>(provider =>
        [
            .. services.Where(static service => service.ServiceType == typeof(TFilter) && !service.IsKeyedService)
                .Select(service => (TFilter?)service.ImplementationInstance ?? provider.GetRequiredKeyedService<TFilter>(service))
                .Select(filter => filter.GetType().FullName?.StartsWith(PropagationFilters, StringComparison.Ordinal) == true ? wrap(filter) : filter),
        ]);
    }

    /// <summary>
    /// A call of this library serves many callers or none, and a write names its own parent (<see cref="RaftActivities"/>). A call to one of
    /// Orleans' system targets is a probe or gossip unless it belongs to a trace.
    /// </summary>
    private static bool IsQuiet(IGrainCallContext call, bool hasParent) =>
        call.Request.GetInterfaceType().Assembly == typeof(QuietCalls).Assembly
        || OwnGrains.Has(call.TargetId.Type)
        || (call.SourceId is { } source && OwnGrains.Has(source.Type))
        || (!hasParent && call.TargetId.IsSystemTarget());

    private sealed class Outgoing(IOutgoingGrainCallFilter tracing) : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) =>
            IsQuiet(context, hasParent: Activity.Current is { IsStopped: false }) ? context.Invoke() : tracing.Invoke(context);
    }

    private sealed class Incoming(IIncomingGrainCallFilter tracing) : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context) =>
            IsQuiet(context, hasParent: RequestContext.Get(TraceParent) is not null) ? context.Invoke() : tracing.Invoke(context);
    }
}
