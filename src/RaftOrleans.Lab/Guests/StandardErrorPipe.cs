using System.IO.Pipes;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;

namespace RaftOrleans.Lab;

/// <summary>Reads the standard error of a child process, line by line.</summary>
/// <remarks>
/// A line must get the virtual time of the input that caused it. A thread in a blocking read may deliver it many inputs later, so all
/// reads here happen under a lock and never block. After <see cref="Flush"/>, every line that the child wrote before its answer has
/// arrived. A background thread reads as well, so that a full pipe never stalls the child.
/// </remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class StandardErrorPipe
{
    /// <summary>Longer lines are cut.</summary>
    private const int MaxLineLength = 1_000;

    /// <summary>Enough reads to empty any pipe. The limit matters for a child that never stops writing.</summary>
    private const int MaxReads = 16;

    /// <summary>How soon the background thread notices <see cref="Close"/> if another process keeps the pipe open.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Windows cannot wait for an anonymous pipe without reading from it.</summary>
    private static readonly TimeSpan WindowsPollInterval = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly Stream _stream;
    private readonly SafeHandle _handle;
    private readonly Socket? _socket;
    private readonly Action<string> _onLine;

    /// <summary>Larger than the buffer of a <see cref="FileStream"/>, which therefore keeps no bytes to itself.</summary>
    private readonly byte[] _buffer = new byte[64 * 1024];

    /// <summary>A character takes at most 3 bytes, so a line that fills this is too long in any case.</summary>
    private readonly byte[] _line = new byte[4 * MaxLineLength];
    private int _lineLength;
    private volatile bool _hasEnded;

    /// <param name="onLine">Gets each line without its end, on any thread but on one at a time.</param>
    public StandardErrorPipe(Stream stream, Action<string> onLine)
    {
        (_stream, _onLine) = (stream, onLine);
        _handle = stream is PipeStream pipe ? pipe.SafePipeHandle : ((FileStream)stream).SafeFileHandle;

        // On Unix a Socket can poll any file descriptor.
        _socket = OperatingSystem.IsWindows() ? null : new Socket(new SafeSocketHandle(_handle.DangerousGetHandle(), ownsHandle: false));
        new Thread(ReadToEnd) { IsBackground = true, Name = "node standard error" }.Start();
    }

    /// <summary>Delivers all that the child has written so far, including a line without an end.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            ReadAvailable();
            EndPartialLine();
        }
    }

    /// <summary>Delivers all that the child has written so far, and ignores the rest.</summary>
    public void Close()
    {
        lock (_lock)
        {
            Flush();
            _hasEnded = true;
        }
    }

    [DllImport("kernel32.dll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static extern bool PeekNamedPipe(SafeHandle pipe, nint buffer, uint size, nint read, out uint available, nint leftInMessage);

    private void ReadToEnd()
    {
        while (!_hasEnded)
        {
            if (_socket is null)
            {
                Thread.Sleep(WindowsPollInterval);
            }
            else
            {
                _socket.Poll(PollTimeout, SelectMode.SelectRead);
            }

            lock (_lock)
            {
                ReadAvailable();
            }
        }

        _socket?.Dispose();
        _stream.Dispose();
    }

    /// <summary>Whether a read returns at once, with bytes or with the end of the pipe.</summary>
    private bool IsReadable() => _socket?.Poll(TimeSpan.Zero, SelectMode.SelectRead)
        ?? (!PeekNamedPipe(_handle, 0, 0, 0, out uint available, 0) || available > 0);

    private void ReadAvailable()
    {
        for (int reads = 0; reads < MaxReads && !_hasEnded && IsReadable(); reads++)
        {
            ReadOnlySpan<byte> rest = _buffer.AsSpan(0, _stream.Read(_buffer));
            _hasEnded = rest.IsEmpty;
            for (int end; (end = rest.IndexOf((byte)'\n')) >= 0; rest = rest[(end + 1)..])
            {
                Append(rest[..end]);
                EndLine();
            }

            Append(rest);
        }
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        int length = Math.Min(bytes.Length, _line.Length - _lineLength);
        bytes[..length].CopyTo(_line.AsSpan(_lineLength));
        _lineLength += length;
    }

    private void EndPartialLine()
    {
        if (_lineLength > 0)
        {
            EndLine();
        }
    }

    private void EndLine()
    {
        string line = Encoding.UTF8.GetString(_line, 0, _lineLength).TrimStart('\uFEFF').TrimEnd('\r');
        _lineLength = 0;
        _onLine(Excerpt.Of(line, MaxLineLength));
    }
}
