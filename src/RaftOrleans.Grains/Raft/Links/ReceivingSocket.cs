using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace RaftOrleans.Grains;

/// <summary>
/// A TCP connection whose reader runs on a thread that waits in the socket, together with its <see cref="FollowUps"/>. Data that arrives thus
/// wakes one thread, where an asynchronous socket wakes three.
/// </summary>
/// <remarks>Writing blocks, which suits only a handshake. One asynchronous call would make the socket asynchronous for good.</remarks>
internal sealed class ReceivingSocket : ConnectionContext
{
    private const int BufferBytes = 64 << 10;

    private readonly Socket _socket;
    private readonly Pipe _input = NewPipe();
    private readonly Pipe _output = NewPipe();
    private readonly TaskCompletionSource<ConnectionContext> _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ReceivingSocket(IPEndPoint remote)
    {
        _socket = new Socket(remote.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        RemoteEndPoint = remote;
        Transport = new DuplexPipe(_input.Reader, _output.Writer);
    }

    public override string ConnectionId { get; set; } = Guid.NewGuid().ToString();

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    public override IDuplexPipe Transport { get; set; }

    /// <exception cref="SocketException">Nobody accepts the connection.</exception>
    public static async Task<ConnectionContext> ConnectAsync(IPEndPoint remote, CancellationToken cancellation)
    {
        ReceivingSocket connection = new(remote);
        await using CancellationTokenRegistration abort = cancellation.Register(connection.Abort);
        new Thread(connection.Run) { Name = "raft link", IsBackground = true }.UnsafeStart();
        return await connection._connected.Task;
    }

    public override void Abort(ConnectionAbortedException abortReason) => _socket.Dispose();

    public override async ValueTask DisposeAsync()
    {
        _socket.Dispose();
        await _output.Writer.CompleteAsync();
        await base.DisposeAsync();
    }

    private static Pipe NewPipe() =>
        new(new PipeOptions(readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, minimumSegmentSize: BufferBytes, useSynchronizationContext: false));

    private void Run()
    {
        try
        {
            _socket.Connect(RemoteEndPoint!);
            LocalEndPoint = _socket.LocalEndPoint;
            SendAsync().Ignore();
            _connected.SetResult(this);
            while (_socket.Receive(_input.Writer.GetSpan(BufferBytes / 8)) is > 0 and var count)
            {
                using FollowUps.Scope followUps = FollowUps.Gather();
                _input.Writer.Advance(count);

                // This pipe never makes its writer wait. The link's window limits what can arrive.
                _ = _input.Writer.FlushAsync().AsTask();
            }

            _input.Writer.Complete();
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            _socket.Dispose();
            _connected.TrySetException(failure);
            _input.Writer.Complete(failure);
        }
    }

    private async Task SendAsync()
    {
        for (ReadResult read = default; !read.IsCompleted; _output.Reader.AdvanceTo(read.Buffer.End))
        {
            read = await _output.Reader.ReadAsync();
            _socket.Send(read.Buffer.ToArray());
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
