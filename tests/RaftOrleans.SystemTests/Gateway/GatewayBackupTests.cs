using RaftOrleans.Lab;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Gate)]
public sealed class GatewayBackupTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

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
            (await Raft.RunAsync(host, "backup", "restore", file, "--replace")).EndsWith(1).Says("a different cluster");
            named = silo.Address;
            (await RaftAsync("backup", "save", PathOf("found.backup"), "--server", host.Url, "--overwrite")).Succeeds();
            Assert.True(File.Exists(PathOf("found.backup")));

            (await silo.RaftAsync("a", "set", "k", "2")).Succeeds();
            (await silo.RaftAsync("a", "backup", "restore", file)).EndsWith(1).Says("has data in group 'a'", "--replace");
            Assert.StartsWith(
                "restored 1 group to the state of ", (await silo.RaftAsync("a", "backup", "restore", file, "--replace")).Succeeds().Out, StringComparison.Ordinal);
            (await RaftAsync(["backup", "undo", .. gateway])).EndsWith(1).Says("nothing to undo");
            Assert.Equal(["1"], (await silo.RaftAsync("a", "get", "k")).Succeeds().Lines);

            (await silo.RaftAsync("a", "set", "k", "3")).Succeeds();
            (await silo.RaftAsync("a", "backup", "restore", file)).EndsWith(1).Says("nothing was restored", "--replace");
            Assert.Contains("\"unchanged\"", (await silo.RaftAsync("a", "backup", "restore", file, "--json")).EndsWith(1).Out, StringComparison.Ordinal);
            Assert.Equal(["3"], (await silo.RaftAsync("a", "get", "k")).Succeeds().Lines);

            await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..^1]);
            (await RaftAsync("backup", "inspect", file)).EndsWith(1).Says("truncated");
        }
        finally
        {
            await silo.DisposeAsync();
        }
    }

    private static Task<Raft> RaftAsync(params string[] arguments) => Raft.RunAsync(new RunOptions(null), arguments);

    private string PathOf(string name) => Path.Combine(_directory.Path, name);
}
