using System.Text;

namespace RaftOrleans.Storage.Tests;

/// <summary>Each object stands for a process: they share only the directory.</summary>
public sealed class SharedDocumentsTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task One_process_reads_what_another_has_written()
    {
        Assert.Equal(default, await Open().ReadAsync("a"));
        long? version = await Open().WriteAsync("a", 0, Bytes("first"));

        DocumentVersion found = await Open().ReadAsync("a");
        Assert.Equal((version, "first"), (found.Version, Text(found)));
    }

    [Fact]
    public async Task A_writer_with_an_outdated_version_changes_nothing_even_after_a_removal()
    {
        SharedDocuments documents = Open();
        long first = (await documents.WriteAsync("a", 0, Bytes("first")))!.Value;
        long second = (await documents.WriteAsync("a", first, Bytes("second")))!.Value;

        Assert.Null(await documents.WriteAsync("a", 0, Bytes("new")));
        Assert.Null(await documents.WriteAsync("a", first, Bytes("late")));
        Assert.False(await documents.RemoveAsync("a", first));
        Assert.Equal("second", Text(await documents.ReadAsync("a")));

        Assert.True(await documents.RemoveAsync("a", second));
        Assert.NotNull(await documents.WriteAsync("a", 0, Bytes("third")));
        Assert.Null(await documents.WriteAsync("a", first, Bytes("late")));
        Assert.Null(await documents.WriteAsync("a", second, Bytes("late")));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Concurrent_increments_are_never_lost()
    {
        const int processes = 4;
        const int steps = 25;
        await Task.WhenAll(Enumerable.Range(0, processes).Select(_ => Task.Run(async () =>
        {
            SharedDocuments documents = Open();
            for (int step = 0; step < steps; step++)
            {
                DocumentVersion seen;
                do
                {
                    seen = await documents.ReadAsync("count");
                }
                while (await documents.WriteAsync("count", seen.Version, Bytes($"{Number(seen) + 1}")) is null);
            }
        })));

        Assert.Equal(processes * steps, Number(await Open().ReadAsync("count")));
        Assert.Equal(2, Directory.GetFiles(_directory.Path).Length);

        static int Number(DocumentVersion seen) => seen.Version == 0 ? 0 : int.Parse(Text(seen), System.Globalization.CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Names_that_differ_only_in_case_or_special_characters_are_different_documents()
    {
        string[] names = ["ab", "AB", "a/b", "a%2fb", "a.b", "..", "ü", "/"];
        foreach (string name in names)
        {
            await Open().WriteAsync(name, 0, Bytes(name));
        }

        foreach (string name in names)
        {
            Assert.Equal(name, Text(await Open().ReadAsync(name)));
        }

        Assert.Equal(names.Length, Directory.GetFiles(_directory.Path, "*.doc").Select(file => file.ToUpperInvariant()).Distinct().Count());
        await Assert.ThrowsAsync<ArgumentException>(() => Open().ReadAsync(new string('A', 100)));
    }

    [Fact]
    public async Task A_change_of_any_byte_is_detected()
    {
        await Open().WriteAsync("a", 0, Bytes("text"));
        string file = Assert.Single(Directory.GetFiles(_directory.Path, "*.doc"));
        byte[] content = File.ReadAllBytes(file);
        for (int i = 0; i < content.Length; i++)
        {
            byte[] damaged = [.. content];
            damaged[i] ^= 1;
            File.WriteAllBytes(file, damaged);
            StorageDamagedException error = await Assert.ThrowsAsync<StorageDamagedException>(() => Open().ReadAsync("a"));
            Assert.Contains(file, error.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Writers_wait_for_the_lock_of_another_process_and_readers_do_not()
    {
        await Open().WriteAsync("a", 0, Bytes("text"));
        using (FileStream held = new(_directory.At(SharedDocuments.LockName), FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            SharedDocuments impatient = new(_directory.Path) { Patience = TimeSpan.FromMilliseconds(50) };
            StorageInUseException error = await Assert.ThrowsAsync<StorageInUseException>(() => impatient.WriteAsync("b", 0, Bytes("text")));
            Assert.Contains(held.Name, error.Message, StringComparison.Ordinal);
            Assert.Equal("text", Text(await impatient.ReadAsync("a")));
        }

        Assert.NotNull(await Open().WriteAsync("b", 0, Bytes("text")));
    }

    private SharedDocuments Open() => new(_directory.Path);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(DocumentVersion document) => Encoding.UTF8.GetString(document.Bytes.Span);
}
