using System.Security.Cryptography;
using RaftOrleans.Consensus;
using RaftOrleans.RocksDb;

namespace RaftOrleans.Storage.Tests;

/// <summary>The verification, repair and compaction of real stores.</summary>
[Tier(Tier.Gate)]
public sealed class StoreMaintenanceTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<string> _repairs = [];
    private readonly List<Exception> _failures = [];
    private readonly Dictionary<string, byte[]> _older = new(StringComparer.Ordinal);
    private WriteAheadLog _log;

    public StoreMaintenanceTests() => _log = WriteAheadLog.Open(_directory.At("data"));

    public static TheoryData<string, string> DamagedLists => Combine("MANIFEST-*", "CURRENT");

    public static TheoryData<string, string> DamagedTables => Combine("*.sst");

    private string Store => Assert.Single(Directory.GetDirectories(_log.StoreDirectory));

    private StoreVerifier Verifier => new(_log.Stores, _repairs.Add);

    public void Dispose()
    {
        _log.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [MemberData(nameof(DamagedLists))]
    public async Task A_start_changes_no_file_of_a_damaged_store_and_accepts_it_once_it_is_put_back(string pattern, string how)
    {
        byte[] state = (await SavedAsync()).Bytes;
        _log.Dispose();
        Action putBack = Damage(pattern, how);
        string[] before = Describe();

        await Assert.ThrowsAsync<StorageDamagedException>(RestartAsync);

        Assert.Equal(before, Describe());
        putBack();
        Assert.Equal(state, (await DocumentNode.OpenAsync(_log)).Bytes);
    }

    [Theory]
    [MemberData(nameof(DamagedLists))]
    public async Task A_running_store_writes_a_damaged_list_of_files_anew(string pattern, string how)
    {
        byte[] state = (await SavedAsync()).Bytes;
        Damage(pattern, how);

        _ = Verifier.ReadAll(StorePlace.Start).Count();

        Assert.Empty(_failures);
        Assert.Single(_repairs);
        Assert.Equal(state, (await RestartAsync()).Bytes);
    }

    [Theory]
    [MemberData(nameof(DamagedTables))]
    public async Task A_damaged_table_stops_its_node_although_it_is_cached_and_only_until_it_is_put_back(string pattern, string how)
    {
        DocumentNode node = await SavedAsync();
        byte[] state = node.Bytes;
        Assert.All(Enumerable.Range(0, (int)node.Index), number => Assert.NotEmpty(node.Ask(DocumentCommand.Read($"state/{number}"))));
        Action putBack = Damage(pattern, how);

        _ = Verifier.ReadAll(StorePlace.Start).Concat(Verifier.Recheck()).Count();

        Assert.IsType<StorageDamagedException>(Assert.Single(_failures));
        await Assert.ThrowsAsync<StorageDamagedException>(() => DocumentNode.OpenAsync(_log));
        putBack();
        _ = Verifier.Recheck().Count();
        Assert.Equal(state, (await DocumentNode.OpenAsync(_log)).Bytes);
    }

    [Fact]
    public async Task Writes_and_compactions_beside_the_verification_are_no_damage()
    {
        DocumentNode node = await SavedAsync();
        Task writing = Task.Run(async () =>
        {
            for (int round = 0; round < 30; round++)
            {
                await node.Fill(3, 100).SaveAsync();
            }
        });
        while (!writing.IsCompleted)
        {
            Verifier.CheckFiles();
            _ = Verifier.ReadAll(StorePlace.Start).Count();
        }

        await writing;
        Assert.Empty(_failures);
        Assert.Empty(_repairs);
    }

    [Fact]
    public async Task The_verification_continues_after_a_restart()
    {
        await (await SavedAsync()).Fill(40, StoreVerifier.PageBytes / 10).SaveAsync();
        StorePlace[] pages = [.. Verifier.ReadAll(StorePlace.Start)];
        new VerificationMark(DateTimeOffset.UnixEpoch, pages[1]).TryWrite(_log.Path);

        await RestartAsync();

        VerificationMark mark = VerificationMark.Read(_log.Path)!;
        Assert.Equal(pages[2].Key, Verifier.ReadAll(mark.Next).First().Key);
        Assert.False(mark.IsDue(DateTimeOffset.UnixEpoch.AddMinutes(59), TimeSpan.FromHours(1)));
        Assert.True(mark.IsDue(DateTimeOffset.UnixEpoch.AddMinutes(60), TimeSpan.FromHours(1)));
    }

    [Theory]
    [InlineData("IO error: While pread offset 8192 len 4101: /000009.sst: Input/output error", true)]
    [InlineData("Corruption: IO error: While pread offset 0 len 53: /000009.sst: I/O error", true)]
    [InlineData("IO error: While fdatasync: /000010.sst: Input/output error", false)]
    [InlineData("Corruption: IO error: While open a file for random read: /000009.sst: Too many open files", false)]
    [InlineData("IO error: While open a file for random read: /000009.sst: Permission denied", false)]
    public void An_unreadable_sector_is_damage_and_other_errors_may_pass(string status, bool isDamage) =>
        Assert.Equal(isDamage, Status.IsDamage(status));

    private static TheoryData<string, string> Combine(params string[] patterns)
    {
        TheoryData<string, string> rows = [];
        foreach (string how in (string[])["flipped", "cut", "deleted", "older"])
        {
            Array.ForEach(patterns, pattern => rows.Add(pattern, how));
        }

        return rows;
    }

    private string Newest(string pattern) => Directory.GetFiles(Store, pattern).Max(StringComparer.Ordinal)!;

    private string[] Describe() =>
        [.. Directory.GetFiles(Store).Order()
            .Select(static file => $"{file} {Convert.ToHexString(SHA256.HashData(OpenFiles.Read(file)))}")];

    /// <returns>What puts the file back.</returns>
    private Action Damage(string pattern, string how)
    {
        string file = Newest(pattern);
        byte[] intact = OpenFiles.Read(file);
        int middle = intact.Length / 2;
        OpenFiles.Write(file, how switch
        {
            "flipped" => [.. intact[..middle], (byte)(intact[middle] ^ 1), .. intact[(middle + 1)..]],
            "cut" => intact[..middle],
            _ => _older[pattern],
        });
        if (how == "deleted")
        {
            File.Delete(file);
        }

        return () => OpenFiles.Write(file, intact);
    }

    private async Task<DocumentNode> SavedAsync()
    {
        DocumentNode node = (await DocumentNode.OpenAsync(_log)).Fill(100, 1_000);
        node.Disk.Home!.Failed = _failures.Add;
        await node.SaveAsync();
        Array.ForEach(["MANIFEST-*", "CURRENT", "*.sst"], pattern => _older[pattern] = OpenFiles.Read(Newest(pattern)));

        // On Windows a flush keeps the manifest, so the older CURRENT would be the present one.
        Assert.Single(_log.Stores.All()).Files.Relist();
        await node.Fill(100, 1_000).SaveAsync();
        return node;
    }

    private Task<DocumentNode> RestartAsync()
    {
        _log.Dispose();
        _log = WriteAheadLog.Open(_log.Path);
        return DocumentNode.OpenAsync(_log);
    }
}
