using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

public class FileRemoverTests
{
    [Fact]
    public async Task Writes_go_on_while_a_large_snapshot_is_deleted_and_closing_waits_for_that()
    {
        using TemporaryDirectory directory = new();
        using SlowDeleting files = new(DirectoryFiles.Take(directory.Path));
        using (WriteAheadLog log = WriteAheadLog.Open(files))
        {
            FileNodeStorage disk = new(log, "default/n1");
            await disk.OpenAsync();
            try
            {
                for (long index = 1; index <= 3; index++)
                {
                    LogPosition last = new(index, 1);
                    StorageBatch batch = new();
                    batch.Add(new StorageWrite(
                        index, null, new Snapshot(last, Membership.Of(NodeId.Of(1)), 0, new byte[FileRemover.LargeBytes]), new LogStart(last, IsReset: true), 0, []));
                    await disk.WriteAsync(batch).WaitAsync(TimeSpan.FromSeconds(30));
                }

                Assert.Equal(3, Directory.GetFiles(directory.Path, "*.snapshot").Length);
            }
            finally
            {
                files.MayDelete.SetResult();
            }
        }

        Assert.Single(Directory.GetFiles(directory.Path, "*.snapshot"));
    }

    private sealed class SlowDeleting(IStorageFiles files) : IStorageFiles
    {
        public TaskCompletionSource MayDelete { get; } = new();

        public string Path => files.Path;

        public void Delete(string name)
        {
            if (SnapshotFile.NumberOf(name) is not null)
            {
                MayDelete.Task.Wait();
            }

            files.Delete(name);
        }

        public IReadOnlyList<string> List() => files.List();

        public byte[] Read(string name) => files.Read(name);

        public IStorageFile Open(string name) => files.Open(name);

        public void Truncate(string name, long length) => files.Truncate(name, length);

        public void Rename(string name, string newName) => files.Rename(name, newName);

        public void SyncNames() => files.SyncNames();

        public void Dispose() => files.Dispose();
    }
}
