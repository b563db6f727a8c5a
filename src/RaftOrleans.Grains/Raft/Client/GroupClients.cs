using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Creates the clients of a silo or of an Orleans client.</summary>
internal static class GroupClients
{
    /// <summary>The key of the providers' own <see cref="SearchBudget"/>. Every grain may need them.</summary>
    public const string Providers = nameof(Providers);

    /// <summary>A client for the library's own work, which ends when the silo begins to stop.</summary>
    public static GroupClient Create(IServiceProvider services, string group) =>
        new(group, TransportOf(services, group, Task.CompletedTask), ClientRuntime.Of(services.GetClock()), OptionsOf(services));

    /// <summary>A client for a typed group or a recipe.</summary>
    public static GroupClient ForApplication(IServiceProvider services, string group) => services.GetService<UnsavedGrains>() is { } unsaved
        ? ForGrains(services, group, unsaved.Follow(group, OptionsOf(services)), Task.CompletedTask)
        : Create(services, group);

    /// <summary>A client for a provider. Its calls wait until the silos have created the group.</summary>
    public static GroupClient ForProvider(IServiceProvider services, string group, ClientOptions options)
    {
        int silos = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.Silos;
        return ForGrains(
            services,
            group,
            options with
            {
                WhyMissing = $"it is not created yet: {nameof(RaftGrainsOptions.Silos)} is {silos}, "
                    + "and that many silos must be running first",
            },
            services.GetRequiredService<StartStages>().WhenCreated(group));
    }

    /// <summary>A client that serves until the last grain of its silo is deactivated.</summary>
    private static GroupClient ForGrains(IServiceProvider services, string group, ClientOptions options, Task ready)
    {
        LeavingTransport transport = new(group, TransportOf(services, group, ready), services);
        GroupClient client = new(group, transport, ClientRuntime.Of(services.GetClock()), options);
        services.GetRequiredService<StoppingClients>().Watch(client);
        return client;
    }

    private static ClientOptions OptionsOf(IServiceProvider services)
    {
        RaftGroupOptions options = services.GetRequiredService<IOptions<RaftGroupOptions>>().Value;
        return new ClientOptions
        {
            Timeout = options.Timeout,
            MaxWaitingCalls = options.MaxWaitingCalls,
            Searches = services.GetService<SearchBudget>(),
        };
    }

    private static GrainTransport TransportOf(IServiceProvider services, string group, Task ready) =>
        new(group, services.GetRequiredService<IGrainFactory>(), services.GetClock(), services.GetService<SiloNodes>())
        {
            Ready = ready,
            Links = GroupLinks.Of(group, services),
        };
}
