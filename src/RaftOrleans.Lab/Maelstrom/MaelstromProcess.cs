using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Versioning;

namespace RaftOrleans.Lab;

/// <summary>One process of a node, from its start to its end. A thread reads its messages, and another writes those to it.</summary>
[UnsupportedOSPlatform("browser")]
[SuppressMessage("Design", "CA1001", Justification = "The queue creates no handle of the system.")]
internal sealed class MaelstromProcess
{
    /// <summary>Messages that wait for a process that does not read them; further ones are lost.</summary>
    private const int MostWaiting = 10_000;

    /// <summary>More messages in a second are a flood: a node that sends in an endless loop.</summary>
    private const int MostInSecond = 20_000;

    /// <summary>How long a killed process may hold up the end of a run, by leaving its output to a program that it has started.</summary>
    private static readonly TimeSpan EndTime = TimeSpan.FromSeconds(10);

    private readonly ChildProgram _program;
    private readonly BlockingCollection<ReadOnlyMemory<byte>> _waiting = new(MostWaiting);
    private readonly Thread _reader;
    private readonly Action<MaelstromProcess, MaelstromMessage> _onMessage;
    private readonly Action<MaelstromProcess, string> _onEnd;
    private long _second = Stopwatch.GetTimestamp();
    private int _messagesInSecond;
    private volatile bool _isKilled;

    /// <param name="program">The process, which ends with this object.</param>
    /// <param name="onMessage">Gets each message, on a thread of its own.</param>
    /// <param name="onEnd">Gets the reason why there will be no more messages, unless it is <see cref="Kill"/>.</param>
    public MaelstromProcess(
        ChildProgram program, Action<MaelstromProcess, MaelstromMessage> onMessage, Action<MaelstromProcess, string> onEnd)
    {
        _program = program;
        _onMessage = onMessage;
        _onEnd = onEnd;
        _reader = new Thread(Read) { IsBackground = true, Name = "node output" };
        _reader.Start();
        new Thread(Write) { IsBackground = true, Name = "node input" }.Start();
    }

    /// <summary>Sends it a message, unless too many wait for it. Not after <see cref="Kill"/>.</summary>
    public void Send(MaelstromMessage message) => _waiting.TryAdd(message.Line);

    /// <summary>Freezes it and its descendants; returns null if that fails.</summary>
    public FrozenProcess? TryFreeze() => FrozenProcess.TryFreeze(_program.Id);

    /// <summary>Ends it without a warning, and waits for nothing.</summary>
    public void Kill()
    {
        _isKilled = true;
        _program.Kill();
        _waiting.CompleteAdding();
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
        try
        {
            foreach (ReadOnlyMemory<byte> line in _waiting.GetConsumingEnumerable())
            {
                _program.Write(line.Span);
            }
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException)
        {
            // The thread that reads finds out why.
        }
    }
}
