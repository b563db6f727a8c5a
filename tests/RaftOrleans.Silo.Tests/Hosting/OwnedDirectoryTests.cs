using RaftOrleans.Storage;

namespace RaftOrleans.Silo.Tests;

[Tier(Tier.Gate)]
public sealed class OwnedDirectoryTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-owned-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task A_directory_of_the_first_release_opens_under_the_owner_that_it_has_stored()
    {
        using (WriteAheadLog released = WriteAheadLog.Open(_directory))
        {
            await new LogDocuments(released).WriteAsync("silo", 0, "a silo that is alone"u8.ToArray());
        }

        using WriteAheadLog log = OwnedDirectory.Open(
            () => WriteAheadLog.Open(_directory), new StorageSettings(), new OrleansSettings(), TextWriter.Null);
        Assert.Equal(_directory, log.Path);
    }

    [Fact]
    public async Task Only_a_directory_without_a_record_of_its_identity_must_keep_its_name()
    {
        Open("one").Dispose();
        Assert.Contains("holds the disks of silo 'one' of cluster 'raft'; this is silo 'two'", Assert.Throws<SettingsException>(() => Open("two")).Message, StringComparison.Ordinal);

        using (WriteAheadLog log = Open("one"))
        {
            await new LogDocuments(log).WriteAsync("identity", 0, "{}"u8.ToArray());
        }

        using WriteAheadLog renamed = Open("two");
        Assert.Equal(_directory, renamed.Path);
    }

    private WriteAheadLog Open(string name)
    {
        SiloSettings settings = SiloProgram.Load(new SiloCommandLine().Read(
            ["--data", _directory, $"--Orleans:Name={name}", $"--Raft:Cluster={Path.Combine(_directory, "shared")}"], TextWriter.Null)!);
        return OwnedDirectory.Open(() => WriteAheadLog.Open(_directory), settings.Storage, OrleansSettings.Read(settings), TextWriter.Null);
    }
}
