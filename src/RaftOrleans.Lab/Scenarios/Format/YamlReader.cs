using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using EventParser = YamlDotNet.Core.Parser;

namespace RaftOrleans.Lab;

/// <summary>Reads one YAML document into items with their positions. Anchors, aliases, tags and duplicate keys are rejected.</summary>
internal sealed partial class YamlReader
{
    public const int MaxCharacters = 1_000_000;

    public static readonly string TooLong = $"the file has more than {MaxCharacters} characters, which is too much for a scenario";

    /// <summary>Most lists and mappings inside each other: a value in a step may have as many as the key-value store allows.</summary>
    private const int MaxDepth = 72;

    /// <summary>The file is read again for each sentence that needs quotes.</summary>
    private const int MaxRepairs = 50;

    private const string Remedy = "indent with spaces, close brackets and quotes, and put text with a colon in quotes, "
        + "or an inner mapping in braces";

    private readonly EventParser _parser;
    private readonly ScenarioProblems _problems;

    private YamlReader(string text, ScenarioProblems problems)
    {
        _parser = new EventParser(new StringReader(text));
        _problems = problems;
    }

    /// <returns>The document, or null where it cannot be read.</returns>
    public static YamlItem? Read(string text, ScenarioProblems problems) =>
        Read(PastedIndent().Replace(text, static indent => indent.Value.Replace('\u00A0', ' ')), problems, MaxRepairs);

