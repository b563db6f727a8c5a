using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Tests;

/// <summary>Ports for servers under test that stop and start again.</summary>
/// <remarks>They are below those that systems give to outgoing connections. One of these could take the port while the server is down.</remarks>
internal static class TestPorts
{
    private const int First = 15_000;
    private const int Count = 17_000;

    /// <summary>UDP sockets with the numbers of the taken ports. They tell other test processes that a port is taken while no server has it.</summary>
    private static readonly ConcurrentBag<Socket> Claims = [];

    /// <summary>Test projects run at the same time, so each begins somewhere else.</summary>
    private static int _next = Random.Shared.Next(Count);

    /// <summary>Ports of loopback that no process uses. No other call gets them, in any process, until this one ends.</summary>
    public static int[] Take(int count)
    {
        List<int> ports = [];
        while (ports.Count < count)
        {
            int port = First + ((Interlocked.Increment(ref _next) & int.MaxValue) % Count);
            using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            Socket claim = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            try
            {
                claim.Bind(new IPEndPoint(IPAddress.Loopback, port));
                socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
                Claims.Add(claim);
                ports.Add(port);
            }
            catch (SocketException)
            {
                // A server or another test process has it.
                claim.Dispose();
            }
        }

        return [.. ports];
    }
}
