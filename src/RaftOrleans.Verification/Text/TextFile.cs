using System.Text;

namespace RaftOrleans.Verification;

/// <summary>
/// Reads text files in UTF-8, or in the UTF-16 or UTF-32 that a byte order mark names. An invalid byte is an error, and never becomes a
/// replacement character.
/// </summary>
internal static class TextFile
{
    private const int HeadBytes = 4;

    /// <summary>Reads a whole file.</summary>
    /// <exception cref="TextFormatException">The file is not text.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string Read(string path) => Decode(File.ReadAllBytes(path));

    /// <summary>Reads a file, or a device that may never end. Returns null if it has more than <c>maxBytes</c>.</summary>
    /// <exception cref="TextFormatException">The file is not text.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static string? Read(string path, int maxBytes)
    {
        using FileStream file = File.OpenRead(path);
        using MemoryStream bytes = new();
        byte[] piece = new byte[16 * 1024];
        for (int count; (count = file.Read(piece)) > 0;)
        {
            bytes.Write(piece, 0, count);
            if (bytes.Length > maxBytes)
            {
                return null;
            }
        }

        return Decode(bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
    }

    /// <summary>Decodes bytes and removes a byte order mark.</summary>
    /// <exception cref="TextFormatException">The bytes are not text.</exception>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        Encoding encoding = EncodingOf(bytes[..Math.Min(bytes.Length, HeadBytes)].ToArray());
        ReadOnlySpan<byte> text = bytes.StartsWith(encoding.Preamble) ? bytes[encoding.Preamble.Length..] : bytes;
        try
        {
            return encoding.GetString(text);
        }
        catch (DecoderFallbackException e)
        {
            // The index may lie behind the first half of a surrogate pair.
            string before = Encoding.GetEncoding(encoding.CodePage).GetString(text[..e.Index]).TrimEnd('\uFFFD');
            string problem = encoding is UTF8Encoding
                ? $"the byte {text[e.Index]:X2} is not UTF-8: save the file as UTF-8"
                : "half a character (an unpaired surrogate, or the file was cut short)";
            throw new TextFormatException(before.AsSpan().Count('\n') + 1, before.Length - before.LastIndexOf('\n'), problem);
        }
    }

    /// <summary>Converts a file to UTF-8 while it is read. A byte order mark stays, and the original stream stays open.</summary>
    /// <remarks>UTF-8 is unchanged. Half a character of UTF-16 or UTF-32 throws a <see cref="DecoderFallbackException"/>.</remarks>
    /// <exception cref="TextFormatException">The file does not begin like text.</exception>
    public static Stream ToUtf8(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        byte[] head = new byte[HeadBytes];
        head = head[..stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false)];
        Encoding encoding = EncodingOf(head);
        Stream whole = new HeadedStream(head, stream);
        return encoding is UTF8Encoding ? whole : Encoding.CreateTranscodingStream(whole, encoding, Encoding.UTF8, leaveOpen: true);
    }

    /// <summary>The reader only reads the mark, because the encodings that it picks replace invalid bytes silently.</summary>
    private static Encoding EncodingOf(byte[] head)
    {
        using StreamReader reader = new(new MemoryStream(head));
        if (reader.ReadToEnd().Contains('\0', StringComparison.Ordinal))
        {
            // Zeros are valid UTF-8, so the parser would otherwise complain about a character that no editor shows.
            throw new TextFormatException(
                1, 1, "this is not a text file, or it is UTF-16 or UTF-32 without a byte order mark: save it as UTF-8");
        }

        return Encoding.GetEncoding(reader.CurrentEncoding.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
    }

    /// <summary>A stream whose first bytes have already been read.</summary>
    private sealed class HeadedStream(ReadOnlyMemory<byte> head, Stream rest) : OneWayStream
    {
        private ReadOnlyMemory<byte> _head = head;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            if (_head.IsEmpty)
            {
                return rest.Read(buffer);
            }

            int length = Math.Min(buffer.Length, _head.Length);
            _head.Span[..length].CopyTo(buffer);
            _head = _head[length..];
            return length;
        }
    }
}

/// <summary>A file is not text in UTF-8 or in the encoding that it names. The message gives the place, the byte and a solution.</summary>
public sealed class TextFormatException(int line, int column, string problem)
    : FormatException($"line {line}, column {column}: {problem}")
{
    /// <summary>The line, from 1.</summary>
    public int Line { get; } = line;

    /// <summary>The column in characters, from 1.</summary>
    public int Column { get; } = column;

    /// <summary>What is wrong, without the place.</summary>
    public string Problem { get; } = problem;
}
