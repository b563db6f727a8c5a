using System.Runtime.Versioning;

namespace RaftOrleans.Storage.Tests;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [UnixFact("modes of files")]
    public async Task New_directories_belong_to_their_owner_alone()
    {
        DirectoryFiles.Take(_directory.At("parent/data/")).Dispose();
        await new SharedDocuments(_directory.At("shared")).WriteAsync("name", 0, new byte[1]);

        Assert.All(["parent", "parent/data", "shared"], name => Assert.Equal("700", ModeOf(name)));
    }

    [UnixFact("modes of files")]
    public async Task Other_users_get_no_file_of_a_directory_that_is_open_to_them()
    {
        string open = Directory.CreateDirectory(_directory.At("open")).FullName;
        File.SetUnixFileMode(open, (UnixFileMode)Convert.ToInt32("777", 8));

        WriteAheadLog.Open(open).Dispose();
        await new SharedDocuments(open).WriteAsync("name", 0, new byte[1]);
        DamagedLog.Keep(open, "a reason");

        Assert.Contains(Directory.GetFiles(open), static file => file.EndsWith(".log", StringComparison.Ordinal));
        Assert.All(Directory.GetFiles(open), file => Assert.EndsWith("0", ModeOf(file), StringComparison.Ordinal));
    }

    private string ModeOf(string name) => Convert.ToString((int)File.GetUnixFileMode(_directory.At(name)), 8);
}
