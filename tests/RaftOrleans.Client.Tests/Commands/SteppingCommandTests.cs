using System.Text.Json;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class SteppingCommandTests : IDisposable
{
    private const string Pending =
        """{"now_ms":12500,"pending":[{"id":12,"at_ms":12501.5,"kind":"message","group":"default","node":"n2","from":"n1","what":"TimeoutNow n1->n2 term 3","is_lost":true}]}""";

    private const string Step =
        """{"now_ms":12500,"is_paused":true,"events":101,"step":{"id":12,"at_ms":12501.5,"kind":"message","what":"TimeoutNow n1->n2 term 3"}}""";

    // A server that must never be asked.
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-stepping").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Pending_events_are_a_table()
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("GET /api/world/pending", StubAnswer.Json(Pending));

        Raft run = (await Raft.RunAsync(server, "pending")).Succeeds();

        Assert.Contains(run.Lines, line => line.TrimStart() == "12 12.501500 s message n2   TimeoutNow n1->n2 term 3 (will be lost)");
        Assert.Equal(12, (await Raft.RunAsync(server, "pending", "--json")).Succeeds().Json.GetProperty("pending")[0].GetProperty("id").GetInt32());
    }

    [Theory]
    [InlineData("/api/world/deliver", """{"event":12}""", "delivered 12: TimeoutNow n1->n2 term 3; the world is paused", "deliver", "12")]
    [InlineData("/api/world/drop", """{"event":12}""", "dropped 12: TimeoutNow", "drop", "12")]
    [InlineData("/api/world/hold", """{"event":12,"by_ms":1500}""", "delayed, now 12: TimeoutNow", "delay", "12", "--by", "1.5s")]
    [InlineData("/api/world/hold", """{"event":12,"by_ms":3600000}""", "delayed, now 12: TimeoutNow", "delay", "12")]
    [InlineData("/api/world/duplicate", """{"event":12}""", "duplicated as 12: TimeoutNow", "duplicate", "12")]
    [InlineData("/api/world/fire", """{"node":"n2","group":"default"}""", "the clock of n2 has jumped to its deadline", "fire", "n2")]
    [InlineData("/api/world/step-message", "{}", "the world is paused at 12.500000 s, 101 events so far", "step", "--message")]
    [InlineData("/api/world/step-node", """{"node":"n3","group":"big"}""", "the world is paused", "step", "--node", "3", "--group", "big")]
    [InlineData("/api/world/seek", """{"time_ms":1200}""", "the world is paused", "seek", "1.2s")]
    [InlineData("/api/world/rewind", """{"time_ms":1200}""", "the world is paused", "rewind", "1.2s")]
    public async Task Every_step_has_its_route_and_message(string route, string body, string said, params string[] command)
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On($"POST {route}", StubAnswer.Json(Step));

        Raft run = (await Raft.RunAsync(server, command)).Succeeds();

        Assert.Contains(said, run.Out, StringComparison.Ordinal);
        using JsonDocument expected = JsonDocument.Parse(body);
        StubRequest sent = server.Only($"POST {route}");
        Assert.All(expected.RootElement.EnumerateObject(), field => Assert.Equal(field.Value.GetRawText(), sent[field.Name].GetRawText()));
    }

    [Fact]
    public async Task A_step_prints_the_report_of_the_host()
    {
        await using StubServer server = await Canned.ServerAsync();
        server.On("POST /api/world/step", StubAnswer.Json(
            """
            {"now_ms":5,"is_paused":true,"events":1,"report":{"is_complete":true,"changes":[],"events":[
              {"at_ms":5,"group":"big","node":"n2","what":"n2 crashes","reactions":[],"changes":[],"rules":[]}]}}
            """));

        Assert.Equal("0.005000 s  [big] n2 crashes", (await Raft.RunAsync(server, "step")).Succeeds().Lines[0]);
    }

    [Fact]
    public async Task The_steps_of_an_opened_run_name_event_changes_and_rules()
    {
        string file = Path.Combine(_directory, "paper.json");
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 1 }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Options = PaperPreset.Options(isSimulated: true) });
            FileOutput.WriteText(file, writer => writer.Write(lab.TryRecord()!.ToJson()));
        });

        Raft run = (await Raft.RunAsync(Nobody, "open", file, "--do", "fire n1", "--do", "step n2", "--do", "until 1s")).Succeeds();

        Assert.Contains("0.000000 s  The election timer of n1 expires", run.Lines);
        Assert.Contains("  currentTerm 0 -> 1, votedFor null -> n1", run.Lines);
        Assert.Contains("  Figure 2, RequestVote 2, section 5.2: ", run.Out, StringComparison.Ordinal);
        Assert.Contains("  n1: state candidate -> leader, ", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recorded_write_and_a_partition_are_shown_with_their_content()
    {
        RunRecording recording = RunRecording.Parse(await File.ReadAllTextAsync((await SavedAsync()).Recording));
        byte[] write = new StateMachineRegistry().Find(StateMachineRegistry.KeyValue).EncodeCommand(["set", "x", "1"]).ToArray();

        Assert.Contains("Command = SET x 1 }", RecordedCommandText.Of(new WorldCommand.Propose("g", 1, write), recording), StringComparison.Ordinal);
        Assert.Contains("Sides = 1 2 | 3 }", RecordedCommandText.Of(new WorldCommand.Partition("g", [[1, 2], [3]]), recording), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_recording_is_saved_shown_and_opened()
    {
        (string file, _) = await SavedAsync();
        string recording = await File.ReadAllTextAsync(file);
        await using StubServer server = await Canned.ServerAsync();
        server.On("GET /api/world/recording", StubAnswer.Json(recording));
        string copy = Path.Combine(_directory, "copy.json");

        Raft saved = (await Raft.RunAsync(server, "record", "save", copy)).Succeeds();
        Raft shown = (await Raft.RunAsync(Nobody, "record", "show", copy)).Succeeds();

        Assert.Contains("1 command, event log hash ", saved.Out, StringComparison.Ordinal);
        Assert.Contains(shown.Lines, line => line.Contains("Fire {", StringComparison.Ordinal));
        JsonElement one = (await Raft.RunAsync(Nobody, "open", file, "--json")).Succeeds().Json;
        JsonElement other = (await Raft.RunAsync(Nobody, "open", copy, "--json")).Succeeds().Json;
        Assert.True(JsonElement.DeepEquals(one, other));
    }

    [Fact]
    public async Task An_opened_run_continues_command_by_command()
    {
        (_, string run) = await SavedAsync();
        var keyboard = new ScriptedKeyboard().Type("status\npending\nstep\nstep message\nnonsense\ndrop 1\nset x 1\nuntil 900ms\nlog n1\nevents 3\nexit\n");

        Raft shell = await Raft.RunAsync(new RunOptions(null) { Keyboard = keyboard, IsTerminal = true, Width = 200 }, "open", run, "--until", "300ms");

        Assert.Equal(0, shell.ExitCode);
        Assert.Contains("0.300000 s", shell.Out, StringComparison.Ordinal);
        Assert.Contains("0.900000 s", shell.Out, StringComparison.Ordinal);
        Assert.Contains("'nonsense' is not a valid command here", shell.Error, StringComparison.Ordinal);
        Assert.Contains("Event 1 is not pending", shell.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_number_after_step_counts_events_and_names_no_node()
    {
        (_, string run) = await SavedAsync();

        JsonElement before = (await Raft.RunAsync(Nobody, "open", run, "--until", "300ms", "--json")).Succeeds().Json;
        JsonElement after = (await Raft.RunAsync(Nobody, "open", run, "--until", "300ms", "--do", "step 3", "--json")).Succeeds().Json;

        Assert.Equal(before.GetProperty("events").GetInt64() + 3, after.GetProperty("events").GetInt64());
    }

    [Fact]
    public async Task A_message_of_an_opened_run_is_held_back_and_comes_twice()
    {
        (_, string run) = await SavedAsync();
        string[] open = ["open", run, "--until", "300ms", "--json", "--do", "step message"];
        JsonElement message = Messages(await Raft.RunAsync(Nobody, open))[0];
        string id = message.GetProperty("id").GetRawText();

        JsonElement[] twice = Messages(await Raft.RunAsync(Nobody, [.. open, "--do", $"duplicate {id}", "--do", $"delay {id} 2s"]));

        Assert.Equal(
            [message.GetProperty("at_ms").GetDouble(), message.GetProperty("at_ms").GetDouble() + 2000],
            twice.Where(one => one.GetProperty("what").GetString() == message.GetProperty("what").GetString())
                .Select(one => one.GetProperty("at_ms").GetDouble()));
        (await Raft.RunAsync(Nobody, [.. open, "--do", $"delay {id} soon"])).EndsWith(2).Says("the time is 'soon'");

        static JsonElement[] Messages(Raft run) =>
            [.. run.Succeeds().Json.GetProperty("pending").EnumerateArray().Where(one => one.GetProperty("kind").GetString() == "message")];
    }

    [Theory]
    [InlineData(2, "this is not a text file", "open", "raft.dll")]
    [InlineData(2, "there is no file 'no-such-file'", "open", "no-such-file")]
    [InlineData(2, "there is no file 'no-such-file'", "record", "show", "no-such-file")]
    [InlineData(2, "this is not a text file", "record", "show", "raft.dll")]
    [InlineData(2, "--until is 'soon'", "open", "raft.dll", "--until", "soon")]
    [InlineData(2, "the time is 'soon'", "seek", "soon")]
    [InlineData(2, "--by is '2h'", "delay", "12", "--by", "2h")]
    public async Task Wrong_input_is_refused(int exitCode, string reason, params string[] command) =>
        (await Raft.RunAsync(Nobody, [.. command.Select(word => word == "raft.dll" ? typeof(SteppingCommands).Assembly.Location : word)]))
            .EndsWith(exitCode).Says(reason);

    [Fact]
    public async Task An_impossible_step_of_a_run_ends_with_1()
    {
        (string file, _) = await SavedAsync();

        (await Raft.RunAsync(Nobody, "open", file, "--do", "deliver 1")).EndsWith(1).Says("event 1 is not pending");
        (await Raft.RunAsync(Nobody, "open", file, "--do", "fire n9")).EndsWith(1).Says("has no node n9");
        (await Raft.RunAsync(Nobody, "open", file, "--do", $"save {_directory}/no/file")).EndsWith(1).Says("cannot write");
        (await Raft.RunAsync(Nobody, "open", file, "--do", "frie n1")).EndsWith(2).Says("not a valid command");
    }

    [Fact]
    public async Task A_group_that_has_no_keys_is_asked_for_none()
    {
        RunRecording? recording = null;
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 1 }, async lab =>
        {
            await lab.CreateGroupAsync(new GroupSpecification { Name = "sums", Nodes = 1, StateMachine = StateMachineRegistry.Counter });
            await lab.DelayAsync(TimeSpan.FromSeconds(2));
            recording = await lab.GetRecordingAsync();
        });
        string file = Path.Combine(_directory, "sums.json");
        await File.WriteAllTextAsync(file, recording!.ToJson());

        (await Raft.RunAsync(Nobody, "open", file, "--do", "get x")).EndsWith(1).Says("group 'sums' replicates 'counter', which has no keys");
        (await Raft.RunAsync(Nobody, "open", file, "--do", "set x 1")).EndsWith(1).Says("group 'sums' replicates 'counter', which has no keys");
    }

    /// <summary>A run of the search, and the recording of one that went on from it.</summary>
    private async Task<(string Recording, string Run)> SavedAsync()
    {
        await Raft.RunAsync(Nobody, "fuzz", "--break", "11", "--seed", "96", "--runs", "1", "--shrink-runs", "0", "--out", _directory);
        string run = Path.Combine(_directory, "run-96-up-to-date-by-index.json");
        string recording = Path.Combine(_directory, "recording.json");
        (await Raft.RunAsync(Nobody, "open", run, "--until", "300ms", "--do", "fire n1", "--do", "step message", "--do", $"save {recording}")).Succeeds();
        return (recording, run);
    }
}
