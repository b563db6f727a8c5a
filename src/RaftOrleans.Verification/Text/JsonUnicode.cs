using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Verification;

/// <summary>Rejects JSON whose strings are not text.</summary>
/// <remarks>
/// <see cref="JsonDocument"/> accepts invalid UTF-8 and unpaired surrogates. It throws an <see cref="InvalidOperationException"/> only
/// when a caller uses the string, far from the code that can name the place.
/// </remarks>
internal static class JsonUnicode
{
    /// <summary>The length of an escape such as <c>\u00e9</c>.</summary>
    private const int EscapeLength = 6;

    /// <summary>Checks the characters and escapes of a JSON text, but not its syntax.</summary>
    /// <exception cref="JsonException">A byte is not UTF-8, or an escape is half a character. The exception has the place.</exception>
    public static void Check(ReadOnlySpan<byte> json)
    {
        for (int at = 0; at < json.Length;)
        {
            if (json[at] == '\\')
            {
                at += SkipEscape(json, at);
            }
            else
            {
                at += Rune.DecodeFromUtf8(json[at..], out _, out int length) == OperationStatus.Done
                    ? length
                    : throw Problem(json, at, $"the byte {json[at]:X2} is not UTF-8");
            }
        }
    }

    /// <summary>Checks the escapes of a JSON text, but not its syntax.</summary>
    /// <exception cref="JsonException">An escape is half a character. The exception has the place.</exception>
    public static void Check(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (json.Contains(@"\ud", StringComparison.OrdinalIgnoreCase))
        {
            Check(Encoding.UTF8.GetBytes(json));
        }
    }

    private static int SkipEscape(ReadOnlySpan<byte> json, int at)
    {
        if (CodeOf(json[at..]) is not { } code || !char.IsSurrogate(code))
        {
            return json[at..].StartsWith(@"\\"u8) ? 2 : 1;
        }

        return CodeOf(json[(at + EscapeLength)..]) is { } next && char.IsSurrogatePair(code, next)
            ? 2 * EscapeLength
            : throw Problem(json, at, $@"\u{(int)code:x4} is half a character (an unpaired surrogate)");
    }

    private static char? CodeOf(ReadOnlySpan<byte> text) => text.Length >= EscapeLength && text.StartsWith(@"\u"u8)
        && ushort.TryParse(text[2..EscapeLength], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort code)
        ? (char)code
        : null;

    private static JsonException Problem(ReadOnlySpan<byte> json, int at, string message) =>
        new(message, path: null, json[..at].Count((byte)'\n'), at - json[..at].LastIndexOf((byte)'\n') - 1);
}
