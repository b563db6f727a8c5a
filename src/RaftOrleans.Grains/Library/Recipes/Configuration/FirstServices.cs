using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace RaftOrleans.Grains;

/// <summary>Starts Orleans and then the <see cref="ConfigurationWatcher"/>, before the host creates the application's services.</summary>
/// <remarks>
/// A host calls only its lifetime that early, so this wraps the lifetime. It is also the first hosted service, which stops last.
/// A test host replaces the lifetime, and that service then starts them.
/// </remarks>
internal sealed class FirstServices(IServiceProvider provider, IServiceCollection registered) : IHostedService, IHostLifetime
{
    private const string Key = nameof(FirstServices);

    private static readonly ServiceDescriptor AsService = ServiceDescriptor.Singleton<IHostedService>(Find);
    private static readonly ServiceDescriptor AsLifetime = ServiceDescriptor.Singleton<IHostLifetime>(Find);

    private Task? _start;
    private Task? _stop;

    private IHostLifetime Lifetime => provider.GetRequiredKeyedService<IHostLifetime>(Key);

    public static void AddTo(IServiceCollection services)
    {
        if (!services.Contains(AsService))
        {
            services.AddSingleton(provider => new FirstServices(provider, services)).Insert(0, AsService);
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
        await (_start ??= StartAllAsync(cancellationToken));
    }

    /// <exception cref="InvalidOperationException">The host has created its services already.</exception>
    public Task StartAsync(CancellationToken cancellationToken) => _start ??= TestHosts.IsIn(registered)
        ? StartAllAsync(cancellationToken)
        : throw new InvalidOperationException(
            "The hosted services were created without the shared configuration, because a later line has replaced the host's lifetime."
            + $" Call {nameof(RaftRecipes.AddRaftConfiguration)} after that line, such as AddSystemd or UseWindowsService.");

    Task IHostedService.StopAsync(CancellationToken cancellationToken) => StopOnceAsync(cancellationToken);

    /// <summary>A host whose start has failed early stops nothing but its lifetime.</summary>
    async Task IHostLifetime.StopAsync(CancellationToken cancellationToken)
    {
        if (_stop is null)
        {
            await StopOnceAsync(cancellationToken);
        }

        await Lifetime.StopAsync(cancellationToken);
    }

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
        foreach (IHostedService service in provider.GetKeyedServices<IHostedService>(Key))
        {
            await service.StartAsync(cancellation);
        }

        try
        {
            await provider.GetRequiredService<ConfigurationWatcher>().StartAsync(cancellation);
            foreach (IAsyncStartupValidator validator in provider.GetServices<IAsyncStartupValidator>())
            {
                await validator.ValidateAsync(cancellation);
            }
        }
        catch (Exception)
        {
            // The silo has joined its cluster by now, and a host that fails to start is only disposed.
            TimeSpan timeout = provider.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
            using TimeLimit late = new(timeout, HostClock.Time, CancellationToken.None);
            await StopOnceAsync(late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private Task StopOnceAsync(CancellationToken cancellation) => _stop ??= StopAllAsync(cancellation);

    private async Task StopAllAsync(CancellationToken cancellation)
    {
        await provider.GetRequiredService<ConfigurationWatcher>().StopAsync(cancellation);
        foreach (IHostedService service in provider.GetKeyedServices<IHostedService>(Key).Reverse())
        {
            await service.StopAsync(cancellation);
        }
    }
}
