using System.Text;
using RaftOrleans.Client.Tests;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>The file of an export, without a cluster.</summary>
public sealed class RecordFormatTests
{
    private const string State = """{"state":"s","type":"t","key":"k",""";
    private const string Reminder = """{"reminder":"r","type":"t","key":"k",""";
    private const string Valid = State + "\"json\":1}";
    private const string Header = """{"format":"RaftOrleans states","version":1}""";

    private static readonly string Manual = File.ReadAllText(Path.Combine(RepositoryTop.Find(), "docs", "reference", "file-formats.md"))
        .ReplaceLineEndings("\n").Split("```json\n")[1].Split("```")[0];

    private static readonly string HandMade = $$$"""
        {"state": "é😀", "type": "t", "key": "a/b", "earlier": true, "json": {"a": [1, "漢"]}, "base64": null}
        {"storage":"x","state":"s","type_base64":"/w==","key_base64":"/g==","text":"{\n}"}
        {"document":"#t#{{{new string('a', 64)}}}","cleared":true}
        {"reminder_base64":"Pdg=","type":"t","key":"","start":"2030-01-31 08:00:00.5+01","period":"90m"}
        """.ReplaceLineEndings("\n");

    [Fact]
    public async Task The_example_of_the_manual_is_what_an_export_writes() => Assert.Equal(Manual, Encoding.UTF8.GetString(await WriteAsync(Read(Manual))));

    [Theory]
    [InlineData("""{ "a" : 1.10, "b":"\u00e9é\ud800" }""", "json")]
    [InlineData("123456789012345678901234567890", "json")]
    [InlineData("\"word\"", "json")]
    [InlineData("{\r\n  \"a\": 1\n}", "text")]
    [InlineData("{} ", "text")]
    [InlineData("null", "text")]
    [InlineData("\"{}\"", "text")]
    [InlineData("{}{}", "base64")]
    [InlineData("\uFEFF{}", "base64")]
    [InlineData(" ", "base64")]
    public async Task Stored_bytes_come_back_exactly(string content, string field)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(content);

        TransferRecord read = Assert.Single(Read(await WriteAsync([new TransferRecord("Default", "s/t/k", bytes)])));

