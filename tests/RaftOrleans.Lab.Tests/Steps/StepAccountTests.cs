using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

/// <summary>Three nodes with the paper's preset, in which nothing happens but what a test delivers.</summary>
[Tier(Tier.Gate)]
public sealed class StepAccountTests : IAsyncLifetime
{
    private const string Name = GroupSpecification.DefaultName;

    private readonly SimulatedLab _lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 1 });

    private static GroupSpecification Paper => new() { Name = Name, Options = PaperPreset.Options(isSimulated: true) };

    private ILabGroup Group => _lab.Group(Name);

    public Task InitializeAsync() => _lab.Stepping.SeekAsync(TimeSpan.Zero);

    public async Task DisposeAsync() => await _lab.DisposeAsync();

    [Fact]
    public async Task An_election_and_a_commit_are_told_rule_by_rule()
    {
        await _lab.CreateGroupAsync(Paper);
        Expect(await FireAsync(1), "state follower -> candidate, currentTerm 0 -> 1, votedFor null -> n1", PaperRule.TimeOut, PaperRule.Stand);
        StepEvent asked = await SyncAsync(1);
        Assert.Equal(["sends RequestVote (term 1, lastLogIndex 0, lastLogTerm 0) to n2, n3"], asked.Reactions);
        Expect(asked, "no variable changes", PaperRule.Persist);

        StepEvent voted = await DeliverAsync(1, 2);
        Assert.Equal("n2 receives RequestVote (term 1, lastLogIndex 0, lastLogTerm 0) from n1", voted.What);
        Expect(voted, "currentTerm 0 -> 1, votedFor null -> n1", PaperRule.HigherTerm, PaperRule.Vote);
        Expect(
            await DeliverAsync(2, 1),
            "state candidate -> leader, log[] empty -> up to 1 (term 1), nextIndex[n2, n3] = 1, matchIndex[n2, n3] = 0",
            PaperRule.Win,
            PaperRule.NoOp,
            PaperRule.Replicate);
        Expect(await DeliverAsync(1, 2), "log[] empty -> up to 1 (term 1)", PaperRule.Append);
        Expect(
            await DeliverAsync(2, 1),
            "commitIndex 0 -> 1, lastApplied 0 -> 1, nextIndex[n2] 1 -> 2, matchIndex[n2] 0 -> 1",
            PaperRule.Match,
            PaperRule.Commit,
            PaperRule.Apply);
        Assert.Contains(PaperRule.Heartbeat, (await FireAsync(1)).Rules);
        Expect(await DeliverAsync(1, 2), "commitIndex 0 -> 1, lastApplied 0 -> 1", PaperRule.FollowCommit, PaperRule.Apply);
    }

    [Fact]
    public async Task Each_denied_vote_has_its_own_rule()
    {
        await _lab.CreateGroupAsync(Paper with { Logs = Logs([1], [1], [1, 1]) });
        await FireAsync(1);
        await FireAsync(2);
        Assert.Equal([PaperRule.OneVote], (await DeliverAsync(1, 2)).Rules);
        Assert.Equal([PaperRule.HigherTerm, PaperRule.LogBehind], (await DeliverAsync(1, 3)).Rules);
        await FireAsync(3);
        Assert.Equal([PaperRule.OldCandidate], (await DeliverAsync(2, 3)).Rules);
    }

    [Theory]
    [InlineData(false, "vote")]
    [InlineData(true, "pre-vote")]
    public async Task A_denial_names_the_kind_of_vote_and_its_cause(bool preVote, string kind)
    {
        await _lab.CreateGroupAsync(Paper with { Logs = Logs([1], [1], [1, 1]), Options = Paper.Options with { PreVote = preVote } });
        await FireAsync(1);

        TraceReason behind = TraceReason.OlderLog(new LogPosition(1, 1), new LogPosition(2, 1));
        Assert.Equal($"denies n1 its {kind}, because {behind}", (await DeliverAsync(1, 3)).Reactions[0]);
    }

    [Fact]
    public async Task A_conflicting_log_is_repaired_and_an_old_entry_on_a_majority_is_not_committed()
    {
        await _lab.CreateGroupAsync(Paper with { Logs = Logs([1, 3], [1, 2], [1]), Options = Paper.Options with { MaxEntriesPerMessage = 1 } });
        await FireAsync(1);
        await DeliverAsync(1, 2);
        await DeliverAsync(2, 1);

        Expect(await DeliverAsync(1, 2), "no variable changes", PaperRule.Mismatch);
        Expect(await DeliverAsync(2, 1), "nextIndex[n2] 3 -> 2", PaperRule.BackUp, PaperRule.Replicate);
        Expect(await DeliverAsync(1, 2), "log[] up to 2 (term 2) -> up to 2 (term 3)", PaperRule.Truncate, PaperRule.Append);
        Assert.Equal(2, (await StepAccount.CurrentAsync(_lab, Name))!.Changes.Single().FirstWritten);
        Expect(await DeliverAsync(2, 1), "nextIndex[n2] 2 -> 4, matchIndex[n2] 0 -> 2", PaperRule.Match, PaperRule.Replicate, PaperRule.Pipeline, PaperRule.OldEntry);
    }

    [Fact]
    public async Task A_message_that_no_node_handles_says_why()
    {
        await _lab.CreateGroupAsync(Paper);
        await FireAsync(1);
        await Group.PauseAsync(NodeId.Of(2));
        await Group.CrashAsync(NodeId.Of(3));
        Expect((await StepAccount.CurrentAsync(_lab, Name))!.Events.Single(), "state follower -> crashed, commitIndex is lost, lastApplied is lost", PaperRule.Volatile);

        Assert.EndsWith("from n1 to n2 arrives and waits, because n2 is paused", (await DeliverAsync(1, 2)).What, StringComparison.Ordinal);
        Assert.EndsWith("from n1 to n3 is lost, because n3 has crashed", (await DeliverAsync(1, 3)).What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_with_a_broken_rule_shows_its_changes_but_cites_no_rule()
    {
        await _lab.CreateGroupAsync(Paper with { BrokenRule = "10" });
        Expect(await FireAsync(1), "state follower -> candidate, currentTerm 0 -> 1, votedFor null -> n1");
    }

    [Fact]
    public async Task Long_steps_and_jumps_sum_up_their_changes_and_the_run_still_repeats()
    {
        await _lab.CreateGroupAsync(Paper);
        StepAccount many = await TakeAsync(() => _lab.Clock.StepAsync(500));
        Assert.Equal((20, false), (many.Events.Count, many.IsComplete));
        Assert.Equal(3, many.Changes.Count(static change => change is { Variable: "commitIndex", Before: "0", After: "1" }));

        // Opening a run compares its hash with that of a repetition without a watcher.
        await using SimulatedLab copy = await SimulatedLab.OpenAsync(await _lab.GetRecordingAsync());

        StepAccount back = await TakeAsync(() => _lab.Stepping.RewindAsync(TimeSpan.Zero));
        Assert.Contains(back.Changes, static change => change is { Before: "leader", After: "follower" });
        Assert.Null(await StepAccount.CurrentAsync(_lab, Name));
    }

    [Fact]
    public async Task Live_time_reaches_a_timeout_of_seconds_although_no_client_calls()
    {
        TaskCompletionSource<TimeSpan> timedOut = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _lab.CreateGroupAsync(Paper);
        using IDisposable following = await _lab.FollowAsync(Name, step => _ = step.State?.Term > 0 && timedOut.TrySetResult(step.Time));
        await _lab.Clock.ResumeAsync();
        Assert.InRange((await timedOut.Task.WaitAsync(TimeSpan.FromMinutes(1))).TotalSeconds, 1.5, 3);
    }

    private static Dictionary<int, IReadOnlyList<long>> Logs(long[] first, long[] second, long[] third) => new() { [1] = first, [2] = second, [3] = third };

    private static void Expect(StepEvent happened, string changes, params PaperRule[] rules)
    {
        Assert.Equal(changes, VariableChange.Describe(happened.Changes.Select(static change => (change.Name, change.Before, change.After))));
        Assert.Equal(rules, happened.Rules);
    }

    private async Task<StepAccount> TakeAsync(Func<Task> step) => (await StepAccount.TakeAsync(_lab, step))!;

    private async Task<StepEvent> FireAsync(int node) => (await TakeAsync(() => _lab.Stepping.FireAsync(Name, NodeId.Of(node)))).Events[^1];

    /// <summary>Finishes all writes of a node, and returns the event of the last.</summary>
    private async Task<StepEvent> SyncAsync(int node)
    {
        StepEvent last = null!;
        while ((await _lab.Stepping.GetPendingAsync()).FirstOrDefault(step => step.Kind == "disk_sync" && step.Node.Number == node) is { } write)
        {
            last = (await TakeAsync(() => _lab.Stepping.DeliverAsync(write.Id))).Events.Single();
        }

        return last;
    }

    private async Task<StepEvent> DeliverAsync(int from, int to)
    {
        await SyncAsync(from);
        long oldest = (await _lab.Stepping.GetPendingAsync()).Where(step => (step.From.Number, step.Node.Number) == (from, to)).Min(static step => step.Id);
        return (await TakeAsync(() => _lab.Stepping.DeliverAsync(oldest))).Events.Single();
    }
}
