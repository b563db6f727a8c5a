using System.Formats.Tar;
using System.IO.Compression;
using System.Text;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>Wrong and oversized files, without a cluster.</summary>
[Tier(Tier.Gate)]
public sealed class ImportLimitsTests
{
    private const long Heap = 192 << 20;
    private const string Valid = """{"state":"s","type":"t","key":"k","json":1}""" + "\n";

    [Theory]
    [InlineData("FD377A585A000004", "compressed with xz")]
    [InlineData("28B52FFD2400", "compressed with zstd")]
    [InlineData("425A6839314159", "compressed with bzip2")]
    [InlineData("5047444D50010E", "of a database")]
    [InlineData("89504E470D0A1A0A", "a binary file")]
    [InlineData("0000000000000000", "a binary file")]
    public void The_first_bytes_name_a_wrong_file(string head, string cause) => Assert.Contains(cause, Problem(Convert.FromHexString(head)), StringComparison.Ordinal);

    [Fact]
    public async Task A_backup_is_told_from_other_archives()
    {
        (MemoryStream backup, MemoryStream zip, MemoryStream tar) = (new(), new(), new());
        await using (ArchiveWriter writer = new(backup))
        {
            await writer.AddAsync("group", null, 1, static _ => Task.FromResult(ReadOnlyMemory<byte>.Empty), CancellationToken.None);
        }

        await using (ZipArchive archive = new(zip, ZipArchiveMode.Create))
        {
            archive.CreateEntry("all.jsonl");
        }

        await using (TarWriter writer = new(tar))
        {
            await writer.WriteEntryAsync(new UstarTarEntry(TarEntryType.RegularFile, "all.jsonl"));
        }

        Assert.EndsWith("`raft backup restore`", Problem(backup.ToArray()), StringComparison.Ordinal);
        Assert.EndsWith("zip; unpack it first", Problem(zip.ToArray()), StringComparison.Ordinal);
        Assert.EndsWith("a tar archive; unpack it first", Problem(tar.ToArray()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"State":"s","type":"t","key":"k","json":1}""", "field 'State' must be written 'state'")]
    [InlineData("""{"state":"s","type":"t","key":"k","JSON":1}""", "field 'JSON' must be written 'json'")]
    [InlineData("""{"name":"s","id":"k"}""", "the line has name, id")]
    public void A_field_with_a_wrong_name_is_shown(string line, string cause) => Assert.Contains(cause, Problem(Encoding.UTF8.GetBytes(line)), StringComparison.Ordinal);

    [Theory]
    [InlineData("[", "line 1: begins a JSON array", 1)]
    [InlineData("\uFEFF [", "line 1: begins a JSON array", 1)]
    [InlineData(Valid + "INSERT", "line 2: is not a JSON object", 1)]
    [InlineData("{\"all\":[", "line 1: has 25165824 bytes or more, which is too long for the heap", 25)]
    public void A_long_line_is_refused_before_it_is_read_whole(string start, string message, int maxMebibytes)
    {
        byte[] bytes = new byte[30 << 20];
        bytes.AsSpan().Fill((byte)'x');
        Encoding.UTF8.GetBytes(start, bytes);
        using MemoryStream file = new(bytes);

        ImportFormatException problem = Assert.Throws<ImportFormatException>(() => RecordReader.Read(file, new ImportLimits(Heap, []).MaxLineBytes).Count());

        Assert.StartsWith(message, problem.Message, StringComparison.Ordinal);
        Assert.InRange(file.Position, 0, maxMebibytes << 20);
    }

    [Fact]
    public void The_heap_limits_the_number_of_records()
    {
        (ImportLimits limits, TransferRecord record) = (new(Heap, []), Record(1));

        ImportFormatException problem = Assert.Throws<ImportFormatException>(() => Enumerable.Range(0, 5_000_000).ToList().ForEach(_ => limits.Add(record, "g")));

        Assert.Contains("its heap of 192 MiB suffices for 4194304 records", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Groups_that_share_a_limit_fill_it_together_with_each_of_their_nodes()
    {
        ImportLimits limits = new(Heap, [new StateLimit(["a", "b", "b"], 3_500, "the limit")]);
        Array.ForEach(["a", "b", "other"], group => limits.Add(Record(1), group));

        Assert.StartsWith(
            "line 7: does not fit: the states up to here exceed the 3500 bytes of the limit",
            Assert.Throws<ImportFormatException>(() => limits.Add(Record(7), "a")).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_index_finds_every_record_after_it_has_grown()
    {
        LineIndex index = new();
        TransferRecord[] records = [.. Enumerable.Range(1, 20_000).Select(static line => Record(line) with { IsEarlier = line % 3 == 0 })];

        Assert.All(records, record => Assert.True(index.TryAdd(record)));

        Assert.Equal(records.Select(static record => (record.Line, record.IsEarlier)), records.Select(record => index.Find(record.Storage, record.Name)));
        Assert.Equal((false, 0), (index.TryAdd(records[0]), index.Find("other", records[0].Name).Line));
    }

    private static TransferRecord Record(int line) => new("Default", $"s/t/{line}", new byte[1_000]) { Line = line };

    private static string Problem(byte[] file) => Assert.Throws<ImportFormatException>(() => RecordReader.Read(new MemoryStream(file)).Count()).Message;
}
