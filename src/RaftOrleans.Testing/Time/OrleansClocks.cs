using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Reminders;
using Orleans.Timers;
using Polly;
using Polly.DependencyInjection;
using Polly.Retry;

namespace RaftOrleans.Testing;

/// <summary>Decides which parts of Orleans follow the clock of a test.</summary>
internal static class OrleansClocks
{
    private const string Placement = "Orleans.Placement";

    /// <summary>Keeps the silo's own provider, which may be a fake, for grains and reminders. Orleans' other areas would hang.</summary>
    public static void KeepInRealTime(IServiceCollection services)
    {
        if (services.Any(static service => service.ServiceType == typeof(ServiceTimers)))
        {
            return;
        }

        services.AddKeyedSingleton(KeyedService.AnyKey, static (_, _) => TimeProvider.System);
        foreach (string area in (string[])[TimeProviderNames.Grains, ReminderTimeProviderNames.Reminders])
        {
            services.TryAddKeyedSingleton(area, static (provider, _) => provider.GetRequiredService<TimeProvider>());
        }

        // The last registration counts. The earlier one stays, because NodeDirectory recognizes the application's directory by it.
        services.Add([.. services.Where(static service => !service.IsKeyedService)
            .GroupBy(static service => service.ServiceType, static (_, all) => InRealTime(all.Last())).OfType<ServiceDescriptor>()]);

        // Of two pipelines with one name, the first counts.
        int earlier = services.Count;
        foreach (ServiceDescriptor added in services.AddResiliencePipeline<string, SiloAddress>(Placement, Retry).Skip(earlier).ToList())
        {
            services.Remove(added);
            services.Insert(0, added);
        }

        services.AddSingleton<ServiceTimers>().AddSingleton<IIncomingGrainCallFilter, ReminderArming>();
    }

    public static bool RemindersFollowFake(IServiceProvider silo) =>
        silo.GetKeyedService<TimeProvider>(ReminderTimeProviderNames.Reminders) != TimeProvider.System;

    /// <summary>Some services of Orleans have no area of their own, and take the clock or the timers of the application.</summary>
    /// <returns>Null for any other service.</returns>
    private static ServiceDescriptor? InRealTime(ServiceDescriptor service)
    {
        if (service.ImplementationType is not { IsGenericTypeDefinition: false } type || !OrleansCode.Declares(type))
        {
            return null;
        }

        // The runtime of grains dates DelayDeactivation, and the collector compares that date with real time.
        if (service.ServiceType == typeof(IGrainRuntime) || Takes<TimeProvider>())
        {
            return With(static _ => TimeProvider.System);
        }

        return !type.IsAssignableTo(typeof(IGrainRuntime)) && Takes<ITimerRegistry>()
            ? With(static provider => provider.GetRequiredService<ServiceTimers>())
            : null;

        bool Takes<T>() => service.ServiceType == type && type.GetConstructors().SelectMany(static one => one.GetParameters())
            .Any(static parameter => parameter.ParameterType == typeof(T) && !parameter.IsDefined(typeof(FromKeyedServicesAttribute)));

        ServiceDescriptor With(Func<IServiceProvider, object> argument) =>
            new(service.ServiceType, provider => ActivatorUtilities.CreateInstance(provider, type, argument(provider)), service.Lifetime);
    }

    /// <summary>Orleans' own pipeline takes the silo's provider. On a fake, one failed placement would block its grain for ever.</summary>
    private static void Retry(ResiliencePipelineBuilder<SiloAddress> pipeline, AddResiliencePipelineContext<string> context)
    {
        SiloMessagingOptions limits = context.ServiceProvider.GetRequiredService<IOptions<SiloMessagingOptions>>().Value;
        pipeline.AddTimeout(limits.PlacementTimeout).TimeProvider = TimeProvider.System;
        if (limits.PlacementMaxRetries is > 0 and var retries)
        {
            pipeline.AddRetry(new RetryStrategyOptions<SiloAddress>
            {
                ShouldHandle = static attempt => new(attempt.Outcome.Exception is OrleansException or TimeoutException),
                MaxRetryAttempts = retries,
                Delay = limits.PlacementRetryBaseDelay,
                BackoffType = DelayBackoffType.Exponential,
            });
        }
    }
}
