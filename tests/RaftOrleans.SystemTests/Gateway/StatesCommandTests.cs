using System.Text;
using System.Text.Json;

namespace RaftOrleans.SystemTests;

[Tier(Tier.Long)]
public sealed class StatesCommandTests : IDisposable
{
    private const string Reminder = """{"reminder":"r","type":"cart","key":"eve","start":"2999-01-01T00:00:00Z","period":"1.00:00:00"}""";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("does not use standard input or output", "export", "-", "--gateway", "127.0.0.1:1")]
    [InlineData("there is no file 'none.jsonl'", "import", "none.jsonl", "--gateway", "127.0.0.1:1")]
    public async Task Wrong_usage_is_found_before_a_connection_is_opened(string message, params string[] arguments) =>
        (await Raft.RunAsync(new RunOptions(null), ["states", .. arguments])).EndsWith(2).Says(message);

    [GatewayFact]
    public async Task States_and_reminders_go_in_and_out_through_a_gateway()
    {
        SiloFixture silo = new()
        {
            Configure = static builder => builder
                .AddRaftGrainStorageAsDefault(static storage => (storage.Groups, storage.Nodes) = (2, 1))
                .AddRaftGrainStorage("wide", static storage => (storage.Groups, storage.Nodes) = (3, 1))
                .UseRaftReminders(static reminders => reminders.Nodes = 1),
        };
        await silo.InitializeAsync();
        try
        {
            await silo.UntilAsync("the groups exist", async () => await silo.Lab.GetGroupsAsync() is { Count: 6 } groups
                && await Record.ExceptionAsync(() => Task.WhenAll(groups.Select(group => silo.Lab.Group(group).GetOptionsAsync()))) is null);
            (string made, string export) = (Path.Combine(_directory.Path, "made.jsonl"), Path.Combine(_directory.Path, "export.jsonl"));
            await File.WriteAllLinesAsync(made, [.. Enumerable.Range(0, 1_000).Select(static key => State(key, 1)), Reminder], Encoding.Unicode);

            Raft first = (await StatesAsync("import", made)).Says("checked 1000 records");
            Assert.Equal((0, "1000 states and 1 reminder: 1001 written, 0 unchanged, 0 different and kept\n"), (first.ExitCode, first.Out));

            Assert.Equal([$"exported 0 states and 1 reminder to {export}"], (await StatesAsync("export", export, "--reminders")).Succeeds().Lines);
            Assert.Equal(Reminder, (await File.ReadAllLinesAsync(export))[1]);
            (await StatesAsync("export", export)).EndsWith(2).Says("exists", "--overwrite");
            JsonElement exported = (await StatesAsync("export", export, "--storage", "Default", "--overwrite", "--json")).EndsWith(0).Json;
            Assert.Equal((1_000, 0), (exported.GetProperty("states").GetInt32(), exported.GetProperty("reminders").GetInt32()));
            Assert.Equal(1_000, (await StatesAsync("import", export, "--into", "wide", "--json")).Json.GetProperty("written").GetInt32());

            await File.WriteAllLinesAsync(made, [State(7, 2), "{}"]);
            (await StatesAsync("import", made)).EndsWith(2).Says("made.jsonl: line 2: field 'state' is missing", "nothing was imported");
            await File.WriteAllLinesAsync(made, [State(7, 2)]);
            Raft kept = (await StatesAsync("import", made)).EndsWith(1).Says("differs from the file in 1 record", "--overwrite");
            Assert.Equal("  kept: line 1, state 'cart' of grain 'cart/7'", kept.Lines[1]);
            Assert.Contains("1 would be written", (await StatesAsync("import", made, "--overwrite", "--dry-run")).Succeeds().Out, StringComparison.Ordinal);
        }
        finally
        {
            await silo.DisposeAsync();
        }

        Task<Raft> StatesAsync(params string[] arguments) => silo.RaftAsync("default", ["states", .. arguments]);

        static string State(int key, int apples) => $$$"""{"state":"cart","type":"cart","key":"{{{key}}}","json":{"apples":{{{apples}}}}}""";
    }
}
