using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Reminders;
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
        services.AddKeyedSingleton(KeyedService.AnyKey, static (_, _) => TimeProvider.System);
        foreach (string area in (string[])[TimeProviderNames.Grains, ReminderTimeProviderNames.Reminders])
        {
            services.TryAddKeyedSingleton(area, static (provider, _) => provider.GetRequiredService<TimeProvider>());
        }

        // Of two pipelines with one name, the first counts.
        int earlier = services.Count;
        foreach (ServiceDescriptor added in services.AddResiliencePipeline<string, SiloAddress>(Placement, Retry).Skip(earlier).ToList())
        {
            services.Remove(added);
            services.Insert(0, added);
        }

        services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, ReminderArming>());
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
