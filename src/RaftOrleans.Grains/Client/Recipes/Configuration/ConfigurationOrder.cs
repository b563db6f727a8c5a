using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>Starts Orleans first, then the <see cref="ConfigurationWatcher"/>, and then all other hosted services.</summary>
/// <remarks>A host starts its services in the order of their registration, and the application's own may come first.</remarks>
internal static class ConfigurationOrder
{
    private static readonly ServiceDescriptor Watcher =
        ServiceDescriptor.Singleton<IHostedService>(static provider => provider.GetRequiredService<ConfigurationWatcher>());

    public static void AddWatcherTo(IServiceCollection services)
    {
        if (!services.Contains(Watcher))
        {
            services.Add(Watcher);
        }

        Arrange(services);
    }

    /// <summary>Each call that adds the library to a silo or client repeats this, because Orleans may be added after the watcher.</summary>
    public static void Arrange(IServiceCollection services)
    {
        if (!services.Contains(Watcher))
        {
            return;
        }

        ServiceDescriptor[] first = [.. services.Where(IsOfOrleans), Watcher];
        for (int place = 0; place < first.Length; place++)
        {
            services.Remove(first[place]);
            services.Insert(place, first[place]);
        }
    }

    private static bool IsOfOrleans(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService)
        && OrleansCode.Declares(service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType);
}
