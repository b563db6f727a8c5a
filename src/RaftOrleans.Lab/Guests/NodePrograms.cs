using System.Buffers;
using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Lab;

/// <summary>
/// Nodes that are programs: each gets a line of JSON on its standard input for every input, and answers with a line. Virtual time stands still until
/// it has answered.
/// </summary>
/// <remarks>
/// A process serves all lives of its node, because starting one takes longer than most runs. A program that hangs, ends or writes garbage is killed,
/// and the next life gets a new process. One run at a time may use them.
/// </remarks>
/// <param name="command">The program and its arguments.</param>
[UnsupportedOSPlatform("browser")]
public sealed class NodePrograms(IReadOnlyList<string> command) : IDisposable
{
    /// <summary>How long a program may take for an answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The same for its first one, which comes after its start. That can take long on a busy machine.</summary>
    public static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(30);

    private readonly Dictionary<(string Group, int Node), NodeProgram> _programs = [];

    /// <summary>The time of the current run; null outside a <see cref="NodePool"/>.</summary>
    internal ProgramTime? Time { get; private set; }

    /// <summary>What the nodes have written to standard error in this run.</summary>
    public StandardErrorLog ReadStandardError() => StandardErrorLog.Merge([.. _programs.Values.Select(static program => program.Errors)]);

    /// <summary>The program of a node.</summary>
    public IGuestNode Of(string group, NodeId node)
    {
        if (!_programs.TryGetValue((group, node.Number), out NodeProgram? program))
        {
            program = new NodeProgram(command, $"{node}", () => Time);
            _programs.Add((group, node.Number), program);
        }

        return program;
    }

    /// <summary>Ends all programs, so that the next lives begin with new ones.</summary>
    public void Restart()
    {
        foreach (NodeProgram program in _programs.Values)
        {
            program.End();
        }
    }

    /// <summary>Forgets the time and the standard error of the run before.</summary>
    internal void BeginRun(ProgramLimits limits)
    {
        Time = new ProgramTime(limits);
        foreach (NodeProgram program in _programs.Values)
        {
            program.Errors.Clear();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (NodeProgram program in _programs.Values)
        {
            program.Dispose();
        }

        _programs.Clear();
    }
}

/// <summary>One node that is a program.</summary>
[UnsupportedOSPlatform("browser")]
internal sealed class NodeProgram : IGuestNode, IDisposable
{
    private static readonly TimeSpan Glance = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<string> _command;
    private readonly Func<ProgramTime?> _time;
    private readonly ArrayBufferWriter<byte> _line = new();
    private readonly Utf8JsonWriter _json;
    private readonly Timer _watch;
    private ChildProgram? _child;

    /// <summary>When the answer that it waits for was asked for; 0 for none.</summary>
    private long _askedAt;
    private volatile bool _isLate;

    /// <summary>How long it may take for that.</summary>
    private TimeSpan _patience;

    /// <summary>The time of the run at the latest input.</summary>
    private TimeSpan _now;

    public NodeProgram(IReadOnlyList<string> command, string name, Func<ProgramTime?> time)
    {
        Errors = new StandardErrorBuffer(name);
        _command = command;
        _time = time;
        _json = new Utf8JsonWriter(_line);
        _watch = new Timer(static program => ((NodeProgram)program!).Watch(), this, Glance, Glance);
    }

    public StandardErrorBuffer Errors { get; }

    /// <exception cref="GuestFailedException">There is no answer, or one that cannot be read.</exception>
    public GuestOutput Handle(GuestInput input)
    {
        ProgramTime? time = _time();
        if (time?.Refusal(input.RunTime) is { } refusal)
        {
            throw new GuestFailedException($"'{string.Join(' ', _command)}' {refusal}");
        }

        long begin = Stopwatch.GetTimestamp();
        try
        {
            return Ask(input);
        }
        finally
        {
            time?.Add(Stopwatch.GetElapsedTime(begin));
        }
    }

    private GuestOutput Ask(GuestInput input)
    {
        _patience = _child is null ? NodePrograms.StartPatience : NodePrograms.Patience;
        _now = input.RunTime;
        if (input is GuestStart)
        {
            Errors.MarkRestart(_now);
        }

        _child ??= ChildProgram.Start(_command, line => Errors.Add(_now, line));
        _line.ResetWrittenCount();
        _json.Reset();
        GuestJson.Write(input, _json);
        _line.Write("\n"u8);
        Volatile.Write(ref _askedAt, Environment.TickCount64);
        try
        {
            _child.Write(_line.WrittenSpan);
            if (_child.ReadLine() is { } answer)
            {
                _time()?.Limits.NoteAnswer();
                _child.FlushErrors();
                return GuestJson.ReadOutput(answer.Span);
            }
        }
        catch (IOException)
        {
            // It has closed its input.
        }
        catch (Exception failure) when (failure is GuestFailedException or InvalidDataException)
        {
            throw Ended(failure.Message);
        }
        finally
        {
            Volatile.Write(ref _askedAt, 0);
        }

        throw Ended(_child.DescribeEnd());
    }

    public void End()
    {
        _child?.Dispose();
        _child = null;
    }

    public void Dispose()
    {
        _watch.Dispose();
        _json.Dispose();
        End();
    }

    private void Watch()
    {
        long since = Volatile.Read(ref _askedAt);
        if (since > 0 && Environment.TickCount64 - since > _patience.TotalMilliseconds)
        {
            _isLate = true;
            _time()?.Limits.NoteTimeout();
            _child?.Kill();
        }
        else if (since > 0 && _time()?.Limits.Cancellation.IsCancellationRequested == true)
        {
            _child?.Kill();
        }
    }

    private GuestFailedException Ended(string how)
    {
        string what = _isLate ? FormattableString.Invariant($"has not answered for {_patience.TotalSeconds} s") : how;
        what += _isLate && _time()?.Limits.IsSilent == true ? $"; {ProgramTime.SilenceHint}" : "";
        _isLate = false;
        End();
        string input = GuestJson.Shorten(Encoding.UTF8.GetString(_line.WrittenSpan).TrimEnd());
        string errors = Errors.LastWords is { Count: > 0 } lines ? $"; its last output: {string.Join(" | ", lines)}" : "";
        string message = $"'{string.Join(' ', _command)}' {what}; its last input was {input}";
        return new GuestFailedException(message + errors) { WithoutStandardError = message };
    }
}
