using System.Buffers;
using System.Globalization;
using System.Text;

namespace RaftOrleans.Library;

/// <summary>
/// JSON in a growing buffer. Unlike the writer of .NET, it lets the caller look at what was written, and it escapes by no table of Unicode, so
/// its bytes are the same in every version of .NET.
/// </summary>
internal sealed class JsonOutput
{
    /// <summary>What JSON requires, and controls that a terminal would obey or hide.</summary>
    private static readonly SearchValues<char> Escaped = SearchValues.Create(
        [.. Between(0, 0x1F), '"', '\\', .. Between(0x7F, 0x9F), .. Between(0x2028, 0x202E), .. Between(0x2066, 0x2069), '\uFEFF']);

    private byte[] _bytes = new byte[128];

    public int Length { get; set; }

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

    public ReadOnlyMemory<byte> Memory => _bytes.AsMemory(0, Length);

    /// <summary>Whether UTF-8 can hold the text: it has no half of a surrogate pair.</summary>
    public static bool IsWellFormed(ReadOnlySpan<char> text)
    {
        for (int at; (at = text.IndexOfAnyInRange('\uD800', '\uDFFF')) >= 0; text = text[(at + 2)..])
        {
            if (at + 1 == text.Length || !char.IsSurrogatePair(text[at], text[at + 1]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>What <see cref="Name(string)"/> writes.</summary>
    public static byte[] NameOf(string name)
    {
        JsonOutput json = new();
        json.Name(name);
        return json.Written.ToArray();
    }

    /// <summary>Begins an object or an array.</summary>
    public void Open(char bracket)
    {
        Separate();
        Append(bracket);
    }

    public void Close(char bracket) => Append(bracket);

    /// <summary>Writes a name that needs no escapes.</summary>
    public void Name(ReadOnlySpan<byte> name)
    {
        Open('"');
        Append(name);
        Append("\":"u8);
    }

    public void Name(string name)
    {
        Text(name);
        Append(':');
    }

    /// <summary>Writes JSON as it is.</summary>
    public void Raw(ReadOnlySpan<byte> json)
    {
        Separate();
        Append(json);
    }

    public void Raw(string json)
    {
        Separate();
        Append(json);
    }

    public void Number(long number)
    {
        Separate();
        number.TryFormat(Reserve(20), out int written, default, CultureInfo.InvariantCulture);
        Length += written;
    }

    /// <summary>Writes a well-formed text.</summary>
    public void Text(ReadOnlySpan<char> text)
    {
        Open('"');
        for (int at; (at = text.IndexOfAny(Escaped)) >= 0; text = text[(at + 1)..])
        {
            Append(text[..at]);
            Append(text[at] switch
            {
                '"' => "\\\"",
                '\\' => "\\\\",
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                char other => "\\u" + ((int)other).ToString("X4", CultureInfo.InvariantCulture),
            });
        }

        Append(text);
        Append('"');
    }

    private static IEnumerable<char> Between(int first, int last) => Enumerable.Range(first, last - first + 1).Select(static code => (char)code);

    private void Separate()
    {
        if (Length > 0 && _bytes[Length - 1] is not ((byte)'{' or (byte)'[' or (byte)':'))
        {
            Append(',');
        }
    }

    private void Append(char ascii)
    {
        Reserve(1)[0] = (byte)ascii;
        Length++;
    }

    private void Append(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Reserve(bytes.Length));
        Length += bytes.Length;
    }

    private void Append(ReadOnlySpan<char> text)
    {
        int written = Encoding.UTF8.GetBytes(text, Reserve(Encoding.UTF8.GetByteCount(text)));
        Length += written;
    }

    private Span<byte> Reserve(int count)
    {
        if (_bytes.Length - Length < count)
        {
            // A long text is followed by a few more bytes, which must not double the buffer.
            long needed = (long)Length + count;
            Array.Resize(ref _bytes, needed <= Array.MaxLength
                ? (int)Math.Min(Math.Max(needed + 64, 2L * _bytes.Length), Array.MaxLength)
                : throw new ValueException("makes the JSON larger than 2 GB; keep less"));
        }

        return _bytes.AsSpan(Length);
    }
}
