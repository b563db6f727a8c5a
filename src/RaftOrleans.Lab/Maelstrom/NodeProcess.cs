using System.Buffers;
using System.Diagnostics;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>One process of a node, from its start to its end. A thread reads its messages, and another writes those to it.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class NodeProcess
{
    /// <summary>Messages that wait for a process that does not read them; further ones are lost.</summary>
    private const int MostWaiting = 10_000;

    /// <summary>More messages in a second are a flood: a node that sends in an endless loop.</summary>
    private const int MostInSecond = 20_000;

    /// <summary>Lines that are written at once, in bytes.</summary>
    private const int BatchBytes = 1 << 16;

    /// <summary>How long a killed process may hold up the end of a run, by leaving its output to a program that it has started.</summary>
    private static readonly TimeSpan EndTime = TimeSpan.FromSeconds(10);

    private readonly ChildProgram _program;
    private readonly Queue<ReadOnlyMemory<byte>> _waiting = new();
    private readonly Thread _reader;
    private readonly Action<NodeProcess, MaelstromMessage> _onMessage;
    private readonly Action<NodeProcess, string> _onEnd;
    private long _second = Stopwatch.GetTimestamp();
    private int _messagesInSecond;
    private volatile bool _isKilled;

    /// <param name="program">The process, which ends with this object.</param>
    /// <param name="onMessage">Gets each message, on a thread of its own.</param>
    /// <param name="onEnd">Gets the reason why there will be no more messages, unless it is <see cref="Kill"/>.</param>
    public NodeProcess(ChildProgram program, Action<NodeProcess, MaelstromMessage> onMessage, Action<NodeProcess, string> onEnd)
    {
        _program = program;
        _onMessage = onMessage;
        _onEnd = onEnd;
        _reader = new Thread(Read) { IsBackground = true, Name = "node output" };
        _reader.Start();
        new Thread(Write) { IsBackground = true, Name = "node input" }.Start();
    }

    /// <summary>Sends it a message, unless too many wait for it.</summary>
    public void Send(MaelstromMessage message)
    {
        lock (_waiting)
        {
            if (_waiting.Count < MostWaiting)
            {
                _waiting.Enqueue(message.Line);
                Monitor.Pulse(_waiting);
            }
        }
    }

    /// <summary>Freezes it and its descendants; returns null if that fails.</summary>
    public FrozenProcess? TryFreeze() => FrozenProcess.TryFreeze(_program.Id);

    /// <summary>Ends it without a warning, and waits for nothing.</summary>
    public void Kill()
    {
        _isKilled = true;
        _program.Kill();
        lock (_waiting)
        {
            Monitor.Pulse(_waiting);
        }
    }

    /// <summary>Waits until nothing of a killed process is left.</summary>
    public void WaitForEnd()
    {
        _reader.Join(EndTime);
        _program.FlushErrors();
    }

    private void Read()
    {
        string end;
        try
        {
            while (ReadLine() is { } line)
            {
                CountMessage();
                _onMessage(this, MaelstromMessage.Parse(line.Span));
            }

            end = _isKilled ? "" : _program.DescribeEnd();
        }
        catch (InvalidDataException wrong)
        {
            end = wrong.Message;
        }

        if (!_isKilled)
        {
            _onEnd(this, end);
        }

        // This also delivers its last lines on standard error.
        _program.Dispose();
    }

    private ReadOnlyMemory<byte>? ReadLine()
    {
        try
        {
            return _program.ReadLine();
        }
        catch (InvalidDataException tooLong)
        {
            throw new InvalidDataException($"wrote too much: {tooLong.Message}", tooLong);
        }
    }

    private void CountMessage()
    {
        if (Stopwatch.GetElapsedTime(_second) > TimeSpan.FromSeconds(1))
        {
            _second = Stopwatch.GetTimestamp();
            _messagesInSecond = 0;
        }

        if (++_messagesInSecond > MostInSecond)
        {
            throw new InvalidDataException($"wrote more than {MostInSecond} messages in a second");
        }
    }

    private void Write()
    {
        ArrayBufferWriter<byte> batch = new();
        try
        {
            while (TryTake(batch))
            {
                _program.Write(batch.WrittenSpan);
            }
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException)
        {
            // The thread that reads finds out why.
        }
    }

    /// <summary>Waits for messages and takes those that fit into a batch.</summary>
    /// <returns>False if the process was killed.</returns>
    private bool TryTake(ArrayBufferWriter<byte> batch)
    {
        batch.ResetWrittenCount();
        lock (_waiting)
        {
            while (_waiting.Count == 0 && !_isKilled)
            {
                Monitor.Wait(_waiting);
            }

            while (batch.WrittenCount < BatchBytes && _waiting.TryDequeue(out ReadOnlyMemory<byte> line))
            {
                batch.Write(line.Span);
            }
        }

        return !_isKilled;
    }
}
