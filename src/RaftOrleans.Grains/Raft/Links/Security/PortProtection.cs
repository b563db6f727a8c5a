using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Whether the secret protects Orleans' connections in this process, and the set-up that applies it.</summary>
/// <remarks>
/// Every silo and client of the library gets the handshake, also with the protection off. It then only recognizes a protected peer, so that
/// both ends can name the cause.
/// </remarks>
internal sealed class PortProtection
{
    public const string Setting = $"{SettingNames.Section}:{nameof(RaftSiloOptions.ProtectPorts)}";
    public const string SecretSetting = $"{SettingNames.Section}:{nameof(RaftSiloOptions.Secret)}";

    /// <summary>Null if no setting says so. The ports are then protected if there is a secret.</summary>
    public bool? IsWanted { get; set; }

    public string? Secret { get; set; }

    /// <summary>Runs behind the application's middleware, and before that of <see cref="DirectListener"/>, which must be added later.</summary>
    public static void AddTo(ISiloBuilder silo)
    {
        if (!TryAddServices(silo.Services, silo.Configuration))
        {
            return;
        }

        silo.Services.AddSingleton<PortListener>();
        SiloLifecycle.AddTo(silo.Services);
        silo.Services.AddSingleton<ISiloPart, OpenPortCheck>();
        silo.Services.PostConfigure<SiloConnectionOptions>(static connections =>
        {
            connections.ConfigureSiloInboundConnection(PortListener.AddTo);
            connections.ConfigureGatewayInboundConnection(PortListener.AddTo);
            connections.ConfigureSiloOutboundConnection(PortCaller.AddTo);
        });
    }

    public static void AddTo(IClientBuilder client)
    {
        if (TryAddServices(client.Services, client.Configuration))
        {
            client.Services.PostConfigure<ClientConnectionOptions>(static connections => connections.ConfigureConnection(PortCaller.AddTo));
        }
    }

    private static bool TryAddServices(IServiceCollection services, IConfiguration configuration)
    {
        if (services.Any(static service => service.ServiceType == typeof(PortSecret)))
        {
            return false;
        }

        services.AddSingleton<PortSecret>().AddSingleton<PortCaller>();
        services.AddSingleton(static provider => new RejectionLog(provider.GetRequiredService<ILogger<RejectionLog>>(), provider.GetClock()));
        services.AddSingleton<IConfigurationValidator>(static provider => provider.GetRequiredService<PortSecret>());

        // A test cluster has no ports, and its hosts may read the settings that the application has for production.
        if (!services.Any(static service => service.ServiceType == typeof(TestClusterPart)))
        {
            services.Configure<PortProtection>(ports => (ports.IsWanted, ports.Secret) =
                (FlagOf(configuration[Setting]), Grains.SecretSetting.Read(configuration.GetSection(SettingNames.Section))));
        }

        services.AddOptions<RaftClusteringOptions>().PostConfigure<IOptions<PortProtection>>(
            static (founders, ports) => founders.Secret ??= ports.Value.IsWanted == false ? null : ports.Value.Secret);
        return true;
    }

    private static bool? FlagOf(string? text) => string.IsNullOrEmpty(text)
        ? null
        : ValueText.Flag(text) ?? throw new OrleansConfigurationException($"{Setting} is '{text}'; it must be true or false");
}

/// <summary>The secret of Orleans' connections. As a validator it exists before the first connection, so no handshake waits for its key.</summary>
internal sealed class PortSecret : IConfigurationValidator
{
    private readonly bool _isOn;
    private readonly int _length;

    public PortSecret(IOptions<PortProtection> ports, IOptions<RaftClusteringOptions> founders)
    {
        string secret = ports.Value.Secret is { Length: > 0 } own ? own : founders.Value.Secret ?? "";
        (_isOn, _length) = (ports.Value.IsWanted ?? secret.Length > 0, secret.Length);
        Value = _isOn ? new SharedSecret(secret) : null;
    }

    /// <summary>Null if the protection is off.</summary>
    public SharedSecret? Value { get; }

    public void ValidateConfiguration()
    {
        if (_isOn && _length < SharedSecret.MinLength)
        {
            throw new OrleansConfigurationException(
                $"{PortProtection.SecretSetting} {(_length == 0 ? "is not set" : $"has {Plural.Of(_length, "character")}")};"
                + $" to protect the ports it must have at least {SharedSecret.MinLength} characters, the same for all silos and clients");
        }
    }
}
