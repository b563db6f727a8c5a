using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace RaftOrleans.Grains;

/// <summary>The names, addresses and routes that this machine knows. Tests register one of their own as a service.</summary>
internal class MachineNetwork
{
    public static readonly MachineNetwork Real = new();

    public virtual string MachineName => Environment.MachineName;

    /// <summary>Resolves the host of a founder anew, because its address may have changed.</summary>
    /// <returns>Its addresses, IPv4 first; none while the name is unknown.</returns>
    public async Task<IPAddress[]> ResolveAsync(FounderAddress founder, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(founder.Host, out IPAddress? literal))
        {
            return [literal];
        }

        try
        {
            IPAddress[] found = await LookUpAsync(founder.Host, cancellation).ConfigureAwait(false);
            return [.. found.OrderBy(static address => address.AddressFamily != AddressFamily.InterNetwork)];
        }
        catch (SocketException)
        {
            // Many name servers know a machine only while it runs.
            return [];
        }
    }

    /// <summary>Resolves the hosts of all founders at once, because each unknown name may take seconds.</summary>
    public Task<IPAddress[][]> ResolveAsync(IEnumerable<FounderAddress> founders, CancellationToken cancellation) =>
        Task.WhenAll(founders.Select(founder => ResolveAsync(founder, cancellation)));

    /// <summary>Opens the connections that do not pass Orleans' middleware: those to founders, and probes of ports.</summary>
    /// <exception cref="SocketException">No address accepts the connection.</exception>
    public virtual async Task<NetworkStream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellation)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellation);
            QuickRetransmission.ApplyTo(socket);
            return Open(socket, port);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public virtual bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address) || NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(static adapter => adapter.GetIPProperties().UnicastAddresses)
        .Any(own => own.Address.Equals(address));

    /// <returns>The address from which this machine reaches another one; null without a route.</returns>
    public virtual IPAddress? SourceFor(IPAddress remote)
    {
        try
        {
            // Connecting a datagram socket chooses the route and sends nothing.
            using Socket socket = new(remote.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(remote, 1);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    protected virtual NetworkStream Open(Socket socket, int port) => new(socket, ownsSocket: true);

    /// <exception cref="SocketException">The name is unknown.</exception>
    protected virtual Task<IPAddress[]> LookUpAsync(string name, CancellationToken cancellation) => Dns.GetHostAddressesAsync(name, cancellation);
}
