using System.Runtime.Versioning;
using System.Text.Json;

namespace RaftOrleans.Lab.Tests;

public sealed class PrivateLogFileTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("export-");

    public void Dispose() => _directory.Delete(recursive: true);

    [UnixFact("modes of files")]
    [UnsupportedOSPlatform("windows")]
    public void Other_users_cannot_read_an_exported_log_even_after_a_leftover()
    {
        string leftover = Path.Combine(_directory.FullName, "n1.json.tmp");
        File.WriteAllText(leftover, "");
        File.SetUnixFileMode(leftover, File.GetUnixFileMode(leftover) | UnixFileMode.OtherRead);
        LogFile log = new()
        {
            NodeId = "n1",
            CurrentTerm = 1,
            VotedFor = null,
            CommitIndex = 0,
            Log = [],
            StateMachine = new Dictionary<string, JsonElement>(),
        };

        IReadOnlyList<string> files = log.Write(_directory.FullName);

        Assert.Equal([false, false], files.Select(static file => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead)));
    }
}
