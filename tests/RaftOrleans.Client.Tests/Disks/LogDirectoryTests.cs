using System.Text;
using System.Text.Json;

using RaftOrleans.Consensus;
using RaftOrleans.Storage;

namespace RaftOrleans.Client.Tests;

/// <summary><c>raft log --dir</c>: the logs of a data directory without a host.</summary>
[Tier(Tier.Gate)]
public sealed class LogDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    private string Data => Path.Combine(_directory.Path, "data");

    private string Target => Path.Combine(_directory.Path, "out");

    [Fact]
    public async Task It_is_verified_shown_and_written_while_a_host_has_it()
    {
        using WriteAheadLog log = await WriteAsync("11112 1111 111");

        Raft all = (await RaftAsync("log", "--dir", Data)).Succeeds();
        Raft one = (await RaftAsync("log", "n1", "--dir", Data, "--from", "4")).Succeeds();
        Raft written = (await RaftAsync("log", "--dir", Data, "--export", Target)).Succeeds();

        Assert.Contains(": intact, 1 file, ", all.Lines[0], StringComparison.Ordinal);
        Assert.Equal(["default/n1 2 n1 1-5 4 -", "default/n2 2 n1 1-4 4 -", "default/n3 2 n1 1-3 3 -"], all.Lines.Skip(2).Select(Cells));
        Assert.Equal(["4 1 yes SET k4 4", "5 2 no SET k5 5"], one.Lines.Skip(1).Select(Cells));
        Assert.Contains("n3.json", written.Out, StringComparison.Ordinal);
        Assert.Equal("1, 1, SET k1 1\n2, 1, SET k2 2\n3, 1, SET k3 3\n4, 1, SET k4 4\n", await File.ReadAllTextAsync(Path.Combine(Target, "n1.txt")));
        JsonElement json = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(Target, "n1.json")));
        Assert.Equal((2, "n1", 4, 5), (json.GetProperty("current_term").GetInt64(), json.GetProperty("voted_for").GetString(),
            json.GetProperty("commit_index").GetInt64(), json.GetProperty("log").GetArrayLength()));
        Assert.Equal("""{"k1":1,"k2":2,"k3":3,"k4":4}""", JsonSerializer.Serialize(json.GetProperty("state_machine")));
    }

    [UnixFact("links that everyone may create")]
    public async Task A_link_with_the_temporary_name_of_a_file_is_not_followed()
    {
        (await WriteAsync("1 1 1")).Dispose();
        string other = Path.Combine(Directory.CreateDirectory(Target).FullName, "other");
        await File.WriteAllTextAsync(other, "kept");
        File.CreateSymbolicLink(Path.Combine(Target, "n1.txt.tmp"), other);

        (await RaftAsync("log", "--dir", Data, "--export", Target)).Succeeds();

        Assert.Equal(("kept", "1, 1, SET k1 1\n"), (await File.ReadAllTextAsync(other), await File.ReadAllTextAsync(Path.Combine(Target, "n1.txt"))));
    }

    [Fact]
    public async Task A_damage_is_reported_with_file_and_byte_and_the_log_before_it_is_written()
    {
        (await WriteAsync("1 1 1")).Dispose();
        (await WriteAsync("11 11 11")).Dispose();
        string file = Path.Combine(Data, "00000002.log");
        byte[] bytes = await File.ReadAllBytesAsync(file);
        bytes[50] ^= 1;
        await File.WriteAllBytesAsync(file, bytes);

        Raft all = (await RaftAsync("log", "--dir", Data)).EndsWith(1).Says($"{file} is damaged at byte 0: ");
        Raft written = (await RaftAsync("log", "--dir", Data, "--export", Target)).EndsWith(1).Says(file);
        Raft json = (await RaftAsync("log", "--dir", Data, "--json")).EndsWith(1);

        Assert.Contains(": DAMAGED, 1 file, ", all.Lines[0], StringComparison.Ordinal);
        Assert.False(json.Json.GetProperty("is_whole").GetBoolean());
        Assert.Contains("n1.txt", written.Out, StringComparison.Ordinal);
        Assert.Equal("1, 1, SET k1 1\n", await File.ReadAllTextAsync(Path.Combine(Target, "n1.txt")));
        Assert.Equal(bytes, await File.ReadAllBytesAsync(file));
    }

    [Fact]
    public async Task The_directory_of_one_of_several_silos_does_not_show_the_commit_index()
    {
        (await WriteAsync("11", isAlone: false)).Dispose();

        Assert.Contains(
            "only the disks of all voters together show", (await RaftAsync("log", "--dir", Data)).Succeeds().Out, StringComparison.Ordinal);
        (await RaftAsync("log", "--dir", Data, "--export", Target)).EndsWith(0).Says("the files hold all entries");

        Assert.Equal(2, (await File.ReadAllLinesAsync(Path.Combine(Target, "n1.txt"))).Length);
        Assert.Equal(JsonValueKind.Null, JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(Target, "n1.json"))).GetProperty("commit_index").ValueKind);
    }

    [Fact]
    public async Task What_is_not_there_is_said()
    {
        (await RaftAsync("log", "--dir", Data)).EndsWith(2).Says("there is no directory");
        (await WriteAsync("1 1 1")).Dispose();

        (await RaftAsync("log", "--dir", _directory.Path)).EndsWith(2).Says("holds no write-ahead log", $"there is one in {Data}");
        (await RaftAsync("log", "n9", "--dir", Data)).EndsWith(2).Says("no disk of n9", "n1, n2, n3");
        (await RaftAsync("log", "leader", "--dir", Data)).EndsWith(2).Says("without a host there is no leader");
        (await RaftAsync("log", "n1", "--dir", Data, "--group", "other")).EndsWith(2).Says("no disk of group 'other'", "default");
        (await RaftAsync("log", "--dir", Data, "--machine", "clock")).EndsWith(2)
            .Says("it must be one of counter, key-value, locks, raft-documents");
        (await RaftAsync("log", "--machine", "counter")).EndsWith(2).Says("--machine requires --dir");
    }

    private static Task<Raft> RaftAsync(params string[] arguments) => Raft.RunAsync(new RunOptions(null), arguments);

    private static string Cells(string line) => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Writes the disks of a group as a host does. A log is written as the terms of its entries, each of which sets a key.</summary>
    private async Task<WriteAheadLog> WriteAsync(string logs, bool isAlone = true)
    {
        WriteAheadLog log = WriteAheadLog.Open(Data);
        string[] terms = logs.Split(' ');
        if (isAlone)
        {
            LogDocuments documents = new(log);
            string control = $$"""{"Group":{"Name":"default","Nodes":{{terms.Length}},"StateMachine":"key-value"},"AddedNodes":0}""";
            await documents.WriteAsync("control", (await documents.ReadAsync("control")).Version, Encoding.UTF8.GetBytes(control));
        }

        for (int node = 0; node < terms.Length; node++)
        {
            FileNodeStorage disk = new(log, $"default/n{node + 1}");
            int known = (await disk.OpenAsync()).Entries.Count;
            LogEntry[] entries =
            [
                .. terms[node].Select((term, place) => new LogEntry(
                    place + 1, term - '0', default, EntryKind.Command, KeyValueCommand.Set($"k{place + 1}", $"{place + 1}"))).Skip(known),
            ];
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, new HardState(2, NodeId.Of(1)), 0, [entries]));
            await disk.WriteAsync(batch);
        }

        return log;
    }
}
