using System.Buffers;
using System.IO.Pipelines;

namespace RaftOrleans.Grains;

/// <summary>The sending end of a connection that carries only the beats and frames of a link, in one direction. Thread-safe.</summary>
/// <remarks>Once closed, it only writes what it has accepted before. It repeats nothing if that is lost.</remarks>
internal sealed class DirectConnection(PipeWriter output)
{
    /// <summary>A larger buffer is not kept for the next write.</summary>
    private const int MaxKeptBytes = 4 << 20;

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ArrayBufferWriter<byte> _waiting = new();
    private ArrayBufferWriter<byte> _writing = new();
    private bool _isWriting;

    public bool IsOpen => !_closed.Task.IsCompleted;

    /// <summary>Completes when the connection is no longer wanted, or has failed.</summary>
    public Task Closed => _closed.Task;

    public void Close() => _closed.TrySetResult();

    /// <returns>False if the connection is closed.</returns>
    public bool TrySendBeat(bool hearsReceiver, int slowdown) =>
        TrySend((hearsReceiver, slowdown), static (beat, buffer) => DirectRecords.WriteBeat(buffer, beat.hearsReceiver, beat.slowdown));

    /// <returns>False if the connection is closed.</returns>
    public bool TrySend(List<LinkFrame> frames) => TrySend(frames, DirectRecords.WriteFrames);

    private bool TrySend<T>(T value, Action<T, ArrayBufferWriter<byte>> write)
    {
        lock (_lock)
        {
            if (!IsOpen)
            {
                return false;
            }

            write(value, _waiting);
            if (_isWriting)
            {
                return true;
            }

            _isWriting = true;
        }

        _ = WriteAsync();
        return true;
    }

    private async Task WriteAsync()
    {
        try
        {
            while (TakeWaiting())
            {
                if (await output.WriteAsync(_writing.WrittenMemory).ConfigureAwait(false) is not { IsCanceled: false, IsCompleted: false })
                {
                    Close();
                    return;
                }
            }
        }
        catch (Exception)
        {
            // Each transport and each middleware fails in its own way. The link continues with calls.
            Close();
        }
    }

    private bool TakeWaiting()
    {
        lock (_lock)
        {
            _writing.ResetWrittenCount();
            (_waiting, _writing) = (_writing.Capacity > MaxKeptBytes ? new ArrayBufferWriter<byte>() : _writing, _waiting);
            return _isWriting = _writing.WrittenCount > 0;
        }
    }
}
