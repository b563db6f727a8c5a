using System.Text;

namespace RaftOrleans.Grains;

/// <summary>Splits a text file into lines of UTF-8, whatever its Unicode encoding and line ends are. It holds one line at a time.</summary>
internal sealed class LineSplitter(Stream input, int maxLineBytes = LineSplitter.MaxLineBytes)
{
    /// <summary>Room for the largest state with each byte as an escape.</summary>
    public const int MaxLineBytes = 128 << 20;

    private Stream? _text;
    private byte[] _buffer = new byte[Math.Min(64 << 10, maxLineBytes)];
    private int _start;
    private int _end;
    private bool _followsReturn;

    /// <summary>The number of the line that was read last, from 1.</summary>
    public long Number { get; private set; }

    /// <summary>Gets the number and the start of a line before the buffer grows for it, and throws if the rest does not matter.</summary>
    public Action<long, ReadOnlySpan<byte>>? CheckLongLine { get; init; }

    /// <summary>Skips blank lines.</summary>
    /// <returns>A line that is valid until the next call; empty at the end.</returns>
    /// <exception cref="ImportFormatException">The line is too long, or has half a character.</exception>
    public ReadOnlyMemory<byte> Next()
    {
        while (NextOrBlank() is { } line)
        {
            // Files that were joined have a byte order mark on later lines, too.
            line = line.Span.StartsWith(Encoding.UTF8.Preamble) ? line[Encoding.UTF8.Preamble.Length..] : line;
            if (line.Span.ContainsAnyExcept(" \t"u8))
            {
                return line;
            }
        }

        return default;
    }

    private ReadOnlyMemory<byte>? NextOrBlank()
    {
        if (_followsReturn && (_start < _end || Fill()) && _buffer[_start] == '\n')
        {
            _start++;
        }

        int length = 0;
        int found;
        while ((found = _buffer.AsSpan((_start + length).._end).IndexOfAny("\r\n"u8)) < 0)
        {
            length = _end - _start;
            if (!Fill())
            {
                break;
            }
        }

        _followsReturn = found >= 0 && _buffer[_start + length + found] == '\r';
        if (found < 0 && length == 0)
        {
            return null;
        }

        ReadOnlyMemory<byte> line = _buffer.AsMemory(_start, length + Math.Max(found, 0));
        _start += length + found + 1;
        Number++;
        return line;
    }

    /// <returns>False at the end of the file.</returns>
    private bool Fill()
    {
        if (_start > 0)
        {
            _buffer.AsSpan(_start.._end).CopyTo(_buffer);
            (_start, _end) = (0, _end - _start);
        }

        if (_end == _buffer.Length)
        {
            CheckLongLine?.Invoke(Number + 1, _buffer.AsSpan(_buffer.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0));
            string why = maxLineBytes < MaxLineBytes ? ", which is too long for the heap of this process" : "";
            Array.Resize(ref _buffer, _end < maxLineBytes
                ? (int)Math.Min(2L * _end, maxLineBytes)
                : throw new ImportFormatException(Number + 1, null, $"has {maxLineBytes} bytes or more{why}; each record must have a line of its own"));
        }

        try
        {
            _text ??= TextFile.ToUtf8(input);
            int count = _text.Read(_buffer.AsSpan(_end));
            _end += count;
            return count > 0;
        }
        catch (TextFormatException e)
        {
            throw new ImportFormatException(e.Line, null, $"cannot be read, because {e.Problem}");
        }
        catch (DecoderFallbackException)
        {
            throw new ImportFormatException(Number + 1, null, "or a later one has half a character, so the file is damaged or cut short");
        }
    }
}
