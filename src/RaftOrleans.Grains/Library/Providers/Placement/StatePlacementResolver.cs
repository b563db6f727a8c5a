using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Metadata;
using Orleans.Providers;
using Orleans.Runtime.Placement;

namespace RaftOrleans.Grains;

/// <summary>Gives a <see cref="StatePlacement"/> to the grain classes that have Raft state and no placement of their own.</summary>
internal sealed class StatePlacementResolver(IServiceProvider services) : IPlacementStrategyResolver
{
    /// <summary>Orleans' name for the state of a <see cref="Grain{TGrainState}"/>.</summary>
    private const string InheritedState = "state";

    public static void AddTo(IServiceCollection services)
    {
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IPlacementStrategyResolver, StatePlacementResolver>());
        services.TryAddKeyedSingleton<IPlacementDirector, StatePlacementDirector>(typeof(StatePlacement));
    }

    public bool TryResolvePlacementStrategy(
        GrainType grainType, GrainProperties? properties, [MaybeNullWhen(false)] out PlacementStrategy result)
    {
        result = null;
        if (properties is null
            || HasOwnPlacement(grainType, properties)
            || !services.GetRequiredService<GrainClassMap>().TryGetGrainClass(grainType, out Type? grainClass))
        {
            return false;
        }

        IEnumerable<StatePlacement> placements =
            from state in StatesOf(grainClass)
            from storage in services.GetServices<StorageLayout>()
            where storage.Name == (state.Storage is { Length: > 0 } name ? name : ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME)
            select new StatePlacement(storage, state.Name);
        result = placements.FirstOrDefault();
        return result is not null;
    }

    private static IEnumerable<(string Name, string? Storage)> StatesOf(Type grainClass)
    {
        for (Type? type = grainClass; type is not null; type = type.BaseType)
        {
            if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Grain<>))
            {
                yield return (InheritedState, grainClass.GetCustomAttribute<StorageProviderAttribute>()?.ProviderName);
            }
        }

        foreach (ParameterInfo parameter in grainClass.GetConstructors().SelectMany(static constructor => constructor.GetParameters()))
        {
            if (parameter.GetCustomAttribute<PersistentStateAttribute>() is { } state)
            {
                yield return (string.IsNullOrEmpty(state.StateName) ? parameter.Name! : state.StateName, state.StorageName);
            }
        }
    }

    /// <summary>Orleans takes the first resolver that answers, and that of the application may be registered after this one.</summary>
    private bool HasOwnPlacement(GrainType grainType, GrainProperties properties) =>
        properties.Properties.ContainsKey(WellKnownGrainTypeProperties.PlacementStrategy)
        || services.GetServices<IPlacementStrategyResolver>()
            .Any(other => other is not StatePlacementResolver && other.TryResolvePlacementStrategy(grainType, properties, out _));
}
