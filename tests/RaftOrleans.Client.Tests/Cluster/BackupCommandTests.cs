using RaftOrleans.Consensus;
using RaftOrleans.Storage;

namespace RaftOrleans.Client.Tests;

public sealed class BackupCommandTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("does not use standard input or output", "backup", "save", "-")]
    [InlineData("takes no --group", "backup", "save", "a.backup", "--group", "a")]
    [InlineData("there is no file 'none.backup'", "backup", "restore", "none.backup")]
    [InlineData("there is no directory 'none'", "recover", "none")]
    public async Task Wrong_usage_is_found_before_a_connection_is_opened(string message, params string[] arguments) =>
        (await RaftAsync(arguments)).EndsWith(2).Says(message);

    [Theory]
    [InlineData("backup", "save")]
    [InlineData("states", "export")]
    public async Task A_host_without_a_gateway_gets_a_message_with_the_remedy(string command, string verb)
    {
        await using SimulatedHost simulated = await SimulatedHost.StartAsync();

        (await Raft.RunAsync(simulated.Options, command, verb, PathOf("a"))).EndsWith(1).Says("--world orleans");
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Recover_says_what_may_be_lost_and_changes_nothing_without_a_confirmation_or_while_the_silo_runs()
    {
        string data = PathOf("data");
        using (WriteAheadLog log = WriteAheadLog.Open(data))
        {
            FileNodeStorage disk = new(log, "a/n2");
            await disk.OpenAsync();
            StorageBatch batch = new();
            batch.Add(new StorageWrite(1, new HardState(1, NodeId.None), 0, [new[] { new LogEntry(1, 1, default, EntryKind.NoOp, default) }]));
            await disk.WriteAsync(batch);
            (await RaftAsync("recover", data, "--yes")).EndsWith(1).Says("in use by another process");
            (await RaftAsync("recover", data, "--to", PathOf("a.backup"))).Succeeds();
        }

        Raft asked = (await RaftAsync("recover", data)).EndsWith(1).Says("nothing was changed");
        Assert.Contains("a: up to entry 1", asked.Out, StringComparison.Ordinal);
        Assert.Contains("What may be lost", asked.Out, StringComparison.Ordinal);
        Assert.Contains("different moments", (await RaftAsync("backup", "inspect", PathOf("a.backup"))).Succeeds().Out, StringComparison.Ordinal);
        string[] files = [.. Directory.GetFiles(data, "*.log").Select(Path.GetFileName)!];

        (await RaftAsync("recover", data, "--to", Path.Combine(data, "recovery.backup"))).EndsWith(2).Says("its own file");
        (await RaftAsync("recover", data, "--to", PathOf("recovery.backup"))).Succeeds();
        (await RaftAsync("recover", data, "--to", Path.Combine(data, "mine.backup"))).Succeeds();

        string aside = (await RaftAsync("recover", data, "--yes", "--json")).Json.GetProperty("old_files").GetString()!;
        Assert.Equal(files, Directory.GetFiles(aside, "*.log").Select(Path.GetFileName));

        byte[] first = await File.ReadAllBytesAsync(Path.Combine(data, "recovery.backup"));
        (await RaftAsync("recover", data, "--yes")).Succeeds();
        string kept = Assert.Single(Directory.GetDirectories(data, "failed-start-*"));
        Assert.Equal(first, await File.ReadAllBytesAsync(Path.Combine(kept, "recovery.backup")));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Kept_lists_what_is_set_aside_and_deletes_only_what_it_is_named()
    {
        string data = PathOf("data");
        WriteAheadLog.Open(Path.Combine(data, "damaged")).Dispose();
        WriteAheadLog.Open(Path.Combine(data, "damaged-1")).Dispose();
        using (WriteAheadLog log = WriteAheadLog.Open(data))
        {
            await new FileNodeStorage(log, "a/n1").OpenAsync();
            await new FileNodeStorage(log, "kept@1@a/n1").OpenAsync();

            Assert.Matches(@"damaged-1 +16,777,\d+ +a damaged log", (await RaftAsync("kept", data)).Succeeds().Out);
            (await RaftAsync("kept", data, "--delete", "a/n1")).EndsWith(2).Says("keeps no item");
            (await RaftAsync("kept", data, "--delete", "kept@1@a/n1")).EndsWith(1).Says("stop the silo");
            (await RaftAsync("kept", data, "--delete", "damaged-1")).Succeeds();
        }

        if (!OperatingSystem.IsWindows())
        {
            // Only the link goes, so the log of its target is still there below.
            Directory.CreateSymbolicLink(Path.Combine(data, "damaged-1"), data);
            (await RaftAsync("kept", data, "--delete", "damaged-1")).Succeeds();
        }

        (await RaftAsync("kept", data, "--delete", "kept@1@a/n1")).Succeeds();
        await File.WriteAllTextAsync(Path.Combine(data, "recovery.backup"), "");
        (await RaftAsync("kept", data, "--delete", "damaged")).EndsWith(1).Says("may still be needed");

        var left = (await RaftAsync("kept", data, "--json")).Json.GetProperty("kept").EnumerateArray();
        Assert.Equal("damaged", Assert.Single(left).GetProperty("name").GetString());
        Assert.Equal("a/n1", Assert.Single(LogInspection.Of(data).Nodes).Name);
    }

    private static Task<Raft> RaftAsync(params string[] arguments) => Raft.RunAsync(new RunOptions(null), arguments);

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
