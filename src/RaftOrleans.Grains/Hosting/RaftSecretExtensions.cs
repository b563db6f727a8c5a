using Microsoft.Extensions.DependencyInjection;

namespace RaftOrleans;

/// <summary>Protects Orleans' connections with the secret of the cluster, as the setting <c>Raft:Secret</c> does.</summary>
public static class RaftSecretExtensions
{
    /// <summary>Encrypts the silo port and the gateway port, and accepts only silos and clients that prove the same secret.</summary>
    /// <param name="secret">At least 16 characters, or the silo does not start. Founding silos without a secret of their own use it too.</param>
    public static ISiloBuilder UseRaftSecret(this ISiloBuilder silo, string secret)
    {
        ArgumentNullException.ThrowIfNull(silo);
        PortProtection.AddTo(silo);
        TurnOn(silo.Services, secret);
        return silo;
    }

    /// <summary>Encrypts the connections of a client, and accepts only gateways that prove the same secret.</summary>
    /// <param name="secret">At least 16 characters, or the client does not start.</param>
    public static IClientBuilder UseRaftSecret(this IClientBuilder client, string secret)
    {
        ArgumentNullException.ThrowIfNull(client);
        PortProtection.AddTo(client);
        TurnOn(client.Services, secret);
        return client;
    }

    private static void TurnOn(IServiceCollection services, string secret)
    {
        ArgumentNullException.ThrowIfNull(secret);
        services.PostConfigure<PortProtection>(ports => (ports.IsWanted, ports.Secret) = (true, secret));
    }
}
