using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Simulation.Tests;

/// <summary>Whatever happens to an archive, its reader gives the bytes that were written, or a message.</summary>
[Tier(Tier.Gate)]
public sealed class ArchiveTests
{
    private static readonly DateTimeOffset Time = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Fact]
    public async Task Any_groups_come_back_as_they_were_written_also_through_a_stream_that_cannot_seek()
    {
        for (ulong seed = 1; seed <= 30; seed++)
        {
            DeterministicRandom random = new(seed);
            byte[][] images = [.. Enumerable.Range(0, random.NextInt32(4)).Select(_ => Bytes(random, 1 + random.NextInt32(seed % 10 == 0 ? 3 << 20 : 5_000)))];
            using MemoryStream file = new();
            await using (GZipStream oneWay = new(file, CompressionLevel.NoCompression, leaveOpen: true))
            {
                await WriteAsync(oneWay, images);
            }

            using MemoryStream plain = new();
            await new GZipStream(new MemoryStream(file.ToArray()), CompressionMode.Decompress).CopyToAsync(plain);
            Assert.Equal(Describe(images), await ReadAsync(plain.ToArray()));
        }
    }

    [Fact]
    public async Task A_change_of_any_byte_is_refused_or_changes_nothing()
    {
        (byte[] archive, string content) = await SampleAsync();
        int refused = 0;
        for (int place = 0; place < archive.Length; place++)
        {
            foreach (byte flip in (byte[])[1, 0x80, 0xFF])
            {
                archive[place] ^= flip;
                string? read = await TryReadAsync(archive);
                Assert.True(read is null || read == content, $"byte {place}");
                refused += read is null ? 1 : 0;
                archive[place] ^= flip;
            }
        }

        Assert.True(refused > 2 * archive.Length);
    }

    [Fact]
    public async Task An_archive_that_is_cut_anywhere_is_refused()
    {
        (byte[] archive, _) = await SampleAsync();
        for (int length = 0; length < archive.Length; length++)
        {
            Assert.Null(await TryReadAsync(archive[..length]));
        }
    }

    [Theory]
    [InlineData("\"Format\": 1", "\"Format\": 5", "has format 5")]
    [InlineData("\"Name\": \"group-1\"", "\"Name\": \"group-0\"", "names a group twice")]
    [InlineData("\"Name\": \"group-1\"", "\"Name\": \"../x\"", "an invalid one")]
    [InlineData("\"Groups\": [", "\"Groups\": [ null,", "an invalid one")]
    [InlineData("\"Groups\"", "\"Others\"", "not a backup")]
    [InlineData("\"Bytes\": 300", "\"Bytes\": 9000000000000", "cannot be read")]
    public async Task A_manifest_that_was_changed_with_its_checksum_is_refused(string old, string changed, string message)
    {
        using MemoryStream file = new();
        await file.WriteAsync((await SampleAsync()).Archive);
        await using (ZipArchive zip = new(file, ZipArchiveMode.Update, leaveOpen: true))
        {
            string json;
            using (StreamReader reader = new(await zip.GetEntry(BackupManifest.FileName)!.OpenAsync()))
            {
                json = (await reader.ReadToEndAsync()).Replace(old, changed, StringComparison.Ordinal);
            }

            foreach ((string name, string text) in new[] { (BackupManifest.FileName, json),
                (BackupManifest.ChecksumName, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(json)))) })
            {
                zip.GetEntry(name)!.Delete();
                await using StreamWriter writer = new(await zip.CreateEntry(name).OpenAsync());
                await writer.WriteAsync(text);
            }
        }

        Assert.Contains(message, (await Assert.ThrowsAsync<LabException>(() => ReadAsync(file.ToArray()))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_bytes_are_an_image_or_are_rejected()
    {
        LogEntry[] entries =
            [.. Enumerable.Range(6, 3).Select(static index => new LogEntry(index, 1, TimeSpan.FromSeconds(index), EntryKind.Command, new byte[index]))];
        LogPosition last = new(5, 1);
        SnapshotBytes written = GroupImage.Of(new PersistentState(default, new Snapshot(last, Membership.None, 0, new byte[9]), last, entries)).ToBytes();
        byte[] whole = written.Slice(0, (int)written.Length).ToArray();
        (DeterministicRandom random, int read) = (new(1), 0);
        for (int run = 0; run < 5_000; run++)
        {
            byte[] bytes = whole[..(random.Chance(0.3) ? 1 + random.NextInt32(whole.Length) : whole.Length)];
            bytes[random.NextInt32(bytes.Length)] = (byte)random.NextInt32(256);
            try
            {
                SnapshotBytes again = GroupImage.Read(new SnapshotBytes(bytes)).ToBytes();
                Assert.Equal(bytes, again.Slice(0, (int)again.Length).ToArray());
                read++;
            }
            catch (InvalidDataException)
            {
                // The only other outcome.
            }
        }

        Assert.InRange(read, 1_000, 4_000);
    }

    private static byte[] Bytes(DeterministicRandom random, int length) => [.. Enumerable.Range(0, length).Select(_ => (byte)random.NextInt32(16))];

    private static string Describe(IEnumerable<byte[]> images) =>
        string.Join(';', images.Select(static (image, place) => $"group-{place} {Convert.ToHexString(SHA256.HashData(image))}"));

    private static async Task<(byte[] Archive, string Content)> SampleAsync()
    {
        byte[][] images = [Bytes(new(1), 300), Bytes(new(2), 20)];
        using MemoryStream file = new();
        await WriteAsync(file, images);
        return (file.ToArray(), Describe(images));
    }

    private static async Task WriteAsync(Stream output, byte[][] images)
    {
        await using ArchiveWriter writer = new(output);
        foreach ((int place, byte[] image) in images.Index())
        {
            await writer.AddAsync($"group-{place}", null, 1, offset => Task.FromResult<ReadOnlyMemory<byte>>(image.AsMemory((int)offset)), CancellationToken.None);
        }

        await writer.FinishAsync(Guid.Empty, Guid.Empty, Time, TimeSpan.Zero, CancellationToken.None);
    }

    private static async Task<string> ReadAsync(byte[] archive)
    {
        using ArchiveReader reader = await ArchiveReader.OpenAsync(new MemoryStream(archive), CancellationToken.None);
        Assert.Equal(Time, reader.Manifest.Time);
        List<byte[]> images = [];
        for (int place = 0; place < reader.Manifest.Groups.Count; place++)
        {
            using MemoryStream image = new();
            await reader.ReadAsync(place, piece => image.WriteAsync(piece).AsTask(), CancellationToken.None);
            images.Add(image.ToArray());
        }

        return Describe(images);
    }

    private static async Task<string?> TryReadAsync(byte[] archive)
    {
        try
        {
            return await ReadAsync(archive);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Invalid)
        {
            return null;
        }
    }
}