        Assert.Equal(bytes, read.Content.ToArray());
        Assert.Equal(field, read.ContentField);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Any_name_and_any_bytes_come_back_exactly()
    {
        for (int seed = 1; seed <= LongTests.Count(300, 1_000, 30_000); seed++)
        {
            Mutator mutator = new(seed);
            string name = Encoding.UTF8.GetString(mutator.Mutate("s%2F%25/type/a key"u8.ToArray(), isText: seed % 2 == 0));
            byte[] content = mutator.Mutate("""{"a":[1,"b",{"c":null}]}"""u8.ToArray(), isText: true);
            if (StateNames.IsState(name) && DocumentNames.Fits(name) && content.Length > 0)
            {
                TransferRecord written = new("Default", name, content);
                Assert.Equal(Show([written]), Show(Read(await WriteAsync([written]))));
            }
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_mutated_file_gives_records_that_survive_an_export_or_an_error_with_its_line()
    {
        int seeds = LongTests.Count(600, 2_000, 30_000);
        int accepted = 0;
        for (int seed = 1; seed <= seeds; seed++)
        {
            Mutator mutator = new(seed);
            byte[] input = mutator.Mutate(Encoding.UTF8.GetBytes(mutator.Pick([Manual, HandMade])), isText: true);
            List<TransferRecord> records = [];
            Exception? failure = Record.Exception(() => records = Read(input));
            Assert.True(failure is null or ImportFormatException { Line: >= 1, Message.Length: < 600 }, $"seed {seed}: {failure}");
            accepted += failure is null ? 1 : 0;
            Assert.Equal(Show(records), Show(Read(await WriteAsync(records))));
            Assert.All(records, static record => Assert.StartsWith("line ", $"{record}", StringComparison.Ordinal));
        }

        Assert.InRange(accepted, seeds / 20, seeds - 1);
    }

    [Fact]
    public async Task Blank_parts_and_long_lines_are_no_special_cases()
    {
        List<TransferRecord> blank = Read("""
            {"document":"s/ /k","json":1}
            {"state":" ","type":"t","key":" ","json":1}
            {"reminder":" ","type":"t","key":" ","start":"2030-01-31T08:00:00Z","period":"1h"}
            """);

        Assert.Equal(Show(blank), Show(Read(await WriteAsync(blank))));
        Assert.InRange(Assert.Throws<ImportFormatException>(() => Read($"{State}\"json\":n{new string('x', 5_000)}}}")).Message.Length, 1, 200);
    }

    [Fact]
    public async Task An_export_that_is_cut_anywhere_is_rejected()
    {
        byte[] file = await WriteAsync(Read(HandMade));

        Assert.All(Enumerable.Range(0, file.Length - 1), length => Assert.Throws<ImportFormatException>(() => Read(file[..length])));
    }

    [Fact]
    public void Encodings_line_ends_and_blank_lines_do_not_matter()
    {
        // The long line crosses the reader's buffer.
        string file = $"{HandMade}\n{State}\"json\":\"{new string('é', 100_000)}\"}}";
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.UTF32];
        foreach (Encoding encoding in encodings)
        {
            foreach (string text in (string[])[file, file + "\n", file.Replace('\n', '\r'), "\r\n" + file.ReplaceLineEndings(" \r\n\t\r\n") + "\r\n\r\n"])
            {
                Assert.Equal(Show(Read(file)), Show(Read(Encoding.UTF8.GetBytes(text))));
                Assert.Equal(Show(Read(file)), Show(Read([.. encoding.Preamble, .. encoding.GetBytes(text)])));
            }
        }
    }

    [Fact]
    public void Lines_have_their_numbers_wherever_a_buffer_ends()
    {
        for (int size = 4; size < 12; size++)
        {
            LineSplitter lines = new(new MemoryStream("one\r\n\r\ntwo\r\n3\n\n\r4\r\n"u8.ToArray()), size);

            Assert.Equal(["1 one", "3 two", "4 3", "7 4", "7 "], Enumerable.Range(0, 5).Select(_ => Encoding.UTF8.GetString(lines.Next().Span) is var text ? $"{lines.Number} {text}" : ""));
        }

        LineSplitter tooLong = new(new MemoryStream("123456789"u8.ToArray()), 4);
        Assert.Contains("has 4 bytes or more", Assert.Throws<ImportFormatException>(() => tooLong.Next()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2030-01-31T08:00:00Z", "1.12:00:00")]
    [InlineData("2030-01-31 09:00:00+01", "36h")]
    [InlineData("2030-01-31 08:00:00+00", "36:00:00")]
    [InlineData("2030-01-31T02:30:00.000-05:30", "129600000ms")]
    public void Times_are_read_as_databases_write_them(string start, string period)
    {
        ReminderEntry read = GroupReminders.EntryOf(Assert.Single(Read($$"""{{Reminder}}"start":"{{start}}","period":"{{period}}"}""")).Content);

        Assert.Equal(("2030-01-31T08:00:00.0000000Z", TimeSpan.FromHours(36)), ($"{read.StartAt:O}", read.Period));
    }

    [Theory]
    [InlineData("\n", "line 2: is missing: the file has no records")]
    [InlineData(Header + "\n" + Valid, "line 3: is missing: an export ends with a line that counts its records, so this one is cut short")]
    [InlineData(Valid + "\n{\"records\":2}", "line 2: field 'records' is 2, but the file has 1; if you have changed the file on purpose, remove")]
    [InlineData(Header + "\n{\"records\":0}\n" + Valid, "line 3: follows the line that counts the records")]
    [InlineData(Valid + "\n" + Header, "line 2: field 'format' belongs to the first line only")]
    [InlineData("""{"format":"RaftOrleans states","version":2}""", "line 1: field 'version' is 2; it must be 1; a later one needs a newer")]
    [InlineData("[" + Valid + "]", "line 1: begins a JSON array")]
    [InlineData("{\n\"state\":\"s\"", "line 1: ends within its record: the file is cut short, or the record has several lines")]
    [InlineData(Valid + ",", "line 1: continues after its record")]
    [InlineData(Valid + "\r\n\r\n(1 row)", "line 3: is not a JSON object; it begins with '(1 row)'")]
    [InlineData(State + "\"json\":{a:1}}", "line 1: is not JSON at column 43")]
    [InlineData(State + "\"json\":1,\"etag\":2}", "line 1: field 'etag' does not belong to a state")]
    [InlineData(State + "\"json\":1,\"json\":1}", "line 1: field 'json' appears twice")]
    [InlineData(State + "\"json\":1,\"text\":\"1\"}", "line 1: field 'text' cannot be combined with 'json'")]
    [InlineData(State + "\"json\":null}", "line 1: field 'json' is null; it must be given, or else text or base64")]
    [InlineData(State + "\"json\":\"{\\\"a\\\":1}\"}", "line 1: field 'json' is a string with an object in it")]
    [InlineData(State + "\"base64\":\"\\\\x00ff\"}", "line 1: field 'base64' is \"\\\\x00ff\"; it must be a string in base64")]
    [InlineData(State + "\"base64\":\"\"}", "line 1: field 'base64' is empty; leave a cleared state out")]
    [InlineData("""{"state":"s","type":"t","key":255,"json":1}""", "line 1: field 'key' is 255; it must be a string; Orleans writes an integer key in hexadecimal")]
    [InlineData("""{"state":"\ud800","type":"t","key":"k","json":1}""", "line 1: field 'state' has an escape for half a character")]
    [InlineData("""{"state":"s","type":" ","key":"k","json":1}""", "line 1: field 'type' is \" \"; it must be the type of a grain")]
    [InlineData("""{"document":"groups","json":8}""", "line 1: field 'document' is \"groups\"; it must be the name that an export has given")]
    [InlineData(Reminder + "\"start\":\"2030-01-31T08:00:00\",\"period\":\"1h\"}", "line 1: field 'start' is \"2030-01-31T08:00:00\"; it must be a time with its zone")]
    [InlineData(Reminder + "\"start\":\"2030-01-31T08:00:00Z\",\"period\":\"05:00\"}", "line 1: field 'period' is \"05:00\"")]
    [InlineData(Reminder + "\"start\":\"2030-01-31T08:00:00Z\",\"period\":\"60000\"}", "line 1: field 'period' is \"60000\"")]
    [InlineData(Reminder + "\"start\":\"2030-01-31T08:00:00Z\",\"period\":\"1w\"}", "line 1: field 'period' is \"1w\"; it must be days.hh:mm:ss")]
    [InlineData(Reminder + "\"start\":\"2030-01-31T08:00:00Z\",\"period\":\"0s\"}", "line 1: field 'period' is \"0s\"; it must be more than zero")]
    public void The_error_names_the_line_the_field_and_the_cause(string file, string message) =>
        Assert.StartsWith(message, Assert.Throws<ImportFormatException>(() => Read(file)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_file_that_is_not_Unicode_is_named_as_such()
    {
        Assert.Contains("the byte E9, which is not UTF-8", Problem(Encoding.Latin1.GetBytes(HandMade)), StringComparison.Ordinal);
        Assert.Contains("half a character", Problem(Encoding.Unicode.GetBytes('\uFEFF' + HandMade)[..^1]), StringComparison.Ordinal);
        Assert.Contains("without a byte order mark", Problem(Encoding.Unicode.GetBytes(HandMade)), StringComparison.Ordinal);
        Assert.Contains("compressed", Problem([0x1F, 0x8B, 8, 0, 0, 0]), StringComparison.Ordinal);

        static string Problem(byte[] file) => Assert.Throws<ImportFormatException>(() => Read(file)).Message;
    }

    [Fact]
    public void The_keys_of_the_manual_are_those_of_Orleans() => Assert.Equal("FF", GrainIdKeyExtensions.CreateIntegerKey(255).ToString());

    private static List<TransferRecord> Read(string file) => Read(Encoding.UTF8.GetBytes(file));

    private static List<TransferRecord> Read(byte[] file) => [.. RecordReader.Read(new MemoryStream(file))];

    private static string[] Show(IEnumerable<TransferRecord> records) =>
        [.. records.Select(static record => $"{record.Storage} {record.Name} {record.IsEarlier} {Convert.ToBase64String(record.Content.Span)}")];

    private static async Task<byte[]> WriteAsync(IEnumerable<TransferRecord> records)
    {
        using MemoryStream output = new();
        using RecordWriter writer = new(output);
        foreach (TransferRecord record in records)
        {
            await writer.WriteAsync(record, CancellationToken.None);
        }

        await writer.CompleteAsync(CancellationToken.None);
        return output.ToArray();
    }
}
