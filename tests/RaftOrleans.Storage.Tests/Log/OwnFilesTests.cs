using System.Security.Cryptography;
using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

/// <summary>Other files appear at the path of an open log, as when a volume is mounted late.</summary>
public sealed class OwnFilesTests : IDisposable
{
    private static readonly WriteAheadLogOptions Small = new() { SegmentBytes = WriteAheadLogOptions.MinSegmentBytes, Fsync = FsyncPolicy.Never };

    private readonly TemporaryDirectory _path = new();
    private readonly TemporaryDirectory _volume = new();

    public void Dispose()
    {
        _path.Dispose();
        _volume.Dispose();
    }

    [OpenDeletionTheory]
    [InlineData("another log")]
    [InlineData("another log without its end")]
    [InlineData("an older copy")]
    [InlineData("a copy that has run since")]
    public async Task No_work_of_a_log_changes_other_files(string kind)
    {
        Func<WriteAheadLog, Task>[] works =
        [
            VerifyAsync,
            static log => new LogDocuments(log).WriteAsync("needs a new segment", 0, new byte[Small.SegmentBytes]),
            static log => log.WriteSnapshotAsync(new CopyLabel("g/n1"), 1, new Snapshot(new LogPosition(1, 1), Membership.Of(NodeId.Of(1)), 0, default)),
        ];
        foreach (Func<WriteAheadLog, Task>? work in works.Append(null))
        {
            await FillVolumeAsync(kind);
            using (WriteAheadLog log = WriteAheadLog.Open(_path.Path, Small))
            {
                Mount();
                if (work is not null)
                {
                    Assert.Contains("mounted late", (await Assert.ThrowsAnyAsync<IOException>(() => work(log))).Message, StringComparison.Ordinal);

                    // The first write meets the open segment, and the second would read the directory again.
                    await Assert.ThrowsAsync<StorageFailedException>(() => new LogDocuments(log).WriteAsync("first", 0, default));
                    await Assert.ThrowsAsync<StorageFailedException>(() => new LogDocuments(log).WriteAsync("second", 0, default));
                }
            }

            Assert.Equal(ContentOf(_volume), ContentOf(_path));
            Assert.Equal(["order"], LogInspection.Of(_path.Path).Documents.Keys);
        }
    }

    [OpenDeletionFact]
    public async Task A_single_segment_of_another_log_is_not_taken_for_damage()
    {
        await FillVolumeAsync("another log");
        using WriteAheadLog log = WriteAheadLog.Open(_path.Path, Small);
        string name = SegmentStart.NameOf(1);
        File.Delete(_path.At(name));
        File.Copy(_volume.At(name), _path.At(name));

        await Assert.ThrowsAsync<IOException>(() => VerifyAsync(log));

        Assert.Equal(await File.ReadAllBytesAsync(_volume.At(name)), await File.ReadAllBytesAsync(_path.At(name)));
    }

    [OpenDeletionFact]
    public async Task An_emptied_directory_is_still_written_again()
    {
        using (WriteAheadLog log = WriteAheadLog.Open(_path.Path, Small))
        {
            await new LogDocuments(log).WriteAsync("order", 0, default);
            Mount();
            await VerifyAsync(log);
        }

        Assert.Equal(["order"], LogInspection.Of(_path.Path).Documents.Keys);
    }

    [Theory]
    [InlineData("emptied")]
    [InlineData("emptied before the log begins a file")]
    public Task A_quick_look_finds_lost_files_and_no_write_is_lost(string kind) => LoseAndRepairAsync(kind);

    [OpenDeletionFact]
    public Task A_quick_look_finds_replaced_files_and_no_write_is_lost() => LoseAndRepairAsync("replaced by a copy of this run");

    /// <summary>The log then prepares its next file again.</summary>
    [Fact]
    public void The_rename_of_a_deleted_file_fails_in_the_same_way_on_each_system() =>
        Assert.Throws<FileNotFoundException>(() => DiskSync.Rename(_path.At("next.tmp"), _path.At("1.log"), TimeSpan.Zero));

    [UnixFact("the deletion of a held lock")]
    public Task A_deleted_directory_is_created_and_locked_again_at_the_second_look() => LoseAndRepairAsync("deleted");

    [Fact]
    public async Task A_closed_log_does_not_lock_its_directory_again()
    {
        WriteAheadLog log = WriteAheadLog.Open(_path.Path, Small);
        LogVerifier verifier = new(log, log.Files, static _ => ValueTask.CompletedTask);
        log.Dispose();
        File.Delete(_path.At(DirectoryFiles.LockName));

        await Assert.ThrowsAsync<ObjectDisposedException>(verifier.FindSuspectsAsync);

        Assert.False(File.Exists(_path.At(DirectoryFiles.LockName)));
    }

    private async Task LoseAndRepairAsync(string kind)
    {
        using WriteAheadLog log = WriteAheadLog.Open(_path.Path, Small);
        LogVerifier verifier = new(log, log.Files, static _ => ValueTask.CompletedTask);
        LogDocuments documents = new(log);
        await documents.WriteAsync("first", 0, new byte[Small.SegmentBytes / 2]);
        Assert.Empty(await verifier.FindSuspectsAsync());
        Assert.Contains("next.tmp", NamesIn(_path));

        if (kind == "replaced by a copy of this run")
        {
            NamesIn(_path).ForEach(name => File.Copy(_path.At(name), _volume.At(name)));
        }

        Mount();
        if (kind == "deleted")
        {
            Directory.Delete(_path.Path, recursive: true);
            await Assert.ThrowsAsync<DirectoryNotFoundException>(verifier.FindSuspectsAsync);
        }

        await documents.WriteAsync("second", 0, new byte[kind == "emptied before the log begins a file" ? Small.SegmentBytes : 1]);
        HashSet<string> suspects = await verifier.FindSuspectsAsync();
        await verifier.VerifyAsync(suspects.Contains).ToListAsync();

        Assert.Equal(["first", "second"], LogInspection.Of(_path.Path).Documents.Keys.Order());
        Assert.Throws<StorageInUseException>(() => DirectoryFiles.Take(_path.Path));
    }

    private static async Task VerifyAsync(WriteAheadLog log) =>
        await new LogVerifier(log, log.Files, static _ => ValueTask.CompletedTask).VerifyAsync(static _ => true).ToListAsync();

    private static List<string> NamesIn(TemporaryDirectory directory)
    {
        using DirectoryFiles files = DirectoryFiles.LookAt(directory.Path);
        return [.. files.List()];
    }

    private static List<string> ContentOf(TemporaryDirectory directory) =>
        NamesIn(directory).ConvertAll(name => $"{name} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(directory.At(name))))}");

    private static void Empty(TemporaryDirectory directory) => NamesIn(directory).ForEach(name => File.Delete(directory.At(name)));

    /// <summary>Open files stay the old ones, and the names lead to those of the volume.</summary>
    private void Mount()
    {
        Empty(_path);
        NamesIn(_volume).ForEach(name => File.Copy(_volume.At(name), _path.At(name)));
    }

    private async Task FillVolumeAsync(string kind)
    {
        Empty(_path);
        Empty(_volume);
        using (WriteAheadLog log = WriteAheadLog.Open(_volume.Path, Small))
        {
            await new LogDocuments(log).WriteAsync("order", 0, default);
        }

        switch (kind)
        {
            case "another log without its end":
                File.Delete(_volume.At(LogEnd.Name));
                break;
            case "an older copy":
                Mount();
                break;
            case "a copy that has run since":
                Mount();
                WriteAheadLog.Open(_volume.Path, Small).Dispose();
                break;
        }
    }
}
