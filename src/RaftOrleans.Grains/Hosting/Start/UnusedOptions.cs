using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Finds options that an application has set for a provider in Orleans' way, and that have no effect.</summary>
/// <remarks>A provider registers its groups when it is added, which is before any options can be resolved.</remarks>
internal static class UnusedOptions
{
    /// <param name="provider">How messages call it.</param>
    /// <param name="used">The options in effect.</param>
    /// <param name="call">The method that adds the provider.</param>
    public static IEnumerable<string> FindOwn<TOptions>(IServiceProvider services, string provider, string name, TOptions used, string call)
        where TOptions : RaftProviderOptions, new()
    {
        TOptions defaults = new();
        return
            from key in new[] { name, Options.DefaultName }.Distinct(StringComparer.Ordinal)
            let configured = services.GetRequiredService<IOptionsMonitor<TOptions>>().Get(key)
            from option in typeof(TOptions).GetProperties()
            where option.PropertyType != typeof(IGrainStorageSerializer) || key != name
            let value = option.GetValue(configured)
            where !Equals(value, option.GetValue(defaults)) && !Equals(value, option.GetValue(used))
            select $"{typeof(TOptions).Name}.{option.Name} is set after the {provider} was added, and has no effect;"
                + $" set it in the call of {call}, or in the provider's section before the call of UseOrleans";
    }

    /// <summary>The named options of the storage that an application had before.</summary>
    public static IEnumerable<string> FindForeign(IServiceCollection registered, IServiceProvider services, string storage) =>
        from service in registered.Select(static service => service.ServiceType).Distinct()
        where service.IsConstructedGenericType
            && (service.GetGenericTypeDefinition() == typeof(IConfigureOptions<>)
                || service.GetGenericTypeDefinition() == typeof(IPostConfigureOptions<>))
        let options = service.GenericTypeArguments[0]
        where options.IsAssignableTo(typeof(IStorageProviderSerializerOptions))
            && services.GetServices(service).Any(configure => NameOf(configure!) == storage)
        select $"{options.Name} are set for '{storage}', but that is a Raft storage, so they have no effect;"
            + $" set {nameof(RaftGrainStorageOptions)} instead, above all a {nameof(RaftGrainStorageOptions.GrainStorageSerializer)}";

    /// <summary>The classes of .NET that configure named options have no common interface for their name.</summary>
    private static string? NameOf(object configure) => configure.GetType()
        .GetProperty(nameof(ConfigureNamedOptions<>.Name), BindingFlags.Public | BindingFlags.Instance)?.GetValue(configure) as string;
}
