using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace RaftOrleans.Consensus;

/// <summary>
/// JSON values as UTF-8 text. A value is checked and stripped of white space and needless escapes once, when a command is made. Numbers and
/// the order of properties stay as written.
/// </summary>
internal static class JsonText
{
    private const int MaxExponentDigits = 9;

    /// <summary>The length of an escape such as <c>\u00e9</c>.</summary>
    private const int UnitLength = 6;

    private static ReadOnlySpan<byte> WhiteSpace => " \t\r\n"u8;

    private static ReadOnlySpan<byte> StringSpecials => "\"\\"u8;

    /// <summary>Says what is wrong with a JSON text, or returns null.</summary>
    public static string? FindError(ReadOnlySpan<byte> json, int maxDepth)
    {
        if (!Utf8.IsValid(json))
        {
            return "it is not UTF-8";
        }

        try
        {
            Utf8JsonReader reader = new(json, new JsonReaderOptions { MaxDepth = maxDepth });
            while (reader.Read())
            {
                string? error = reader.TokenType switch
                {
                    JsonTokenType.String or JsonTokenType.PropertyName when reader.ValueIsEscaped => FindEscapeError(ref reader),
                    JsonTokenType.Number => FindExponentError(reader.ValueSpan),
                    _ => null,
                };
                if (error is not null)
                {
                    return error;
                }
            }

            return null;
        }
        catch (JsonException error)
        {
            // The other sentences repeat the place in the reader's own terms.
            return error.Message.Split(". ")[0].TrimEnd('.');
        }
    }

    /// <summary>Removes insignificant white space from a valid JSON text, in place, and returns the new length.</summary>
    public static int Minify(Span<byte> json)
    {
        if (!json.ContainsAny(WhiteSpace))
        {
            return json.Length;
        }

        int length = 0;
        int next = 0;
        while (next < json.Length)
        {
            int take = json[next] == '"' ? StringLength(json[next..]) : 1;
            if (!WhiteSpace.Contains(json[next]))
            {
                json.Slice(next, take).CopyTo(json[length..]);
                length += take;
            }

            next += take;
        }

        return length;
    }

