using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Threading.Channels;

namespace RaftOrleans.Grains;

/// <summary>A connection between two processes that have proved to know the secret. It carries messages of nodes, and questions with answers.</summary>
/// <remarks>
/// Each end sends something once a second at least. So an end that hears nothing for a while knows that the other one, or the way there, is
/// gone, which TCP would find out after minutes.
/// </remarks>
internal sealed class FounderConnection : IDisposable
{
    /// <summary>Most bytes of one frame. A node's messages are split below that (<see cref="PeerLink"/>).</summary>
    private const int MaxFrameBytes = 20 << 20;

    /// <summary>Bytes that wait to be sent, after which messages are lost and questions fail.</summary>
    private const long MaxWaitingBytes = 64 << 20;

    private const int HeaderBytes = 13;
    private const int WriteBytes = 64 << 10;
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    private readonly Stream _stream;
    private readonly TimeProvider _time;
    private readonly Action<FounderConnection, Frame> _received;
    private readonly Channel<Frame> _toSend = Channel.CreateUnbounded<Frame>(new UnboundedChannelOptions { SingleReader = true });
    private readonly ConcurrentDictionary<long, TaskCompletionSource<ReadOnlyMemory<byte>>> _questions = new();
    private readonly CancellationTokenSource _stop;
    private long _waitingBytes;
    private long _lastQuestion;

    /// <param name="received">Gets messages and questions, one after the other; an exception ends the connection.</param>
    public FounderConnection(Stream stream, Action<FounderConnection, Frame> received, TimeProvider time, CancellationToken stop)
    {
        _stream = stream;
        _received = received;
        _time = time;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Ended = Task.Run(RunAsync, CancellationToken.None);
    }

    /// <summary>Completes, always well, when the connection is over.</summary>
    public Task Ended { get; }

    /// <summary>Sends something, or loses it if the connection is over or too much waits.</summary>
    public bool Send(FounderFrameKind kind, ReadOnlyMemory<byte> bytes, long number = 0)
    {
        if (Interlocked.Add(ref _waitingBytes, bytes.Length) <= MaxWaitingBytes && _toSend.Writer.TryWrite(new Frame(kind, number, bytes)))
        {
            return true;
        }

        Interlocked.Add(ref _waitingBytes, -bytes.Length);
        return false;
    }

    /// <summary>Asks the other end.</summary>
    /// <exception cref="IOException">The connection has ended; the question may have arrived.</exception>
    public async Task<ReadOnlyMemory<byte>> AskAsync(ReadOnlyMemory<byte> question, CancellationToken cancellation)
    {
        long number = Interlocked.Increment(ref _lastQuestion);
        TaskCompletionSource<ReadOnlyMemory<byte>> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _questions[number] = answer;
        try
        {
            if (!Send(FounderFrameKind.Question, question, number))
            {
                throw new IOException("the connection is closed");
            }

            return await answer.Task.WaitAsync(cancellation);
        }
        finally
        {
            _questions.TryRemove(number, out _);
        }
    }

    public void Dispose()
    {
        try
        {
            _stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // It has ended by itself.
        }
    }

    private async Task RunAsync()
    {
        try
        {
            Task[] all = [ReadAsync(), WriteAsync(), SendSignsOfLifeAsync()];
            await Task.WhenAny(all);
            await _stop.CancelAsync();
            await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _toSend.Writer.TryComplete();
            foreach (TaskCompletionSource<ReadOnlyMemory<byte>> answer in _questions.Values)
            {
                answer.TrySetException(new IOException("the connection has ended before the answer came"));
            }

            _stop.Dispose();
            await _stream.DisposeAsync();
        }
    }

    private async Task SendSignsOfLifeAsync()
    {
        using PeriodicTimer timer = new(SignOfLife, _time);
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            Send(FounderFrameKind.Alive, default);
        }
    }

    private async Task WriteAsync()
    {
        ArrayBufferWriter<byte> output = new();
        while (await _toSend.Reader.WaitToReadAsync(_stop.Token))
        {
            output.ResetWrittenCount();
            while (output.WrittenCount < WriteBytes && _toSend.Reader.TryRead(out Frame frame))
            {
                Interlocked.Add(ref _waitingBytes, -frame.Bytes.Length);
                Span<byte> header = output.GetSpan(HeaderBytes);
                BinaryPrimitives.WriteInt32LittleEndian(header, frame.Bytes.Length);
                header[4] = (byte)frame.Kind;
                BinaryPrimitives.WriteInt64LittleEndian(header[5..], frame.Number);
                output.Advance(HeaderBytes);
                output.Write(frame.Bytes.Span);
            }

            await _stream.WriteAsync(output.WrittenMemory, _stop.Token);
        }
    }

    private async Task ReadAsync()
    {
        using TimeLimit silence = new(Silence, _time, _stop.Token);
        byte[] header = new byte[HeaderBytes];
        while (true)
        {
            await FillAsync(header, silence);
            int length = BinaryPrimitives.ReadInt32LittleEndian(header);
            if (length is < 0 or > MaxFrameBytes)
            {
                throw new InvalidDataException($"a frame has {length} bytes; the maximum is {MaxFrameBytes}");
            }

            // Entries of a log keep slices of it, so it must be an array of its own.
            byte[] bytes = length == 0 ? [] : new byte[length];
            await FillAsync(bytes, silence);
            Frame frame = new((FounderFrameKind)header[4], BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(5)), bytes);
            if (frame.Kind == FounderFrameKind.Answer)
            {
                if (_questions.TryGetValue(frame.Number, out TaskCompletionSource<ReadOnlyMemory<byte>>? answer))
                {
                    answer.TrySetResult(frame.Bytes);
                }
            }
            else if (frame.Kind != FounderFrameKind.Alive)
            {
                _received(this, frame);
            }
        }
    }

    private async Task FillAsync(Memory<byte> buffer, TimeLimit silence)
    {
        while (!buffer.IsEmpty)
        {
            silence.Restart(Silence);
            int read = await _stream.ReadAsync(buffer, silence.Token);
            buffer = read > 0 ? buffer[read..] : throw new EndOfStreamException();
        }
    }
}

/// <summary>What goes over a connection at a time.</summary>
/// <param name="Number">The number of a question, which its answer has too; of messages, the group to which they belong.</param>
internal readonly record struct Frame(FounderFrameKind Kind, long Number, ReadOnlyMemory<byte> Bytes);

internal enum FounderFrameKind : byte
{
    /// <summary>Says that the end is there.</summary>
    Alive,

    /// <summary>A <see cref="MessageBatch"/> for the node.</summary>
    Messages,

    /// <summary>A <see cref="FounderQuestion"/>.</summary>
    Question,

    /// <summary>A <see cref="FounderAnswer"/>.</summary>
    Answer,

    /// <summary>A <see cref="SeatTable"/>. A founder sends it to each new connection, and to all when it changes.</summary>
    Seats,
}
