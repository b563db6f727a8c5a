using System.Text;

namespace RaftOrleans.Verification;

/// <summary>
/// Reads text files in UTF-8, UTF-16 and UTF-32, with or without a byte order mark. Other encodings do not identify themselves. They are
/// rejected at the first invalid byte and never read with replacement characters.
/// </summary>
internal static class TextFile
{
    private const int HeadBytes = 4;

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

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
        Encoding encoding = Detect(bytes) ?? Utf8;
        ReadOnlySpan<byte> mark = encoding.Preamble.IsEmpty ? Encoding.UTF8.Preamble : encoding.Preamble;
        ReadOnlySpan<byte> text = bytes.StartsWith(mark) ? bytes[mark.Length..] : bytes;
        try
        {
            return encoding.GetString(text);
        }
        catch (DecoderFallbackException)
        {
            throw Problem(text, encoding, ValidLength(text, encoding));
        }
    }

    /// <summary>Converts a file to UTF-8 while it is read. A byte order mark stays, and the original stream stays open.</summary>
    /// <remarks>UTF-8 is unchanged. Half a character of UTF-16 or UTF-32 throws a <see cref="DecoderFallbackException"/>.</remarks>
    public static Stream ToUtf8(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        byte[] head = new byte[HeadBytes];
        int length = stream.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        Stream whole = new HeadedStream(head.AsMemory(0, length), stream);
        return Detect(head.AsSpan(0, length)) is { } encoding
            ? Encoding.CreateTranscodingStream(whole, encoding, Utf8, leaveOpen: true)
            : whole;
    }

    /// <summary>The encoding that a mark names, or that the zero bytes of a first Latin character show; null for UTF-8.</summary>
    private static Encoding? Detect(ReadOnlySpan<byte> head) => head switch
    {
        [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] => new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true, throwOnInvalidCharacters: true),
        [0xFF, 0xFE, ..] or [not 0, 0, ..] => new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        [0xFE, 0xFF, ..] or [0, not 0, ..] => new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
        _ => null,
    };

    private static TextFormatException Problem(ReadOnlySpan<byte> text, Encoding encoding, int valid)
    {
        string before = encoding.GetString(text[..valid]);
        int line = before.AsSpan().Count('\n') + 1;
        int column = before.Length - before.LastIndexOf('\n');
        if (encoding is not UTF8Encoding)
        {
            return new TextFormatException(line, column, "half a character (an unpaired surrogate, or the file was cut short)");
        }

        if (text.Contains((byte)0))
        {
            return new TextFormatException(line, column, "this is not a text file");
        }

        // Nearly all files in other encodings come from Windows programs. Latin-1 shows the same letters.
        byte wrong = text[valid];
        string latin = wrong >= 0xA0 ? $" (in Windows-1252 it is '{(char)wrong}')" : "";
        return new TextFormatException(line, column, $"the byte {wrong:X2} is not UTF-8{latin}: save the file as UTF-8");
    }

    /// <summary>The number of bytes that are whole characters. The exception may name the byte after the first invalid one.</summary>
    private static int ValidLength(ReadOnlySpan<byte> text, Encoding encoding)
    {
        try
        {
            encoding.GetCharCount(text);
            return text.Length;
        }
        catch (DecoderFallbackException e)
        {
            return ValidLength(text[..Math.Min(e.Index, text.Length - 1)], encoding);
        }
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
