using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

public sealed class ScenarioSaverTests
{
    private static readonly NodeId N1 = new(1), N2 = new(2);

    [Theory]
    [InlineData("true", "\"true\"")]
    [InlineData(" a: b # c, {d} ", "\" - [x]: 'y' \\\"z\\\" \\\\ \"")]
    [InlineData("$key", "\"$value\"")]
    [InlineData("007", "[1.50,1E+400,-0,null,\"null\",\"\",\"0x1F\",{},[]]")]
    [InlineData("\t\r\n\0\u0085\u2028\uFEFF", "\"\\t\\r\\n\\u0000\u007F\u0085\u00A0\u2028\uFEFF\"")]
    [InlineData("ключ😀", "{\"z\":\"😀𠀀\",\"\":{\"True\":false},\"a\":\"off\"}")]
    public void Keys_and_values_survive_exactly(string key, string json)
    {
        SavedWrite write = SavedWrite.Of(KeyValueCommand.CompareAndSet(key, json, json))!;

        Scenario scenario = ScenarioFile.Parse($"steps:\n  - cas: {SavedYaml.Map(write.Fields)}", "mine.yaml");

        var read = (ScenarioAction.Write)scenario.Steps[0].Action!;
        Assert.Equal(KeyValueCommand.Set(key, json).ToArray(), KeyValueCommand.Set(read.Key, read.Value!).ToArray());
        Assert.Equal(read.Value, read.From);
    }

    [Theory]
    [InlineData(300, "2s")]
    [InlineData(1_000, "5s")]
    public void Waits_are_rounded_and_idle_times_are_shortened(int timeoutMs, string idle)
    {
        RaftOptions options = new() { ElectionTimeoutMax = TimeSpan.FromMilliseconds(timeoutMs) };

        SavedSteps saved = new(3, options,
            [At(50, new ProcessFault.Crash(N1)), At(50.4371, new ProcessFault.Restart(N1))], TimeSpan.FromHours(3));

        Assert.Equal(["crash: leader\n    as: L", "wait: 440ms"], saved.Steps.Skip(1).Take(2));
        Assert.Equal($"wait: {idle}  # shortened", saved.Steps[^1]);
    }

    [Fact]
    public void A_transfer_repeats_an_election_that_a_faulty_node_has_won()
    {
        GroupAction[] actions =
        [
            At(0, new MachineFault.Slow(N2, TimeSpan.FromMilliseconds(1))),
            At(1, new ProcessFault.Crash(N1)),
            At(2, new ProcessFault.Restart(N1)) with { Leader = N2 },
        ];

        Assert.Contains("transfer: F  # this node led in the session", new SavedSteps(3, RaftOptions.Default, actions, default).Steps);
    }

    [Fact]
    public void A_replay_does_not_wait_for_the_defeat_of_a_leader_that_may_win_again()
    {
        GroupAction[] actions =
        [
            At(0, new MachineFault.Slow(N1, TimeSpan.FromMilliseconds(1))),
            At(1, new ProcessFault.StepDown(N1)),
            At(2, new ProcessFault.Crash(N1)) with { Leader = N2 },
        ];

        SavedSteps saved = new(3, RaftOptions.Default, actions, default);

        Assert.Matches("leader: any }\npick: { except: L, R: random }.*\ntransfer: R", string.Join('\n', saved.Steps));
    }

    [Fact]
    public void Events_that_begin_after_the_creation_show_that_history_is_lost() =>
        Assert.Contains("no longer kept", Omissions.LostHistory([LabEvents.Process(default, N1, "Restarted")]), StringComparison.Ordinal);

    [Fact]
    public void A_write_that_outlasts_the_next_action_runs_in_the_background()
    {
        GroupAction write = At(0, ActionKind.Write, N1) with { Command = KeyValueCommand.Set("x", "1"), End = TimeSpan.FromSeconds(1) };

        SavedSteps saved = new(3, RaftOptions.Default, [write, At(0.001, new ProcessFault.Crash(N1))], default);

        Assert.Contains("set: { key: x, value: 1, via: L, background: true }", saved.Steps);
        Assert.Empty(saved.FinalWrites);
    }

    [Theory]
    [InlineData(0, ActionJournal.MaxActions)]
    [InlineData(10, ActionJournal.MaxWrites)]
    [InlineData(400_000, 2)]
    public void The_journal_is_bounded(int bytes, int kept)
    {
        ActionJournal journal = new();
        GroupAction action = new(bytes == 0 ? ActionKind.Fault : ActionKind.Write) { Command = new byte[bytes] };

        Enumerable.Repeat(action, kept + 5).ToList().ForEach(journal.Add);

        Assert.Equal((kept, true), (journal.Read(TimeSpan.MaxValue).Actions.Length, journal.IsFull));
    }

    private static GroupAction At(double seconds, NodeFault fault) =>
        At(seconds, ActionKind.Fault, fault.Node) with { Fault = fault, Request = fault.Step.Key };

    private static GroupAction At(double seconds, ActionKind kind, NodeId node) =>
        new(kind, [node]) { Start = TimeSpan.FromSeconds(seconds), End = TimeSpan.FromSeconds(seconds), Leader = N1, Request = $"{kind}" };
}