    /// <summary>Whether two JSON texts mean the same: properties in any order, numbers by value, strings without their escapes.</summary>
    /// <remarks>Texts that are not JSON, which only a forged command can contain, must be equal byte for byte.</remarks>
    public static bool AreEqual(ReadOnlyMemory<byte> one, ReadOnlyMemory<byte> other)
    {
        if (one.Span.SequenceEqual(other.Span))
        {
            return true;
        }

        try
        {
            using JsonDocument oneDocument = JsonDocument.Parse(one);
            using JsonDocument otherDocument = JsonDocument.Parse(other);
            return JsonElement.DeepEquals(oneDocument.RootElement, otherDocument.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return false;
        }
    }

    /// <summary>Finds half a surrogate pair, which is well-formed as an escape but not valid text.</summary>
    private static string? FindEscapeError(ref Utf8JsonReader reader)
    {
        byte[] unescaped = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
        try
        {
            reader.CopyString(unescaped);
            return null;
        }
        catch (InvalidOperationException)
        {
            return "a string holds half of a surrogate pair";
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(unescaped);
        }
    }

    /// <summary>Limits exponents to 32 bits, which the comparison of numbers by value needs.</summary>
    private static string? FindExponentError(ReadOnlySpan<byte> number)
    {
        int start = number.IndexOfAny((byte)'e', (byte)'E');
        return start >= 0 && number[(start + 1)..].TrimStart("+-"u8).Length > MaxExponentDigits
            ? $"the exponent of a number has more than {MaxExponentDigits} digits"
            : null;
    }

    /// <summary>The length of the string at the start of a text, quotes included.</summary>
    private static int StringLength(ReadOnlySpan<byte> json)
    {
        int end = 1;
        while (true)
        {
            end += json[end..].IndexOfAny(StringSpecials);
            if (json[end] == '"')
            {
                return end + 1;
            }

            end += 2;
        }
    }

    /// <summary>Replaces needless escapes in a valid JSON text, in place, and shortens the others. Returns the new length.</summary>
    public static int Unescape(Span<byte> json)
    {
        int next = json.IndexOf((byte)'\\');
        int length = next < 0 ? json.Length : next;
        while (next >= 0 && next < json.Length)
        {
            if (json[next] != '\\')
            {
                json[length++] = json[next++];
            }
            else if (json[next + 1] == 'u')
            {
                char unit = Unit(json, ref next);
                Rune character = char.IsHighSurrogate(unit) ? new Rune(unit, Unit(json, ref next)) : new Rune(unit);

                // No character is longer than its escape, so unread text is never overwritten.
                length += Write(character, json[length..]);
            }
            else if (json[next + 1] == '/')
            {
                json[length++] = (byte)'/';
                next += 2;
            }
            else
            {
                json[length++] = json[next++];
                json[length++] = json[next++];
            }
        }

        return length;
    }

    private static char Unit(ReadOnlySpan<byte> json, ref int next)
    {
        ushort unit = ushort.Parse(json.Slice(next + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        next += UnitLength;
        return (char)unit;
    }

    private static int Write(Rune character, Span<byte> json)
    {
        ReadOnlySpan<byte> escape = character.Value switch
        {
            '"' => "\\\""u8,
            '\\' => "\\\\"u8,
            '\b' => "\\b"u8,
            '\f' => "\\f"u8,
            '\n' => "\\n"u8,
            '\r' => "\\r"u8,
            '\t' => "\\t"u8,
            _ => default,
        };
        if (!escape.IsEmpty)
        {
            escape.CopyTo(json);
            return escape.Length;
        }

        if (character.Value >= ' ')
        {
            return character.EncodeToUtf8(json);
        }

        "\\u00"u8.CopyTo(json);
        json[4] = (byte)('0' + (character.Value >> 4));
        json[5] = "0123456789abcdef"u8[character.Value & 0xF];
        return UnitLength;
    }
}

/// <summary>A checked JSON value without white space, in a pooled buffer.</summary>
internal readonly ref struct PooledJson : IDisposable
{
    private readonly byte[] _buffer;
    private readonly int _length;

    private PooledJson(byte[] buffer, int length)
    {
        _buffer = buffer;
        _length = length;
    }

    public ReadOnlySpan<byte> Bytes => _buffer.AsSpan(0, _length);

    /// <summary>Checks a JSON text.</summary>
    /// <param name="name">The name of the value in error messages.</param>
    /// <exception cref="ArgumentException">The text is not a JSON value within the limits.</exception>
    public static PooledJson Read(ReadOnlySpan<char> json, string name, int maxDepth)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetMaxByteCount(json.Length));
        if (Utf8.FromUtf16(json, buffer, out _, out int length, replaceInvalidSequences: false) == OperationStatus.Done)
        {
            return Check(buffer, length, name, maxDepth);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        throw KeyValueFormat.Refusal($"{name} is not JSON: it holds half of a surrogate pair");
    }

    /// <inheritdoc cref="Read(ReadOnlySpan{char}, string, int)"/>
    public static PooledJson Read(ReadOnlySpan<byte> json, string name, int maxDepth)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(json.Length);
        json.CopyTo(buffer);
        return Check(buffer, json.Length, name, maxDepth);
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private static PooledJson Check(byte[] buffer, int length, string name, int maxDepth)
    {
        Span<byte> json = buffer.AsSpan(0, length);
        string? error = JsonText.FindError(json, maxDepth);
        if (error is null)
        {
            length = JsonText.Unescape(json[..JsonText.Minify(json)]);
            if (length <= KeyValueCommand.MaxValueBytes)
            {
                return new PooledJson(buffer, length);
            }
        }

        ArrayPool<byte>.Shared.Return(buffer);
        throw error is null
            ? KeyValueFormat.TooLarge($"{name} has {length} bytes; the maximum is {KeyValueCommand.MaxValueBytes}")
            : KeyValueFormat.Refusal($"{name} is not JSON: {error}");
    }
}
