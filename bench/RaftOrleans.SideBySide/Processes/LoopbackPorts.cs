using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.SideBySide;

/// <summary>Hands out free ports of loopback, each once.</summary>
/// <param name="first">Choose it below the ports of outgoing connections, which could take the port of a server that is down.</param>
internal sealed class LoopbackPorts(int first)
{
    private int _last = first - 1;

    public int Next()
    {
        while (true)
        {
            int port = Interlocked.Increment(ref _last);
            try
            {
                using TcpListener listener = new(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // Another program has it.
            }
        }
    }
}
