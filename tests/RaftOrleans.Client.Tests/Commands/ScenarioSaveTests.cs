using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Verification;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class ScenarioSaveTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Saved => Path.Combine(_directory.Path, "mine.yaml");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_saved_tour_shows_what_the_user_saw_whichever_node_leads(int seed)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(seed: seed);
        await DoAsync(host, TourTests.Tour);

        string text = await SaveAsync(host);

        Assert.Matches("(?s)crash: leader.*checkQuorum: false.*isolate: leader.*value: 0, via: L2, [^\n]*outcome: unknown.*is: 43", text);
        Assert.All(Replay(text), run => Assert.Contains(run.Trace, step => step.Event == nameof(TraceKind.LogTruncated)));
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("link all all --delay 5ms; set x 1; mend all all", "link: { from: all, to: all, delay: 5ms }")]
    [InlineData("crash leader; crash leader; set x 1; crash follower; set x 2 --timeout 1 # fails; restart crashed", "restart: [")]
    [InlineData("isolate leader; isolate leader; set x 1; isolate leader; set x 2 --timeout 1 # fails; heal; delete x", "add: true")]
    [InlineData("partition leader,follower others; append x 1; pause leader; resume all; heal", "partition: [[L, F], others]")]
    [InlineData("cut others leader --one-way; set x 1; cas x 1 2", "cut: { from: all, to: L, oneWay: true }")]
    [InlineData("clog --random 3; release --all; restart leader; force follower candidate; force leader follower", "stepDown: leader")]
    [InlineData("slow all --step 1ms; clock followers --drift 1%; disk leader --stall 1s; disk all --ok; clock all --ok", "stall: 1s")]
    [InlineData("disk n2 --fail; set x 1; disk n2 --corrupt; restart n2 # fails; disk n2 --ok; restart n2", "outcome: refused")]
    [InlineData("set x 1 --node follower # fails; crash all; restart all; set x 2; snapshot leader", "outcome: notLeader")]
    [InlineData("partition --shape bridge --around n3; crash n3; set x 1 --timeout 1 # fails; heal; set x 2", "shape: bridge")]
    [InlineData("members add; replace leader; members remove follower; wipe follower; set x 1", "remove: wiped")]
    [InlineData("cut leader follower --one-way --messages Entries,RV; set x 1; mend all all --messages RV", "[Entries, RequestVote]")]
    [InlineData("clog leader all --messages heartbeat; link all all --drop 5% --messages AER; heal", "messages: AppendEntriesReply")]
    [InlineData("partition all; isolate all; heal; link n1 n2; set x 1", "partition: [others]")]
    public async Task A_saved_session_holds_with_every_seed(string commands, string step)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(nodes: 5);
        await DoAsync(host, commands.Split(';'));

        string text = await SaveAsync(host);

        Assert.True(text.Contains(step, StringComparison.Ordinal), text);
        Assert.Equal(5, ScenarioFile.Parse(text, Saved).Group.Nodes);
        Replay(text);
    }

    [Theory]
    [InlineData("wipe n2; replace n2")]
    [InlineData("wipe n2; restart n2; wipe n2; replace n2")]
    [InlineData("replace n2; wipe n2; replace n2; replace n2")]
    public async Task A_saved_replacement_removes_the_member_that_lost_its_disk(string commands)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await DoAsync(host, ["force n1 leader", .. commands.Split(';'), "set x 1"]);

        string text = await SaveAsync(host);

        Assert.Contains("\nexpect:\n", text, StringComparison.Ordinal);
        Replay(text.Replace("\nexpect:\n", "\nexpect:\n  - voters: [n1, n2, n3]\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_file_has_the_initial_options_and_a_retried_write_once()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        ILabGroup group = host.Lab.Group("default");
        await group.ChangeOptionsAsync(new RaftOptions { PreVote = false });
        string write = $"append x 1 --session {await group.OpenSessionAsync(TimeSpan.FromDays(1))} --sequence 1";
        await DoAsync(host, write, write, "options set PreVote=true");
        await new LiveClients(host.Lab, group).WriteAsync(OperationFunction.Write, "page", "1");

        string text = await SaveAsync(host);

        Assert.Contains("group: { nodes: 3, options: { preVote: false } }", text, StringComparison.Ordinal);
        Assert.Contains("set: { key: page, value: 1", text, StringComparison.Ordinal);
        Assert.Single(text.Split("append:").Skip(1));
    }

    [Fact]
    public async Task A_file_is_overwritten_only_on_request_and_never_empty()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await File.WriteAllTextAsync(Saved, "mine");
        (await TrySaveAsync(host, "--force")).EndsWith(1).Says("no faults or writes");
        await DoAsync(host, "set x 1");

        (await TrySaveAsync(host)).EndsWith(2).Says("--force");

        Assert.Equal("mine", await File.ReadAllTextAsync(Saved));
        Assert.True((await TrySaveAsync(host, "--force", "--json")).Succeeds().Json.GetProperty("held").GetBoolean());
        (await Raft.RunAsync(new RunOptions(null), "scenario", "run", Saved)).Succeeds();
    }

    [Fact]
    public async Task An_election_that_was_stepped_by_hand_is_repeated_with_its_winner()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        ILabGroup group = host.Lab.Group("default");
        await DoAsync(host, "force n1 leader", "set x 1");
        (await Raft.RunAsync(host.Options with { Input = "pause-world\ncrash n1\nfire n3" })).Succeeds();

        // The number of messages depends on the moment of the pause, and one step too many would run to the next election timeout.
        while ((await host.Lab.Stepping.GetPendingAsync()).Any(static step => step.Message is not null))
        {
            (await Raft.RunAsync(host.Options with { Input = "step" })).Succeeds();
        }

        await DoAsync(host, "fire n2\nstep 24\nresume-world");
        Assert.NotEqual(NodeId.Of(1), (await group.GetStatusAsync()).Leader);

        (await TrySaveAsync(host)).Succeeds();

        ScenarioResult replay = ScenarioRunner.RunSimulated(ScenarioFile.Load(Saved));
        string[] effects = [.. replay.Timeline.Select(static step => step.Report?.Effect).OfType<string>()];
        Assert.True(replay is { Held: true, Exact: true });
        Assert.Single(effects, static effect => effect.Contains("starts an election", StringComparison.Ordinal));
        Assert.Contains(
            replay.Timeline.TakeLast(20), static step => step.Report?.Effect?.Contains("becomes leader", StringComparison.Ordinal) == true);
        Assert.Contains("  - sync: ", await File.ReadAllTextAsync(Saved), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Messages_from_before_the_steps_by_hand_are_not_saved()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await DoAsync(host, "set x 1");
        IWorldStepping world = host.Lab.Stepping;
        await host.Lab.Clock.PauseAsync();
        while (!(await world.GetPendingAsync()).Any(static step => step.Type == MessageTypes.Heartbeat))
        {
            await world.SeekAsync((await world.GetPendingAsync())[0].At);
        }

        await DoAsync(host, "step 4\nresume-world");

        (await TrySaveAsync(host)).Succeeds();
        Assert.DoesNotContain("deliver", await File.ReadAllTextAsync(Saved), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warnings_and_comments_name_what_is_missing()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.Lab.Group("default").ProposeAsync(KeyValueCommand.Set("load", "1"));
        await host.Lab.Group("default").PauseAsync(NodeId.Of(1));
        await DoAsync(host, "resume n1", """call set x {"a":1,"a":2}""", "fire n2\nresume-world");

        (await TrySaveAsync(host)).Says("load generators", "exactly (1)");

        Assert.Contains("- pause: ", await File.ReadAllTextAsync(Saved), StringComparison.Ordinal);
        Assert.Contains("- fire: ", await File.ReadAllTextAsync(Saved), StringComparison.Ordinal);
        Assert.Equal(2, File.ReadLines(Saved).Count(line => line.StartsWith("# Not saved:", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Another_state_machine_keeps_only_its_faults()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.Lab.CreateGroupAsync(new GroupSpecification { Name = "c", StateMachine = "counter" });
        await DoAsync(host, "call add 1 --group c", "crash leader --group c");

        (await TrySaveAsync(host, "--group", "c")).EndsWith(0).Says("commands of the state machine 'counter' (1)");
    }

    [Fact]
    public async Task A_long_session_ends_at_the_limit_of_the_format()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        ILabGroup group = JournaledGroup.Of(host.Lab, host.Lab.Group("default"));
        for (int i = 0; i < 510; i++)
        {
            await group.ProposeAsync(KeyValueCommand.Set("x", $"{i}"));
        }

        (await TrySaveAsync(host)).EndsWith(0).Says("after the first 500 writes", "at most 500 steps");
    }

    [Fact]
    public async Task Actions_that_a_rewind_has_undone_are_not_saved()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await DoAsync(host, "set x 1");
        TimeSpan moment = host.Lab.Now - TimeSpan.FromSeconds(1);
        await DoAsync(host, "crash leader");
        await host.Lab.Stepping.RewindAsync(moment);
        await DoAsync(host, "heal\nresume-world", "set x 2");

        Assert.DoesNotContain("crash", await SaveAsync(host), StringComparison.Ordinal);
    }

    /// <summary>Runs lines at the pace of a person, in the world's time.</summary>
    private static async Task DoAsync(SimulatedHost host, params string[] lines)
    {
        foreach (string line in lines)
        {
            Raft run = await Raft.RunAsync(host.Options with { Input = line });
            Assert.True(line.Contains("# fails", StringComparison.Ordinal) == (run.ExitCode != 0), $"{line}: {run.Error}");
            await host.Lab.DelayAsync(TimeSpan.FromSeconds(2));
        }
    }

    private ScenarioResult[] Replay(string text)
    {
        Scenario scenario = ScenarioFile.Parse(text, Saved);
        ScenarioResult[] runs =
            [.. Enumerable.Range(1, 10).Select(seed => ScenarioRunner.RunSimulated(scenario, new() { Seed = seed, RecordsAll = true }))];
        ExpectationResult? broken = runs.SelectMany(run => run.Expectations).FirstOrDefault(one => one.Verdict != ScenarioVerdict.Held);
        Assert.True(runs.All(run => run.Held), $"{broken}\n{text}");
        return runs;
    }

    private Task<Raft> TrySaveAsync(SimulatedHost host, params string[] options) =>
        Raft.RunAsync(host.Options, ["scenario", "save", Saved, .. options]);

    private async Task<string> SaveAsync(SimulatedHost host)
    {
        Raft run = (await TrySaveAsync(host)).EndsWith(0);
        string text = await File.ReadAllTextAsync(Saved);
        Assert.True(run.Error.Length == 0, run.Error + text);
        return text;
    }
}
