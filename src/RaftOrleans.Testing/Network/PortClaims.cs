using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Testing;

/// <summary>Loopback ports that stay reserved while their silo is down. A UDP socket of the same number tells other clusters.</summary>
internal sealed class PortClaims : IDisposable
{
    /// <summary>The range is below those of outgoing connections and of Orleans' TestingHost, which do not know the claims.</summary>
    private const int First = 15_000;
    private const int Count = 7_000;

    private readonly ConcurrentQueue<Socket> _claims = new();

    /// <exception cref="IOException">Too few ports are free.</exception>
    public int[] Take(int count)
    {
        IEnumerable<int> all = Enumerable.Range(Random.Shared.Next(Count), Count).Select(static number => First + (number % Count));
        int[] ports = [.. all.Where(TryClaim).Take(count)];
        return ports.Length == count ? ports : throw new IOException($"too few loopback ports from {First} to {First + Count} are free");
    }

    public void Dispose()
    {
        while (_claims.TryDequeue(out Socket? claim))
        {
            claim.Dispose();
        }
    }

    private bool TryClaim(int port)
    {
        using Socket trial = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        Socket claim = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            claim.Bind(new IPEndPoint(IPAddress.Loopback, port));
            trial.Bind(new IPEndPoint(IPAddress.Loopback, port));
            _claims.Enqueue(claim);
            return true;
        }
        catch (SocketException)
        {
            claim.Dispose();
            return false;
        }
    }
}
