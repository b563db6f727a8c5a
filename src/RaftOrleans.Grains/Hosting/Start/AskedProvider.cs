using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans.Grains;

/// <summary>A provider that the application has asked for. Of two registrations Orleans takes the last, without a word.</summary>
/// <param name="What">How messages call it.</param>
/// <param name="Example">A line that would replace it.</param>
internal sealed record AskedProvider(Type Service, string? Key, string What, string Example)
{
    /// <summary>Whether its factory has run. The type of the service would not tell, because the application may wrap it.</summary>
    private bool IsCreated { get; set; }

    public static AskedProvider Clustering(string what) => new(typeof(IMembershipTable), null, $"clustering ({what})", "UseLocalhostClustering");

    /// <summary>Whether a service has more registrations than those of this library.</summary>
    public static bool IsContested(IServiceCollection services, Type service, string? key) =>
        services.Count(one => one.ServiceType == service && Equals(one.ServiceKey, key))
        > services.Count(one => one.ImplementationInstance is AskedProvider asked && (asked.Service, asked.Key) == (service, key));

    /// <summary>Compares the providers in effect with those that were asked for.</summary>
    /// <param name="isTest">Whether the silo belongs to a test, which may replace providers on purpose.</param>
    public static void Check(IServiceCollection registered, IServiceProvider services, bool isTest, List<string> errors, List<string> warnings)
    {
        foreach (IGrouping<(Type Service, string? Key), AskedProvider> same in services.GetServices<AskedProvider>().GroupBy(static one => (one.Service, one.Key)))
        {
            (Type service, string? key, string what, string example) = same.Last();
            object found = key is null ? services.GetRequiredService(service) : services.GetRequiredKeyedService(service, key);
            if (!same.Any(static one => one.IsCreated))
            {
                (isTest ? warnings : errors).Add(
                    $"Raft is set up as the {what}, but a later registration replaces it by {found.GetType().Name}."
                    + $" Remove that line, such as {example}, or else the setting or call for Raft."
                    + $" A test can allow it with {SettingNames.Section}:{nameof(RaftSiloOptions.AllowReplacedProviders)}=true");
            }
            else if (IsContested(registered, service, key))
            {
                warnings.Add($"Raft is the {what}, and replaces another one that is set up too; remove that setting or line, such as {example}");
            }
        }
    }

    public AskedProvider AddTo(IServiceCollection services)
    {
        services.AddSingleton(this);
        return this;
    }

    /// <summary>Its factory passes the provider through here.</summary>
    public T Created<T>(T provider)
    {
        IsCreated = true;
        return provider;
    }
}
