using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace RaftOrleans.Grains;

/// <summary>Stops a silo whose ports another process uses. Orleans shares a port, and each process would get some of the connections.</summary>
internal sealed class SiloPorts(IOptions<EndpointOptions> endpoints) : IConfigurationValidator
{
    /// <exception cref="OrleansConfigurationException">The silo cannot listen; the message names all ports, with the settings that change them.</exception>
    public void ValidateConfiguration()
    {
        EndpointOptions options = endpoints.Value;
        List<string> errors = [];
        Try(options.SiloListeningEndpoint, options.SiloPort, nameof(RaftSiloOptions.Port));
        if (options.GatewayPort != 0)
        {
            Try(options.GatewayListeningEndpoint, options.GatewayPort, nameof(RaftSiloOptions.GatewayPort));
        }

        StartCheck.RequireNone(errors);

        void Try(IPEndPoint? listening, int port, string setting)
        {
            IPEndPoint endpoint = listening ?? new IPEndPoint(options.AdvertisedIPAddress, port);
            try
            {
                using Socket socket = new(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
                socket.Bind(endpoint);
                socket.Listen();
            }
            catch (SocketException failure)
            {
                errors.Add(failure.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse => $"another process uses {endpoint}; choose another port with {SettingNames.Section}:{setting}",
                    SocketError.AddressNotAvailable =>
                        $"this machine does not have the address {endpoint.Address} of {SettingNames.Section}:{nameof(RaftSiloOptions.Address)};"
                        + $" if it is forwarded here, set {SettingNames.Section}:{nameof(RaftSiloOptions.Listen)} to an address of this machine",
                    _ => $"it cannot listen on {endpoint} ({SettingNames.Section}:{setting}): {failure.Message}",
                });
            }
        }
    }
}
