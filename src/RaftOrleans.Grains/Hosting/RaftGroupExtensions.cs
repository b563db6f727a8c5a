using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace RaftOrleans;

/// <summary>Registers groups and state machines with the services of a silo or of a client.</summary>
public static class RaftGroupExtensions
{
    /// <summary>Registers a group that replicates an object of the application.</summary>
    /// <remarks>
    /// The silos make the group once, when <see cref="RaftGrainsOptions.Silos"/> of them are there. <see cref="IRaftGroup{TState}"/> then comes
    /// from the container; where several groups have the same state, by the key <paramref name="name"/>. The health check
    /// <c>raft {name}</c> tells whether the group can serve.
    /// </remarks>
    /// <typeparam name="TState">The class with the state and its handlers.</typeparam>
    /// <param name="name">1 to 64 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c> or <c>.</c>, a letter or digit first.</param>
    /// <param name="nodes">How many nodes; 1 to 99. Three survive the loss of one, five that of two.</param>
    /// <exception cref="ArgumentException">The name or the number is not allowed.</exception>
    /// <exception cref="InvalidOperationException">The class cannot be replicated; the message gives each reason with its remedy.</exception>
    public static IServiceCollection AddRaftGroup<TState>(this IServiceCollection services, string name, int nodes = 3)
        where TState : class, new() =>
        services.AddRaftGroup<TState>(new GroupSpecification { Name = name, Nodes = nodes, Options = LibraryDefaults.Options });

    /// <summary>The same with all that can be said of a group, its timeouts for instance. Its state machine is that of the state.</summary>
    /// <inheritdoc cref="AddRaftGroup{TState}(IServiceCollection, string, int)"/>
    public static IServiceCollection AddRaftGroup<TState>(this IServiceCollection services, GroupSpecification group)
        where TState : class, new()
    {
        ArgumentNullException.ThrowIfNull(group);
        StateMachineDefinition machine = TypedMachine.Define<TState>();
        services.AddRaftStateMachine(machine).AddServedGroup(group with { StateMachine = machine.Name });
        services.AddKeyedSingleton(group.Name, (provider, _) => new TypedGroup<TState>(
            provider.GetRequiredKeyedService<GroupClient>(group.Name),
            quota: provider.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.Quotas.TryGetValue(group.Name, out long bytes) ? bytes : null));
        services.AddSingleton(new LimitedGroup(group.Name, IsTyped: true));
        services.AddKeyedSingleton<IRaftGroup<TState>>(group.Name, (provider, _) => provider.GetRequiredKeyedService<TypedGroup<TState>>(group.Name));
        services.AddSingleton(new VersionedGroup(group.Name, provider => provider.GetRequiredKeyedService<TypedGroup<TState>>(group.Name).Versions));
        services.AddSingleton(new TypedCommandCheck(group.Name, machine.Name, (provider, command, cancellation) =>
            provider.GetRequiredKeyedService<TypedGroup<TState>>(group.Name).RequireReadableAsync(command, cancellation)));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<ISiloPart, VersionAnnouncer>());
        services.TryAddSingleton(provider => provider.GetRequiredKeyedService<IRaftGroup<TState>>(group.Name));
        return services;
    }

    /// <summary>Registers a state machine with the silo. A silo without it gets no nodes of its groups.</summary>
    /// <exception cref="ArgumentException">There is another state machine with this name.</exception>
    public static IServiceCollection AddRaftStateMachine(this IServiceCollection services, StateMachineDefinition machine)
    {
        ArgumentNullException.ThrowIfNull(machine);
        bool isKnown = false;
        foreach (StateMachineDefinition other in services.Instances<StateMachineDefinition>().Where(other => other.Name == machine.Name))
        {
            isKnown = other == machine
                ? true
                : throw new ArgumentException(
                    $"there are two state machines '{machine.Name}': {other.Summary} {machine.Summary} Give one of them another name by [Alias(\"...\")]",
                    nameof(machine));
        }

        return isKnown ? services : services.AddSingleton(machine);
    }

    /// <summary>Registers a group with its client and its health check.</summary>
    internal static IServiceCollection AddServedGroup(this IServiceCollection services, GroupSpecification group)
    {
        if (group.Validate() is { Count: > 0 } errors)
        {
            throw new ArgumentException(Diagnostic.All(errors), nameof(group));
        }

        if (services.Instances<GroupSpecification>().Any(other => other.Name == group.Name))
        {
            throw new ArgumentException($"the group '{group.Name}' is registered already; each group needs a name of its own", nameof(group));
        }

        services.AddOptions<RaftGroupOptions>()
            .Validate(
                static options => options.IsValid,
                $"{nameof(RaftGroupOptions)}.{nameof(RaftGroupOptions.Timeout)} is out of range; it must be 10 ms to 1 h")
            .Validate(
                static options => options.MaxWaitingCalls is >= 1 and <= RaftGroupOptions.MaxWaitingCallsLimit,
                $"{nameof(RaftGroupOptions)}.{nameof(RaftGroupOptions.MaxWaitingCalls)} must be 1 to 10000000");
        services.AddKeyedSingleton(group.Name, (provider, _) => GroupClients.ForApplication(provider, group.Name));
        services.AddSingleton(new RequiredMachine(group.Name, group.StateMachine));
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"raft {group.Name}",
            provider => new GroupHealthCheck(
                provider.GetRequiredService<IRaftGroups>().Group(group.Name),
                provider.GetClock(),
                provider.GetService<ILocalSiloDetails>()?.Name,
                provider.GetService<ClusterWatch>()),
            failureStatus: null,
            tags: null));
        return RaftGrainsExtensions.AddRaftGroup(services, group);
    }

    private static IEnumerable<T> Instances<T>(this IServiceCollection services) =>
        services.Where(static service => service.ServiceType == typeof(T) && !service.IsKeyedService).Select(static service => service.ImplementationInstance).OfType<T>();
}
