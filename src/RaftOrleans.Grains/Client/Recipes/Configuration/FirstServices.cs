using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftOrleans.Grains;

/// <summary>Starts Orleans and then the <see cref="ConfigurationWatcher"/>, before the host creates the application's services.</summary>
/// <remarks>
/// A host calls only its lifetime that early, so this wraps the lifetime. It is also the first hosted service, which stops last.
/// If a later line replaces the lifetime, that service starts them instead.
/// </remarks>
internal sealed class FirstServices(IServiceProvider provider) : IHostedService, IHostLifetime
{
    private const string Key = nameof(FirstServices);

    private static readonly ServiceDescriptor AsService = ServiceDescriptor.Singleton<IHostedService>(Find);
    private static readonly ServiceDescriptor AsLifetime = ServiceDescriptor.Singleton<IHostLifetime>(Find);

    private Task? _start;

    private IHostLifetime Lifetime => provider.GetRequiredKeyedService<IHostLifetime>(Key);

    private IEnumerable<IHostedService> Services =>
        provider.GetKeyedServices<IHostedService>(Key).Append(provider.GetRequiredService<ConfigurationWatcher>());

    public static void AddTo(IServiceCollection services)
    {
        if (!services.Contains(AsService))
        {
            services.AddSingleton<FirstServices>().Insert(0, AsService);
        }

        Arrange(services);
    }

    /// <summary>Each call that adds the library to a silo or client repeats this, because Orleans may be added later.</summary>
    public static void Arrange(IServiceCollection services)
    {
        if (!services.Contains(AsService))
        {
            return;
        }

        foreach (ServiceDescriptor service in services.Where(IsOfOrleans).ToArray())
        {
            Take(services, service);
        }

        ServiceDescriptor lifetime = services.Last(static one => one.ServiceType == typeof(IHostLifetime) && !one.IsKeyedService);
        if (lifetime != AsLifetime)
        {
            Take(services, lifetime);
            services.Remove(AsLifetime);
            services.Add(AsLifetime);
        }
    }

    public async Task WaitForStartAsync(CancellationToken cancellationToken)
    {
        await Lifetime.WaitForStartAsync(cancellationToken);
        await StartAsync(cancellationToken);
    }

    public Task StartAsync(CancellationToken cancellationToken) => _start ??= StartAllAsync(cancellationToken);

    async Task IHostedService.StopAsync(CancellationToken cancellationToken)
    {
        foreach (IHostedService service in Services.Reverse())
        {
            await service.StopAsync(cancellationToken);
        }
    }

    Task IHostLifetime.StopAsync(CancellationToken cancellationToken) => Lifetime.StopAsync(cancellationToken);

    private static FirstServices Find(IServiceProvider provider) => provider.GetRequiredService<FirstServices>();

    private static bool IsOfOrleans(ServiceDescriptor service) => service.ServiceType == typeof(IHostedService) && !service.IsKeyedService
        && OrleansCode.Declares(service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType);

    /// <summary>Hides a service from the host behind the key.</summary>
    private static void Take(IServiceCollection services, ServiceDescriptor service) => services[services.IndexOf(service)] = service switch
    {
        { ImplementationType: { } type } => new(service.ServiceType, Key, type, service.Lifetime),
        { ImplementationFactory: { } create } => new(service.ServiceType, Key, (provider, _) => create(provider), service.Lifetime),
        _ => new(service.ServiceType, Key, service.ImplementationInstance!),
    };

    private async Task StartAllAsync(CancellationToken cancellation)
    {
        foreach (IHostedService service in Services)
        {
            await service.StartAsync(cancellation);
        }
    }
}
