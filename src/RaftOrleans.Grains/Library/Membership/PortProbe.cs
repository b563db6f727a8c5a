using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace RaftOrleans.Grains;

internal enum PortState
{
    /// <summary>A process accepts connections.</summary>
    Open,

    /// <summary>The connection got no answer: the machine is off or busy, or the network is cut.</summary>
    Unreached,

    /// <summary>The connection was refused: the process has ended, or a firewall is in between.</summary>
    Refused,

    /// <summary>The address is one of this machine, and the operating system knows no listener on the port.</summary>
    UnusedHere,
}

/// <summary>Finds out whether the port of a silo accepts connections.</summary>
internal static class PortProbe
{
    private static readonly TimeSpan ConnectWithin = TimeSpan.FromSeconds(1);

    public static async Task<PortState> RunAsync(
        IPEndPoint endpoint, MachineNetwork? network, TimeProvider time, CancellationToken cancellation)
    {
        using TimeLimit limit = new(ConnectWithin, time, cancellation);
        try
        {
            await using Stream _ = await (network ?? MachineNetwork.Real).ConnectAsync([endpoint.Address], endpoint.Port, limit.Token);
            return PortState.Open;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return IsUnusedHere(endpoint) ? PortState.UnusedHere
                : failure is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? PortState.Refused
                : PortState.Unreached;
        }
    }

    private static bool IsUnusedHere(IPEndPoint endpoint)
    {
        try
        {
            return MachineNetwork.Real.IsLocal(endpoint.Address)
                && !IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(listener => listener.Port == endpoint.Port);
        }
        catch (Exception failure) when (failure is NetworkInformationException or IOException or UnauthorizedAccessException or PlatformNotSupportedException)
        {
            return false;
        }
    }
}
