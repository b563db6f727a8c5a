using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace RaftOrleans.Verification;

/// <summary>
/// Reads EDN, the notation of Clojure programs, as JSON. Keywords (with their colon) and symbols become strings, nil becomes null, lists,
/// vectors and sets become arrays, maps become objects. Tags are skipped, so a record reads like its map.
/// </summary>
/// <param name="firstLine">The line of the file at which the text begins.</param>
internal sealed class EdnReader(string text, int firstLine = 1)
{
    /// <summary>Values are written as JSON later, whose writer stops at 64 levels.</summary>
    private const int MaxDepth = 60;

    /// <summary>A key that is a collection becomes its JSON text. Keys inside such keys are escaped again, which doubles their length.</summary>
    private const int MaxCollectionKeyLength = 64 * 1024;

    private const string Separators = " \t\r\n,";
    private const string Delimiters = Separators + "()[]{}\";";

    private int _at;

    /// <summary>The depth of the value that is being read.</summary>
    private int _depth;

    /// <summary>The line of the next character, from 1.</summary>
    public int Line { get; private set; } = firstLine;

    private int Column => _at == 0 ? 1 : _at - text.LastIndexOf('\n', _at - 1);

    /// <summary>Skips to the next value. Returns false at the end of the text.</summary>
    public bool MoveToValue()
    {
        while (_at < text.Length)
        {
            if (text[_at] == ';')
            {
                int end = text.IndexOf('\n', _at);
                _at = end < 0 ? text.Length : end;
            }
            else if (text.AsSpan(_at).StartsWith("#_"))
            {
                _at += 2;
                _ = Read();
            }
            else if (Separators.Contains(text[_at], StringComparison.Ordinal))
            {
                Line += text[_at] == '\n' ? 1 : 0;
                _at++;
            }
            else
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Skips the opening bracket of a list or vector around everything. Returns the closing one, or null.</summary>
    public char? Enter()
    {
        if (!MoveToValue() || text[_at] is not ('[' or '('))
        {
            return null;
        }

        return text[_at++] == '[' ? ']' : ')';
    }

    /// <summary>Skips a closing bracket. Returns false if something else is next.</summary>
    public bool TryLeave(char bracket)
    {
        if (!MoveToValue() || text[_at] != bracket)
        {
            return false;
        }

        _at++;
        return true;
    }

    /// <summary>Reads a value.</summary>
    /// <exception cref="HistoryFormatException">There is no value, or it is not EDN.</exception>
    public JsonNode? Read()
    {
        if (_depth > MaxDepth)
        {
            throw Wrong($"has more than {MaxDepth} collections inside each other");
        }

        _depth++;
        JsonNode? value = ReadValue();
        _depth--;
        return value;
    }

    public HistoryFormatException Wrong(string problem) =>
        new(HistoryFormat.Ndjson, Line, null, string.Create(CultureInfo.InvariantCulture, $"{problem} (column {Column})"));

    private JsonNode? ReadValue()
    {
        if (!MoveToValue())
        {
            throw Wrong("ends too early: a bracket is open, or a value is missing");
        }

        switch (text[_at])
        {
            case '(' or '[':
                return ReadList(text[_at++] == '(' ? ')' : ']');
            case '{':
                _at++;
                return ReadMap();
            case '"':
                return JsonValue.Create(ReadString());
            case '\\':
                return JsonValue.Create(ReadCharacter());
            case '#':
                return ReadTagged();
            case ')' or ']' or '}':
                throw Wrong($"has a '{text[_at]}' that closes nothing");
            default:
                return ReadWord();
        }
    }

    private JsonArray ReadList(char end)
    {
        JsonArray list = [];
        while (!TryLeave(end))
        {
            list.Add(Read());
        }

        return list;
    }

    private JsonObject ReadMap()
    {
        JsonObject map = [];
        while (!TryLeave('}'))
        {
            JsonNode? key = Read();
            string name = key is JsonValue value && value.TryGetValue(out string? word) ? word : NameOf(key);
            map[name] = Read();
        }

        return map;
    }

    private string NameOf(JsonNode? key) => (key?.ToJsonString() ?? "null") is { Length: <= MaxCollectionKeyLength } name
        ? name
        : throw Wrong($"has a collection of more than {MaxCollectionKeyLength} characters as a key");

    private JsonNode? ReadTagged()
    {
        _at++;
        if (_at < text.Length && text[_at] == '{')
        {
            // A set has no order, so its members are sorted by their texts.
            _at++;
            JsonArray set = ReadList('}');
            JsonNode?[] members = [.. set.OrderBy(member => member?.ToJsonString(), StringComparer.Ordinal)];
            set.Clear();
            return new JsonArray(members);
        }

        ReadOnlySpan<char> tag = TakeWord();
        return tag.StartsWith("#") ? JsonValue.Create(tag.ToString()) : Read();
    }

    private string ReadString()
    {
        StringBuilder result = new();
        for (_at++; _at < text.Length && text[_at] != '"'; _at++)
        {
            Line += text[_at] == '\n' ? 1 : 0;
            if (text[_at] != '\\')
            {
                result.Append(text[_at]);
                continue;
            }

            _at++;
            result.Append(_at == text.Length ? '\\' : text[_at] switch
            {
                'n' => '\n',
                't' => '\t',
                'r' => '\r',
                'b' => '\b',
                'f' => '\f',
                'u' => ReadHexadecimal(),
                _ => text[_at],
            });
        }

        if (_at >= text.Length)
        {
            // A backslash at the very end has skipped a character that does not exist.
            _at = text.Length;
            throw Wrong("ends within a string");
        }

        _at++;
        string read = result.ToString();
        return HasHalfCharacter(read) ? throw Wrong("has a string with half a character (an unpaired surrogate)") : read;
    }

    private static bool HasHalfCharacter(ReadOnlySpan<char> rest)
    {
        while (Rune.DecodeFromUtf16(rest, out _, out int length) == OperationStatus.Done)
        {
            rest = rest[length..];
        }

        return !rest.IsEmpty;
    }

    private char ReadHexadecimal()
    {
        const int digits = 4;
        if (_at + digits >= text.Length
            || !ushort.TryParse(text.AsSpan(_at + 1, digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort code))
        {
            throw Wrong("has a \\u without four hexadecimal digits");
        }

        _at += digits;
        return (char)code;
    }

    private string ReadCharacter()
    {
        // The first character may be a delimiter.
        int start = ++_at;
        _at = Math.Min(start + 1, text.Length);
        TakeWord();
        return text[start.._at] switch
        {
            "newline" => "\n",
            "space" => " ",
            "tab" => "\t",
            "return" => "\r",
            var name => name,
        };
    }

    private ReadOnlySpan<char> TakeWord()
    {
        int start = _at;
        while (_at < text.Length && !Delimiters.Contains(text[_at], StringComparison.Ordinal))
        {
            _at++;
        }

        return text.AsSpan(start, _at - start);
    }

    private JsonValue? ReadWord()
    {
        string word = TakeWord().ToString();
        return word switch
        {
            "nil" => null,
            "true" => JsonValue.Create(true),
            "false" => JsonValue.Create(false),
            _ when char.IsAsciiDigit(word[0]) || (word.Length > 1 && word[0] is '-' or '+' && char.IsAsciiDigit(word[1])) => Number(word),
            _ => JsonValue.Create(word),
        };
    }

    /// <summary>A number without the letters for its precision. Numbers that JSON does not have, such as ratios, become texts.</summary>
    private static JsonValue Number(string word)
    {
        string digits = word.TrimStart('+').TrimEnd('N', 'M');
        return long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long whole) ? JsonValue.Create(whole)
            : decimal.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out decimal exact) ? JsonValue.Create(exact)
            : JsonValue.Create(word);
    }
}
