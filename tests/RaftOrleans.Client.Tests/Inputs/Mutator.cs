using System.Text;
using System.Text.RegularExpressions;
using RaftOrleans.Consensus;

namespace RaftOrleans.Client.Tests;

/// <summary>Damages valid files. The same seed gives the same damage.</summary>
internal sealed partial class Mutator(int seed)
{
    /// <summary>Values of the wrong type, at the limits of their type, or beyond them.</summary>
    private static readonly string[] Values =
    [
        "null", "nil", "true", "[]", "{}", "[null]", "[[]]", "{\"a\":1,\"a\":2}", "\"\"", "\"11\"", "\"n9\"", "n9", "n0", "\"-\"", ":x",
        "0", "-1", "1", "2", "3", "7", "0.5", "1e-400", "1e400", "1e99999999999", "-0", "64", "1000000", "2147483647", "-2147483648",
        "4294967296", "899999999999", "-899999999999", "9223372036854775807", "-9223372036854775808", new string('9', 400),
        "\"00:00:00\"", "\"-00:00:01\"", "\"00:00:00.0000001\"", "\"300.00:00:00\"", "\"10675199.02:48:05.4775807\"", "0ms", "99999999999h",
        "\"\\ud800\"", "\"\\udc00x\"", "\"\\uffff\"", $"\"{new string('k', 5_000)}\"", $"\"k{Repeat("😀", 300)}\"", $"\"{Repeat("😀", 300)}\"",
        Nest("[", "]", 61), Nest("[", "]", 70), Nest("[", "]", 20_000), Nest("{\"a\":", "}", 63), Nest("{", " 1}", 40), Repeat("#_", 50_000),
    ];

    /// <summary>Text for the inside of a string or word.</summary>
    private static readonly string[] Fragments =
    [
        "\\ud800", "\\udfff", "\\u0000", "\\uffff", "\\u001b[2J", "\\U00110000", "\\n", "\\", "\"", "'", "\uffff", "\ufeff", "\u2028", "\u0085",
        "\0", "\t", "\r", "😀", "٣", "<&>", "]]>", "[red]", "{0}", "/", "..", "#", "*", "&", "!", "%", "? ", "- ", ": ",
    ];

    private static readonly byte[] Bytes = [0, 1, 2, 0x7F, 0x80, 0xC0, 0xED, 0xFE, 0xFF];

    private readonly DeterministicRandom _random = new((ulong)seed);

    /// <summary>Applies one mutation, or sometimes a few. Most keep the syntax of a text, so that they reach the code behind the parser.</summary>
    public byte[] Mutate(byte[] file, bool isText)
    {
        do
        {
            file = file.Length == 0 ? [Pick(Bytes)]
                : isText && _random.Chance(0.85) ? Encoding.UTF8.GetBytes(MutateTokens(Encoding.UTF8.GetString(file)))
                : MutateBytes(file);
        }
        while (_random.Chance(0.3));

        return file;
    }

    public T Pick<T>(IReadOnlyList<T> choices) => choices[_random.NextInt32(choices.Count)];

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Nest(string open, string close, int depth) => Repeat(open, depth) + "1" + Repeat(close, depth);

    private byte[] MutateBytes(byte[] file)
    {
        int at = _random.NextInt32(file.Length);
        int end = Math.Min(file.Length, at + 1 + _random.NextInt32(8));
        return _random.NextInt32(8) switch
        {
            0 => file[..at],
            1 => [.. file[..at], .. file[end..]],
            2 => [.. file[..end], .. file[at..]],
            3 => [.. file[..at], .. Enumerable.Repeat(Pick(Bytes), end - at), .. file[end..]],
            4 or 5 => [.. file[..at], Pick(Bytes), .. file[(at + 1)..]],
            _ => [.. file[..at], (byte)(file[at] ^ (1 << _random.NextInt32(8))), .. file[(at + 1)..]],
        };
    }

    private string MutateTokens(string text)
    {
        Match[] tokens = Token().Matches(text).ToArray();
        Match[] values = [.. tokens.Where(token => token.Value is not ("]" or "}") && !text.AsSpan(token.Index + token.Length).StartsWith(":"))];
        if (values.Length == 0)
        {
            return text + Pick(Values);
        }

        Match value = Pick(values);
        (int start, int end) = (value.Index, EndOf(value, tokens));
        int lineStart = text.LastIndexOf('\n', start) + 1;
        int lineEnd = text.IndexOf('\n', start) is >= 0 and var feed ? feed + 1 : text.Length;
        Match any = Pick(tokens);
        return _random.NextInt32(12) switch
        {
            0 => text[..lineStart] + text[lineEnd..],
            1 => text[..lineEnd] + text[lineStart..],
            2 => text[..any.Index] + Pick(tokens).Value + text[(any.Index + any.Length)..],
            3 => text[..start] + Pick(values).Value + text[end..],
            4 or 5 => text.Insert(any.Index + 1, Pick(Fragments)),
            _ => text[..start] + Pick(Values) + text[end..],
        };
    }

    /// <summary>The end of a value. A list or an object ends with its closing bracket.</summary>
    private static int EndOf(Match value, Match[] tokens)
    {
        int depth = 0;
        Match last = tokens.SkipWhile(token => token != value)
            .FirstOrDefault(token => (depth += token.Value switch { "[" or "{" => 1, "]" or "}" => -1, _ => 0 }) == 0, value);
        return last.Index + last.Length;
    }

    /// <summary>A string, word, number or bracket of JSON, YAML or EDN.</summary>
    [GeneratedRegex(@"""(\\.|[^""\\\n])*""|[\w.+-]+|[\[\]{}]", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();
}
