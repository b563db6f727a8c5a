using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using ReadResult = System.IO.Pipelines.ReadResult;

namespace RaftOrleans.Testing;

/// <summary>Applies the cuts to the connections that pass Orleans' middleware: grain calls, probes, and the links of Raft.</summary>
internal sealed class CutMiddleware(SiloNetwork network, NetworkEnd self)
{
    /// <summary>A sender must not notice a cut by a full buffer.</summary>
    private static readonly PipeOptions Unbounded = new(pauseWriterThreshold: 0, useSynchronizationContext: false);

    public void AddTo(IConnectionBuilder builder) => builder.Use(next => connection => RunAsync(connection, next));

    /// <summary>Reads during a cut too, because Orleans closes a connection by cancelling the read of its socket.</summary>
    private static async Task ReceiveAsync(PipeReader socket, PipeWriter arrived, CancellationTokenSource closed)
    {
        await socket.CopyToAsync(arrived, closed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await arrived.CompleteAsync();
        await closed.CancelAsync();
    }

    private async Task RunAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        NetworkEnd other = network.At(((IPEndPoint)connection.RemoteEndPoint!).Port);
        using CancellationTokenSource closed = CancellationTokenSource.CreateLinkedTokenSource(self.Ended, other.Ended);
        (IDuplexPipe socket, long number) = (connection.Transport, network.Open());
        Pipe sent = new(Unbounded), arrived = new(Unbounded), delivered = new(Unbounded);
        connection.Transport = new DuplexPipe(delivered.Reader, sent.Writer);
        Task relays = Task.WhenAll(
            RelayAsync(sent.Reader, socket.Output, () => network.PassAsync(self, other, number, closed.Token)),
            ReceiveAsync(socket.Input, arrived.Writer, closed),
            RelayAsync(arrived.Reader, delivered.Writer, () => network.PassAsync(other, self, number, closed.Token)));
        try
        {
            await next(connection);
        }
        finally
        {
            sent.Reader.CancelPendingRead();
            await closed.CancelAsync();
            await relays.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <remarks>A closing drops the bytes that a cut holds. Others still pass, such as the last answer of a silo that stops.</remarks>
    private static async Task RelayAsync(PipeReader source, PipeWriter target, Func<ValueTask> pass)
    {
        try
        {
            for (ReadResult read = default; read is { IsCompleted: false, IsCanceled: false }; source.AdvanceTo(read.Buffer.End))
            {
                read = await source.ReadAsync(CancellationToken.None);
                await pass();
                await target.WriteAsync(read.Buffer.ToArray(), CancellationToken.None);
            }
        }
        finally
        {
            await target.CompleteAsync();
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
