using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Verification;

/// <summary>One text per JSON value: two values are equal exactly when their canonical texts are.</summary>
/// <remarks>
/// Equality is that of <see cref="JsonElement.DeepEquals"/>. Numbers are compared by value with all their digits (1, 1.0 and 10e-1 are one
/// number, and long integers are not rounded), strings without their escapes, objects without the order of their members. The form is that
/// of RFC 8785, except that numbers are not limited to 64-bit floats.
/// </remarks>
internal static class CanonicalJson
{
    /// <summary>Longest integer that is written without an exponent, in digits.</summary>
    private const int MaxPlainDigits = 21;

    /// <summary>Larger exponents are rejected, because no store keeps such numbers.</summary>
    private const long MaxExponent = 1_000_000_000;

    private static readonly SearchValues<char> PlainStringChars = SearchValues.Create(
        [.. Enumerable.Range(' ', '~' - ' ' + 1).Select(c => (char)c).Where(c => c is not ('"' or '\\'))]);

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Converts one JSON value to its canonical form; returns the same object if it already has that form.</summary>
    /// <exception cref="FormatException">The text is not one JSON value.</exception>
    public static string Canonicalize(string json)
    {
        if (IsPlain(json))
        {
            return json;
        }

        byte[] utf8;
        try
        {
            utf8 = StrictUtf8.GetBytes(json);
        }
        catch (EncoderFallbackException e)
        {
            throw new FormatException("a character is half a surrogate pair", e);
        }

        string canonical = Convert(utf8);
        return string.Equals(canonical, json, StringComparison.Ordinal) ? json : canonical;
    }

    /// <summary>Converts one JSON value in UTF-8 to its canonical form.</summary>
    /// <exception cref="FormatException">The text is not one JSON value.</exception>
    public static string Canonicalize(ReadOnlySpan<byte> utf8Json)
    {
        // Most values in a history are small integers, words and plain strings, which need no JSON reader.
        string text = Encoding.Latin1.GetString(utf8Json);
        return IsPlain(text) ? text : Convert(utf8Json);
    }

    /// <summary>Recognises common texts that are canonical.</summary>
    private static bool IsPlain(ReadOnlySpan<char> json)
    {
        if (json is "true" or "false" or "null" or "0")
        {
            return true;
        }

        if (json is ['"', .. var inner, '"'])
        {
            return !inner.ContainsAnyExcept(PlainStringChars);
        }

        ReadOnlySpan<char> digits = json is ['-', .. var rest] ? rest : json;
        return digits.Length is > 0 and <= MaxPlainDigits && digits[0] != '0' && !digits.ContainsAnyExceptInRange('0', '9');
    }

    private static string Convert(ReadOnlySpan<byte> utf8Json)
    {
        try
        {
            return TextOf(JsonElement.Parse(utf8Json));
        }
        catch (JsonException e)
        {
            throw new FormatException(e.Message, e);
        }
        catch (InvalidOperationException e)
        {
            // This is how the reader reports invalid UTF-8 and half a surrogate pair.
            throw new FormatException("a string is not valid Unicode", e);
        }
    }

    private static string TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(TextOf))}]",

        // Members with the same name keep their order, because DeepEquals compares them in order.
        JsonValueKind.Object => $"{{{string.Join(',', value.EnumerateObject().OrderBy(static member => member.Name, StringComparer.Ordinal).Select(TextOf))}}}",
        JsonValueKind.String => Quote(value.GetString()!),
        _ => value.GetRawText() is var word && IsPlain(word) ? word : NumberOf(word),
    };

    private static string TextOf(JsonProperty member) => $"{Quote(member.Name)}:{TextOf(member.Value)}";

    private static string Quote(string value)
    {
        var text = new StringBuilder("\"");
        foreach (char c in value)
        {
            _ = c switch
            {
                '"' or '\\' => text.Append('\\').Append(c),
                '\b' => text.Append("\\b"),
                '\t' => text.Append("\\t"),
                '\n' => text.Append("\\n"),
                '\f' => text.Append("\\f"),
                '\r' => text.Append("\\r"),
                < ' ' => text.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}"),
                _ => text.Append(c),
            };
        }

        return text.Append('"').ToString();
    }

    private static string NumberOf(string number)
    {
        string sign = number[0] == '-' ? "-" : "";
        string[] parts = number[sign.Length..].Split('e', 'E');
        string digits = parts[0].Replace(".", "", StringComparison.Ordinal);
        int decimals = parts[0].Contains('.', StringComparison.Ordinal) ? digits.Length - parts[0].IndexOf('.', StringComparison.Ordinal) : 0;
        string significant = digits.TrimEnd('0');
        long exponent = (parts.Length == 1 ? 0 : ParseExponent(parts[1])) - decimals + digits.Length - significant.Length;
        significant = significant.TrimStart('0');
        return significant.Length == 0 ? "0" : sign + Layout(significant, exponent);
    }

    /// <summary>Writes <paramref name="digits"/> times ten to the <paramref name="exponent"/> as ECMAScript does.</summary>
    private static string Layout(string digits, long exponent)
    {
        const int smallestPlainPoint = -5;
        long point = digits.Length + exponent;
        return point switch
        {
            <= MaxPlainDigits when exponent >= 0 => digits + new string('0', (int)exponent),
            > 0 and <= MaxPlainDigits => digits.Insert((int)point, "."),
            >= smallestPlainPoint and <= 0 => $"0.{new string('0', (int)-point)}{digits}",
            _ => $"{(digits.Length == 1 ? digits : digits.Insert(1, "."))}e{(point > 0 ? "+" : "")}{point - 1}",
        };
    }

    private static long ParseExponent(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long exponent)
            && exponent is >= -MaxExponent and <= MaxExponent
            ? exponent
            : throw new FormatException($"the exponent of a number is beyond {MaxExponent}");
}
