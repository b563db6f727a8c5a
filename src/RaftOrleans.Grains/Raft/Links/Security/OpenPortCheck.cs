using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Connections.Security;

namespace RaftOrleans.Grains;

/// <summary>Refuses a silo with ports that other machines can reach and that neither the secret nor other TLS protects.</summary>
internal sealed class OpenPortCheck(
    IServiceProvider services,
    IOptions<PortProtection> protection,
    PortSecret secret,
    IOptions<EndpointOptions> endpoints,
    IOptions<SiloConnectionOptions> connections)
    : ISiloPart
{
    public void Join(SiloLifecycle lifecycle) => lifecycle.On(SiloSteps.Begin, Check);

    /// <exception cref="OrleansConfigurationException">A port is open, and the settings do not ask for that.</exception>
    public void Check()
    {
        if (secret.Value is not null || protection.Value.IsWanted == false)
        {
            return;
        }

        EndpointOptions own = endpoints.Value;
        SiloConnectionOptions.ISiloConnectionBuilderOptions middleware = connections.Value;
        List<IPEndPoint> open = [];
        AddIfOpen(own.SiloListeningEndpoint, own.SiloPort, middleware.ConfigureSiloInboundBuilder);
        AddIfOpen(own.GatewayListeningEndpoint, own.GatewayPort, middleware.ConfigureGatewayInboundBuilder);
        if (open.Count > 0)
        {
            throw LateRefusal.AtStart(
                $"any program that reaches {string.Join(" or ", open)} could read, change and delete all data;"
                + $" set {PortProtection.SecretSetting} on all silos and clients, or {PortProtection.Setting}=false to stay open");
        }

        void AddIfOpen(IPEndPoint? listening, int port, Action<IConnectionBuilder> configure)
        {
            IPEndPoint endpoint = listening ?? new IPEndPoint(own.AdvertisedIPAddress, port);
            if (endpoint.Port != 0 && !IPAddress.IsLoopback(endpoint.Address) && !HasTls(configure))
            {
                open.Add(endpoint);
            }
        }
    }

    /// <summary>Orleans does not list the middleware of a port. Its TLS shows itself by the logger that it asks for when it is built.</summary>
    private bool HasTls(Action<IConnectionBuilder> configure)
    {
        using LoggerRequests requests = new(services);
        ConnectionBuilder builder = new(requests);
        configure(builder);
        builder.Build();
        return requests.IncludeTls;
    }

    /// <summary>The services of the silo, with a logger factory that notes who asks.</summary>
    private sealed class LoggerRequests(IServiceProvider services) : IKeyedServiceProvider, ILoggerFactory
    {
        public bool IncludeTls { get; private set; }

        public object? GetService(Type serviceType) => serviceType == typeof(ILoggerFactory) ? this : services.GetService(serviceType);

        public object? GetKeyedService(Type serviceType, object? serviceKey) => services.GetKeyedService(serviceType, serviceKey);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => services.GetRequiredKeyedService(serviceType, serviceKey);

        public ILogger CreateLogger(string categoryName)
        {
            IncludeTls |= categoryName.StartsWith(typeof(TlsOptions).Namespace!, StringComparison.Ordinal);
            return NullLogger.Instance;
        }

        public void AddProvider(ILoggerProvider provider)
        {
            // The middleware that asks is never used.
        }

        public void Dispose()
        {
            // It owns nothing.
        }
    }
}
