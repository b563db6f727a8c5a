using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RaftOrleans;

/// <summary>Registers what applications often build on consensus: locks, leader election, shared configuration, counters.</summary>
/// <remarks>Each has a group of its own, which the silos make, and which <c>raft state --group ...</c> shows.</remarks>
public static class RaftRecipes
{
    /// <summary>The group that holds the locks.</summary>
    public const string LocksGroup = "raft-locks";

    /// <summary>The group that holds the shared configuration.</summary>
    public const string ConfigurationGroup = "raft-configuration";

    /// <summary>Registers <see cref="IRaftLocks"/>.</summary>
    /// <param name="nodes">How many nodes the group has; 1 to 99. Only the first call counts.</param>
    public static IServiceCollection AddRaftLocks(this IServiceCollection services, int nodes = 3)
    {
        if (services.Any(static service => service.ServiceType == typeof(IRaftLocks)))
        {
            return services;
        }

        services.AddOptions<RaftLockOptions>().Validate(
            static options => options.IsValid,
            $"{nameof(RaftLockOptions)}.{nameof(RaftLockOptions.SessionTimeout)} is out of range; it must be 1 s to 10 min");
        services.AddServedGroup(GroupOf(LocksGroup, nodes, StateMachineRegistry.Locks));
        services.AddSingleton<IHeldData, HeldLocks>();
        return services.AddSingleton<IRaftLocks>(static provider => new LockClient(
            provider.GetRequiredKeyedService<GroupClient>(LocksGroup),
            RaftLocks.SettingsOf(provider.GetRequiredService<IOptions<RaftLockOptions>>().Value, provider.GetService<ILoggerFactory>()?.CreateLogger("RaftOrleans.RaftLocks")))
        {
            Stopped = provider.GetService<IHostApplicationLifetime>()?.ApplicationStopped ?? CancellationToken.None,
        });
    }

    /// <summary>
    /// Runs a background service on one silo at a time. When that silo is lost, another one starts the service after
    /// <see cref="RaftLockOptions.SessionTimeout"/>; the earlier one has been stopped before.
    /// </summary>
    /// <remarks>The service can take an <see cref="IRaftLockHandle"/> in its constructor, whose token rises with each start.</remarks>
    /// <typeparam name="TService">The service; made anew for each start.</typeparam>
    /// <param name="name">The name of the service: services of one name exclude each other. 1 to 93 characters, as in names of locks.</param>
    public static IServiceCollection AddLeaderService<TService>(this IServiceCollection services, string name)
        where TService : class, IHostedService
    {
        if (!LockMachine.IsName(LeaderLoop.LockOf(name)))
        {
            throw new ArgumentException($"the service is '{name}'; it must be 1 to 93 letters, digits, '-', '_', '.' or '/'", nameof(name));
        }

        services.AddRaftLocks();
        services.TryAddScoped<LeaderScope>();
        services.TryAddScoped(static provider => provider.GetRequiredService<LeaderScope>().Held
            ?? throw new InvalidOperationException("only a leader service gets a lock in its constructor; others acquire one from IRaftLocks"));
        return services.AddSingleton<IHostedService>(provider => new LeaderService<TService>(
            name,
            provider.GetRequiredService<IRaftLocks>(),
            provider.GetRequiredService<IServiceScopeFactory>(),
            provider.GetRequiredService<IOptions<RaftLockOptions>>(),
            provider.GetRequiredService<ILogger<LeaderService<TService>>>(),
            provider.GetClock()));
    }

    /// <summary>
    /// Adds values to the configuration that all silos share, and registers <see cref="IRaftConfiguration"/>, which changes them. They come
    /// before all sources that were added earlier, and options that are watched (<see cref="IOptionsMonitor{TOptions}"/>) change with them.
    /// </summary>
    /// <remarks>
    /// Orleans starts first, and the host creates its other services when the values have arrived.
    /// Options keep their last good values if a shared value does not bind or validate; the health check
    /// <c>raft configuration values</c> reports that.
    /// </remarks>
    /// <param name="nodes">How many nodes the group has; 1 to 99.</param>
    public static IHostApplicationBuilder AddRaftConfiguration(this IHostApplicationBuilder builder, int nodes = 3)
    {
        ArgumentNullException.ThrowIfNull(builder);
        GroupConfigurationProvider values = new();
        builder.Configuration.Add(values);
        builder.Services.AddServedGroup(GroupOf(ConfigurationGroup, nodes, StateMachineRegistry.KeyValue));
        builder.Services.AddSingleton<IRaftConfiguration>(
            static provider => new RaftConfiguration(provider.GetRequiredKeyedService<GroupClient>(ConfigurationGroup)));
        new GuardedOptions(values).AddTo(builder.Services);
        builder.Services.AddSingleton(provider => new ConfigurationWatcher(
            provider.GetRequiredService<IRaftGroups>(),
            provider.GetRequiredKeyedService<GroupClient>(ConfigurationGroup),
            values,
            provider.GetRequiredService<GuardedOptions>(),
            stop => provider.GetService<StartRestore>()?.IsPendingAsync(stop) ?? Task.FromResult(false),
            provider.GetClock(),
            provider.GetRequiredService<ILogger<ConfigurationWatcher>>()));
        FirstServices.AddTo(builder.Services);
        builder.Services.AddSingleton<IHeldData>(static provider => provider.GetRequiredService<ConfigurationWatcher>());
        builder.Services.AddHealthChecks().AddCheck<ConfigurationWatcher>("raft configuration values");
        return builder;
    }

    /// <summary>Registers a counter with a group of its own: an <see cref="IRaftCounter"/> with the key <paramref name="name"/>.</summary>
    /// <param name="name">The name of the counter and of its group.</param>
    /// <param name="nodes">How many nodes the group has; 1 to 99.</param>
    public static IServiceCollection AddRaftCounter(this IServiceCollection services, string name, int nodes = 3)
    {
        services.AddServedGroup(GroupOf(name, nodes, StateMachineRegistry.Counter));
        services.AddKeyedSingleton<IRaftCounter>(name, (provider, _) => new RaftCounter(provider.GetRequiredKeyedService<GroupClient>(name)));
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<IRaftCounter>(name));
        return services;
    }

    private static GroupSpecification GroupOf(string name, int nodes, string machine) =>
        new() { Name = name, Nodes = nodes, StateMachine = machine, Options = LibraryDefaults.Options };

    /// <param name="locks">A test may have replaced them by a fake.</param>
    private sealed class HeldLocks(IRaftLocks locks) : IHeldData
    {
        public Task ForgetAsync(string[] groups, string[]? grainTypes) =>
            groups.Contains(LocksGroup) && locks is LockClient client ? client.VerifyAsync() : Task.CompletedTask;
    }
}
