using RaftOrleans.Consensus;
using RaftOrleans.Lab;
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
        await using StubServer earlier = (await StubServer.StartAsync()).On("GET /api/gateway", StubAnswer.Problem(404, "there is no such route"));

        (await Raft.RunAsync(simulated.Options, command, verb, PathOf("a"))).EndsWith(1).Says("--world orleans");
        (await Raft.RunAsync(earlier, command, verb, PathOf("a"))).EndsWith(1).Says("earlier release", "--gateway");
    }

    [GatewayFact]
    public async Task A_group_of_the_laboratory_is_saved_inspected_and_restored_through_a_gateway()
    {
        SiloFixture silo = new();
        await silo.InitializeAsync();
        try
        {
            string file = PathOf("a.backup");
            await silo.Lab.CreateGroupAsync(new GroupSpecification { Name = "a" });
            (await silo.RaftAsync("a", "set", "k", "1")).Succeeds();
            string[] gateway = ["--gateway", silo.Gateway, "--cluster-id", SiloFixture.ClusterId, "--service-id", SiloFixture.ServiceId];
            Assert.StartsWith("saved 1 group with ", (await RaftAsync(["backup", "save", file, .. gateway])).Succeeds().Out, StringComparison.Ordinal);
            (await RaftAsync(["backup", "save", file, .. gateway])).EndsWith(2).Says("exists", "--overwrite");
            Assert.Equal("key-value", (await RaftAsync("backup", "inspect", file, "--json")).Json.GetProperty("groups")[0].GetProperty("state_machine").GetString());

            // Without --gateway the host names it. Its silo must be in the cluster that answers there.
            await using StubServer host = await StubServer.StartAsync();
            string named = "127.0.0.1:11111@1";
            host.On("GET /api/gateway", _ => StubAnswer.Of(
                new { gateway = silo.Gateway, cluster_id = SiloFixture.ClusterId, service_id = SiloFixture.ServiceId, silo = named }));
            (await Raft.RunAsync(host, "backup", "restore", file, "--replace")).EndsWith(1).Says("another cluster");
            named = silo.Address;
            (await RaftAsync("backup", "save", PathOf("found.backup"), "--server", host.Url, "--overwrite")).Succeeds();
            Assert.True(File.Exists(PathOf("found.backup")));

            (await silo.RaftAsync("a", "set", "k", "2")).Succeeds();
            (await silo.RaftAsync("a", "backup", "restore", file)).EndsWith(1).Says("has data in group 'a'", "--replace");
            Assert.StartsWith(
                "restored 1 group to the state of ", (await silo.RaftAsync("a", "backup", "restore", file, "--replace")).Succeeds().Out, StringComparison.Ordinal);
            Assert.Equal(["1"], (await silo.RaftAsync("a", "get", "k")).Succeeds().Lines);

            (await silo.RaftAsync("a", "set", "k", "3")).Succeeds();
            (await silo.RaftAsync("a", "backup", "restore", file)).EndsWith(1).Says("nothing was restored", "--replace");
            Assert.Contains("\"unchanged\"", (await silo.RaftAsync("a", "backup", "restore", file, "--json")).EndsWith(1).Out, StringComparison.Ordinal);
            Assert.Equal(["3"], (await silo.RaftAsync("a", "get", "k")).Succeeds().Lines);

            await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..^1]);
            (await RaftAsync("backup", "inspect", file)).EndsWith(1).Says("cut off");
        }
        finally
        {
            await silo.DisposeAsync();
        }
    }

    [Fact]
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

        string aside = (await RaftAsync("recover", data, "--yes", "--json")).Json.GetProperty("old_files").GetString()!;
        Assert.Equal(files, Directory.GetFiles(aside, "*.log").Select(Path.GetFileName));
    }

    private static Task<Raft> RaftAsync(params string[] arguments) => Raft.RunAsync(new RunOptions(null), arguments);

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
