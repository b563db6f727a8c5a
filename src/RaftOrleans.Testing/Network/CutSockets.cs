using System.Net;
using System.Net.Sockets;

namespace RaftOrleans.Testing;

/// <summary>Applies the cuts to the connections that a silo opens without Orleans: those to founders, and probes of ports.</summary>
internal sealed class CutSockets(SiloNetwork network, NetworkEnd self) : MachineNetwork
{
    public override async Task<NetworkStream> ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellation)
    {
        try
        {
            // TCP's handshake needs both directions.
            await network.PassAsync(self, network.At(port), network.Open(), cancellation);
            await network.PassAsync(network.At(port), self, network.Open(), cancellation);
        }
        catch (IOException)
        {
            throw new SocketException((int)SocketError.ConnectionRefused);
        }

        return await base.ConnectAsync(addresses, port, cancellation);
    }

    protected override NetworkStream Open(Socket socket, int port) => new CutStream(socket, network, self, network.At(port));

    /// <remarks>The founders' handshake and TLS use only these two methods.</remarks>
    private sealed class CutStream(Socket socket, SiloNetwork network, NetworkEnd self, NetworkEnd other)
        : NetworkStream(socket, ownsSocket: true)
    {
        private readonly long _number = network.Open();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = await base.ReadAsync(buffer, cancellationToken);
            await network.PassAsync(other, self, _number, cancellationToken);
            return count;
        }

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await network.PassAsync(self, other, _number, cancellationToken);
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
