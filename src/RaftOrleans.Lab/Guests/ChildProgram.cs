using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>
/// A program that the laboratory talks to in lines, on its standard input and output. It ends with its owner: with <see cref="Dispose"/>, with this
/// process, and, if that is killed, with the end of its input.
/// </summary>
/// <remarks>One thread may write while another reads. <see cref="Kill"/> and <see cref="Dispose"/> may come from any thread, and end both.</remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class ChildProgram : IDisposable
{
    /// <summary>Longest line that a program may write, in bytes.</summary>
    public const int MostBytes = 16 << 20;

    private static readonly TimeSpan EndTime = TimeSpan.FromSeconds(5);
    private static readonly ConcurrentDictionary<ChildProgram, bool> Running = new();

    private readonly Process _process;
    private readonly Stream _input;
    private readonly Stream _output;
    private readonly StandardErrorPipe _errors;
    private byte[] _buffer = new byte[1 << 16];
    private int _start;
    private int _end;

    static ChildProgram() => AppDomain.CurrentDomain.ProcessExit += static (_, _) =>
    {
        foreach (ChildProgram child in Running.Keys)
        {
            child.Kill();
        }
    };

    private ChildProgram(Process process, Action<string> onError)
    {
        _process = process;
        _input = process.StandardInput.BaseStream;
        _output = process.StandardOutput.BaseStream;
        _errors = new StandardErrorPipe(process.StandardError.BaseStream, onError);
        Running[this] = true;
    }

    /// <summary>The number that the system gives the process.</summary>
    public int Id => _process.Id;

    /// <param name="command">The program and its arguments.</param>
    /// <param name="onError">Gets each line of its standard error, on any thread; null to ignore them.</param>
    /// <param name="variables">Environment variables that it gets besides those of this process.</param>
    /// <exception cref="LabException">The program cannot be started.</exception>
    public static ChildProgram Start(
        IReadOnlyList<string> command, Action<string>? onError = null, params IReadOnlyList<(string Name, string Value)> variables)
    {
        if (command.Count == 0 || command[0].Length == 0)
        {
            throw new LabException(LabFailure.Invalid, "the command of a node is empty; an example is 'python3 node.py'");
        }

        try
        {
            ProcessStartInfo start = new(command[0], command.Skip(1))
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            };
            foreach ((string name, string value) in variables)
            {
                start.Environment[name] = value;
            }

            return new ChildProgram(Process.Start(start)!, onError ?? (static _ => { }));
        }
        catch (Win32Exception failure)
        {
            throw new LabException(LabFailure.Invalid, Diagnostic.Because($"'{command[0]}' cannot be started", failure.Message), failure);
        }
    }

    /// <summary>Writes lines, each with its line feed, at once.</summary>
    /// <exception cref="IOException">The program has closed its input or ended.</exception>
    public void Write(ReadOnlySpan<byte> lines)
    {
        _input.Write(lines);
        _input.Flush();
    }

    /// <summary>Waits for the next line.</summary>
    /// <returns>The line without its end and without a byte order mark, valid until the next call; null when the program has closed its output or ended.</returns>
    /// <exception cref="InvalidDataException">The line is longer than <see cref="MostBytes"/>.</exception>
    public ReadOnlyMemory<byte>? ReadLine()
    {
        int looked = _start;
        while (true)
        {
            int length = _buffer.AsSpan(looked, _end - looked).IndexOf((byte)'\n');
            if (length >= 0)
            {
                ReadOnlyMemory<byte> line = _buffer.AsMemory(_start, looked + length - _start);
                _start = looked + length + 1;
                line = line.Span.StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line;
                return line.Length > 0 && line.Span[^1] == '\r' ? line[..^1] : line;
            }

            looked = _end - _start;
            MakeRoom();
            int read = Read();
            if (read == 0)
            {
                return null;
            }

            _end += read;
        }
    }

    /// <summary>Delivers all that the program has written to standard error so far.</summary>
    public void FlushErrors() => _errors.Flush();

    /// <summary>Ends the program and all that it has started. Whoever waits for a line gets none.</summary>
    public void Kill()
    {
        try
        {
            _process.Kill(entireProcessTree: true);
        }
        catch (Exception ended) when (ended is InvalidOperationException or Win32Exception or AggregateException)
        {
            // It has ended by itself, or so has a program that it had started.
        }
    }

    /// <summary>Waits a moment for the end of a program that has closed its output, and says how it ended.</summary>
    public string DescribeEnd()
    {
        if (!_process.WaitForExit(EndTime))
        {
            return "closed its output";
        }

        return FormattableString.Invariant($"exited with code {_process.ExitCode}");
    }

    public void Dispose()
    {
        if (Running.TryRemove(this, out _))
        {
            Kill();
            _process.WaitForExit(EndTime);
            _errors.Close();
            _process.Dispose();
        }
    }

    private void MakeRoom()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end > MostBytes)
        {
            throw new InvalidDataException($"a line has more than {MostBytes >> 20} MiB");
        }

        if (_end == _buffer.Length)
        {
            Array.Resize(ref _buffer, _buffer.Length * 2);
        }
    }

    private int Read()
    {
        try
        {
            return _output.Read(_buffer, _end, _buffer.Length - _end);
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException)
        {
            return 0;
        }
    }
}