    /// <summary>Text that is copied from a web page may be indented with no-break spaces.</summary>
    [GeneratedRegex(@"^[ \u00A0]*(?:-[ \u00A0]+)?", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex PastedIndent();

    private static YamlItem? Read(string text, ScenarioProblems problems, int repairs)
    {
        if (text.Length > MaxCharacters)
        {
            problems.Add(1, 1, "", TooLong);
            return null;
        }

        YamlReader reader = new(text, problems);
        try
        {
            return reader.ReadDocument();
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or OverflowException or IndexOutOfRangeException)
        {
            // The library's scanner fails in this way for some malformed text, such as an open bracket before a key on the next line.
            (int line, int column) = reader._parser.Current is { } last ? PlaceOf(last) : (1, 1);
            problems.Add(line, column, "", "the text after this place is not YAML; look for an open bracket or quote");
            return null;
        }
        catch (YamlException e) when (repairs > 0 && WithQuotedSentence(text, (int)e.Start.Line) is { } repaired)
        {
            return Read(repaired, problems, repairs - 1);
        }
        catch (YamlException e)
        {
            // The library reports a tab at the beginning of the mapping around it.
            (int line, int column) = IsAboutTab(e) && FirstTab(text) is { } tab ? tab : ((int)e.Start.Line, (int)e.Start.Column);
            string reason = (e.InnerException ?? e).Message.ReplaceLineEndings(" ").TrimEnd('.');
            string remedy = text.TrimStart().StartsWith("```", StringComparison.Ordinal) ? "remove the lines with ```" : Remedy;
            problems.Add(line, column, "", $"{Diagnostic.Because("this is not valid YAML", reason)}; {remedy}");
            return null;
        }
    }

    /// <summary>YAML forbids a colon in a sentence without quotes, but what the author means is clear.</summary>
    private static string? WithQuotedSentence(string text, int line)
    {
        string[] lines = text.Split('\n');
        if (SentenceWithColon().Match(lines.ElementAtOrDefault(line - 1) ?? "") is not { Success: true } found)
        {
            return null;
        }

        string sentence = found.Groups["sentence"].Value.Split(" #")[0].TrimEnd();
        lines[line - 1] = $"{found.Groups["key"]}'{sentence.Replace("'", "''", StringComparison.Ordinal)}'";
        return string.Join('\n', lines);
    }

    [GeneratedRegex(
        @"^(?<key>[ -]*(title|lesson|say|ask|notes): +)(?<sentence>[^ '""|>].*:(\s.*)?)$", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex SentenceWithColon();

    /// <summary>The library's errors have no codes. This only chooses the position of a refusal.</summary>
    private static bool IsAboutTab(Exception e) => e.Message.Contains(" tab", StringComparison.Ordinal);

    /// <summary>The first tab that indents a line.</summary>
    private static (int Line, int Column)? FirstTab(string text)
    {
        string[] lines = text.Split('\n');
        for (int i = 0; i < lines.Length; i++)
        {
            int column = lines[i].Length - lines[i].TrimStart(' ').Length;
            if (column < lines[i].Length && lines[i][column] == '\t')
            {
                return (i + 1, column + 1);
            }
        }

        return null;
    }

    private static (int Line, int Column) PlaceOf(ParsingEvent at) => ((int)at.Start.Line, (int)at.Start.Column);

    private YamlItem? ReadDocument()
    {
        _parser.Consume<StreamStart>();
        if (_parser.Accept<StreamEnd>(out _))
        {
            _problems.Add(1, 1, "", "the file is empty");
            return null;
        }

        _parser.Consume<DocumentStart>();
        YamlItem item = ReadItem(1);
        _parser.Consume<DocumentEnd>();
        while (_parser.TryConsume<DocumentStart>(out DocumentStart? second))
        {
            if (!_parser.TryConsume<Scalar>(out Scalar? content) || content.Value.Length > 0)
            {
                Refuse(second, "a second document begins here; a file holds one scenario");
                break;
            }

            _parser.Consume<DocumentEnd>();
        }

        return item;
    }

    private YamlItem ReadItem(int depth)
    {
        if (depth > MaxDepth)
        {
            throw new YamlException(_parser.Current!.Start, _parser.Current.End, $"more than {MaxDepth} lists and mappings inside each other");
        }

        ParsingEvent next = _parser.Consume<ParsingEvent>();
        if (next is AnchorAlias alias)
        {
            Refuse(alias, $"'*{alias.Value}' stands for something elsewhere: write it out");
            return new YamlText("", true, (int)alias.Start.Line, (int)alias.Start.Column);
        }

        NodeEvent node = next as NodeEvent ?? throw Missing(next);
        Check(node);
        return node switch
        {
            SequenceStart => ReadList(PlaceOf(node), depth),

            // The library gives no position to a mapping without braces in a list, as in [crash: n1].
            MappingStart => ReadMap(PlaceOf(depth > 1 && node.Start.Index == 0 ? _parser.Current! : node), depth),
            _ => TextOf((Scalar)node),
        };
    }

    private YamlList ReadList((int Line, int Column) place, int depth)
    {
        List<YamlItem> items = [];
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            items.Add(ReadItem(depth + 1));
        }

        return new YamlList(items, place.Line, place.Column);
    }

    private YamlMap ReadMap((int Line, int Column) place, int depth)
    {
        List<KeyValuePair<YamlText, YamlItem>> entries = [];
        Dictionary<string, YamlText> seen = new(StringComparer.Ordinal);
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            if (_parser.Current is Scalar { Value: "", Style: ScalarStyle.Plain } empty)
            {
                throw Missing(empty);
            }

            if (ReadItem(depth + 1) is not YamlText key)
            {
                throw new YamlException(_parser.Current!.Start, _parser.Current.End, "a key is not a word");
            }

            YamlItem value = ReadItem(depth + 1);
            if (seen.TryAdd(key.Text, key))
            {
                entries.Add(new(key, value));
            }
            else
            {
                _problems.Add(key.Line, key.Column, key.Text, $"appears twice, first in line {seen[key.Text].Line}");
            }
        }

        return new YamlMap(entries, place.Line, place.Column);
    }

    private static YamlException Missing(ParsingEvent place) => new(place.Start, place.End, "a key or a value is missing");

    private static YamlText TextOf(Scalar scalar)
    {
        bool isPlain = scalar.Style == ScalarStyle.Plain;

        // YAML has three ways to write each truth value.
        string text = isPlain && scalar.Value is "True" or "TRUE" or "False" or "FALSE" ? scalar.Value.ToLowerInvariant() : scalar.Value;
        return new YamlText(text, !isPlain, (int)scalar.Start.Line, (int)scalar.Start.Column);
    }

    private void Check(NodeEvent item)
    {
        if (!item.Anchor.IsEmpty)
        {
            Refuse(item, $"'&{item.Anchor.Value}': anchors are not allowed");
        }

        if (!item.Tag.IsEmpty)
        {
            Refuse(item, $"'{item.Tag.Value}': tags are not allowed");
        }
    }

    private void Refuse(ParsingEvent at, string message) => _problems.Add((int)at.Start.Line, (int)at.Start.Column, "", message);
}

/// <summary>A value in a YAML file, and where it stands.</summary>
/// <param name="Line">Line of its first character, from 1.</param>
/// <param name="Column">Column of its first character, from 1.</param>
internal abstract record YamlItem(int Line, int Column)
{
    public abstract string Kind { get; }
}

/// <summary>A word, a number, a sentence: what it means depends on where it stands.</summary>
/// <param name="Text">The text without quotes.</param>
/// <param name="IsQuoted">Whether it was quoted or a block, and so is text whatever it looks like.</param>
/// <param name="Line">Line of its first character, from 1.</param>
/// <param name="Column">Column of its first character, from 1.</param>
internal sealed record YamlText(string Text, bool IsQuoted, int Line, int Column) : YamlItem(Line, Column)
{
    public override string Kind => Text.Length == 0 && !IsQuoted ? "empty" : $"'{Short}'";

    private string Short => Text.Length <= 60 ? Text : Excerpt.Of(Text, 57);
}

internal sealed record YamlList(IReadOnlyList<YamlItem> Items, int Line, int Column) : YamlItem(Line, Column)
{
    public override string Kind => "a list";
}

/// <summary>Keys and values, in the order of the file; every key once.</summary>
internal sealed record YamlMap(IReadOnlyList<KeyValuePair<YamlText, YamlItem>> Entries, int Line, int Column) : YamlItem(Line, Column)
{
    public override string Kind => "a mapping";

    /// <summary>Whether invalid entries were reported and left out.</summary>
    public bool HasErrors { get; init; }

    public YamlItem? this[string key] => Entries.FirstOrDefault(entry => entry.Key.Text == key).Value;

    /// <summary>A text that is known to be there.</summary>
    public string Text(string key) => ((YamlText)this[key]!).Text;

    public string? TextOrNull(string key) => (this[key] as YamlText)?.Text;

    /// <summary>Whether the author has certainly left out a key.</summary>
    public bool Lacks(string key) => !HasErrors && this[key] is null;

    public YamlMap Without(string key) => this with { Entries = [.. Entries.Where(entry => entry.Key.Text != key)] };
}

/// <summary>Values of scenario files as JSON, by the core schema of YAML 1.2.</summary>
internal static partial class YamlJson
{
    public static string Of(YamlItem item) => item switch
    {
        YamlList list => $"[{string.Join(',', list.Items.Select(Of))}]",
        YamlMap map => $"{{{string.Join(',', map.Entries.Select(static entry => $"{Quote(entry.Key.Text)}:{Of(entry.Value)}"))}}}",
        _ => Scalar((YamlText)item),
    };

    private static string Scalar(YamlText text) => text switch
    {
        { IsQuoted: true } => Quote(text.Text),
        { Text: "" or "~" or "null" or "Null" or "NULL" } => "null",
        { Text: "true" or "false" } => text.Text,
        _ when Number().IsMatch(text.Text) => text.Text,
        _ when OtherNumber().Match(text.Text) is { Success: true } number => Decimal(number),
        _ => Quote(text.Text),
    };

    /// <summary>A number as JSON writes it, of one that YAML alone allows: 0x1F, 0o17, +5, 007, .5 and 5.</summary>
    private static string Decimal(Match number)
    {
        if (number.Groups["hex"] is { Success: true } hex)
        {
            return BigInteger.Parse("0" + hex.Value, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture).ToString();
        }

        if (number.Groups["octal"] is { Success: true } octal)
        {
            return octal.Value.Aggregate(BigInteger.Zero, (value, digit) => (value * 8) + (digit - '0')).ToString();
        }

        string whole = number.Groups["whole"].Value.TrimStart('0');
        string fraction = number.Groups["fraction"].Value;
        return $"{(number.Groups["minus"].Success ? "-" : "")}{(whole.Length == 0 ? "0" : whole)}{(fraction.Length == 0 ? "" : "." + fraction)}{number.Groups["exponent"].Value}";
    }

    private static string Quote(string text) => JsonSerializer.Serialize(text, ReadableJsonEncoder.Options);

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex Number();

    [GeneratedRegex(
        @"^(0x(?<hex>[0-9a-fA-F]+)|0o(?<octal>[0-7]+)|((?<minus>-)|\+)?((?<whole>[0-9]+)(\.(?<fraction>[0-9]*))?|\.(?<fraction>[0-9]+))(?<exponent>[eE][+-]?[0-9]+)?)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        Timeout.Infinite)]
    private static partial Regex OtherNumber();
}
