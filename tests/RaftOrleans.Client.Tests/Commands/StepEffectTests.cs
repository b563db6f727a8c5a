using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

/// <summary>Each step with the effect that proves it, and each way in which one can fall short. Grains run them exactly.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Gate)]
public sealed class StepEffectTests(GrainHost host)
{
    private const string Set = "set: { key: x, value: 1 }, wait: 60ms";
    private const string Misses = $"{Set}, get: {{ key: x, via: n2, consistency: stale, absent: true }}";
    private const string Gets = $"{Set}, expect: {{ value: {{ key: x, is: 1, of: n2 }} }}";
    private const string Open = "set: { key: x, value: 1, via: n1, open: W }";
    private const string Entries = "{ from: n1, to: n2, kind: Entries }";
    private const string Link = "{ from: n1, to: n2 }";

    private static readonly Dictionary<string, string> Proofs = new()
    {
        ["mark"] = $"mark: m, {Set}, expect: {{ log: {{ since: m, exactly: 1 }} }}",
        ["pick"] = "pick: { L: leader }, crash: L, expect: { process: { of: n1, is: crashed } }",
        ["set"] = Gets,
        ["get"] = $"{Set}, get: {{ key: x, value: 1 }}",
        ["delete"] = $"{Set}, delete: {{ key: x }}, get: {{ key: x, absent: true }}",
        ["append"] = "append: { key: x, value: 1 }, get: { key: x, value: [1] }",
        ["cas"] = $"{Set}, cas: {{ key: x, from: 1, value: 2 }}, get: {{ key: x, value: 2 }}",
        ["openSession"] =
            "openSession: S, { append: { key: x, value: 1, session: S, sequence: 1 }, repeat: 2 }, get: { key: x, value: [1] }",
        ["crash"] = "crash: n1, expect: { leader: { not: n1 } }",
        ["restart"] = $"crash: n2, restart: n2, {Gets}",
        ["pause"] = "pause: n1, expect: { leader: { not: n1 } }",
        ["resume"] = $"pause: n2, resume: n2, {Gets}",
        ["failures"] = "{ failures: { mttf: 20ms, mttr: 20ms }, for: 400ms, steps: [expect: { process: { of: n3, is: crashed } }] }",
        ["stepDown"] = "stepDown: n1, expect: { leader: none }",
        ["campaign"] = "campaign: { node: n2, forced: true }, expect: { leader: n2 }",
        ["transfer"] = "transfer: n3, expect: { leader: n3 }",
        ["snapshot"] = $"options: {{ snapshotTrailing: 0 }}, {Set}, snapshot: n2, expect: {{ copies: {{ entry: '1', exactly: 2 }} }}",
        ["options"] = "options: { checkQuorum: false }, crash: followers, wait: 1s, expect: { leader: n1 }",
        ["wipe"] = "wipe: n2, restart: follower, expect: { log: { of: n2, exactly: 0 } }",
        ["addNode"] = "addNode: N, expect: { process: { of: n4, is: running } }",
        ["members"] = "addNode: N, members: { add: N }, expect: { voters: [n1, n2, n3, n4] }",
        ["partition"] = $"partition: [n2], {Misses}",
        ["isolate"] = $"isolate: n2, {Misses}",
        ["cut"] = $"cut: {Link}, {Misses}",
        ["clog"] = $"clog: {Link}, {Misses}",
        ["link"] = $"link: {{ from: n1, to: n2, drop: 1 }}, {Misses}",
        ["slow"] = "slow: { node: followers, step: 50ms }, set: { key: x, value: 1, timeout: 20ms, outcome: unknown }",
        ["work"] = $"work: {{ node: n2, hold: install }}, options: {{ snapshotTrailing: 0 }}, crash: n2, {Set}, snapshot: n1, restart: n2, "
            + "wait: 100ms, { expect: { snapshot: { of: n2, exactly: 0 } }, within: 0 }, work: { node: n2 }, "
            + "expect: { snapshot: { of: n2, atLeast: 2 } }",
        ["disk"] = $"disk: {{ node: n2, fail: true }}, {Set}, expect: {{ process: {{ of: n2, is: crashed }} }}",
        ["clock"] = "isolate: n2, clock: { node: n2, offset: 1s }, { expect: { role: { of: n2, is: preCandidate } }, within: 20ms }",
        ["reconnect"] = $"isolate: n2, reconnect: n2, {Gets}",
        ["mend"] = $"cut: {Link}, mend: {Link}, {Gets}",
        ["release"] = $"clog: {Link}, release: {Link}, {Gets}",
        ["heal"] = $"isolate: n2, heal, {Gets}",
        ["deliver"] = $"{Open}, deliver: {Entries}, {{ expect: {{ log: {{ of: n2, exactly: 2 }} }}, within: 0 }}",
        ["drop"] = $"{Open}, drop: {Entries}, wait: 2ms, {{ expect: {{ copies: {{ entry: '2', exactly: 2 }} }}, within: 0 }}",
        ["delay"] = $"{Open}, delay: {Entries}, wait: 2ms, {{ expect: {{ log: {{ of: n2, exactly: 1 }} }}, within: 0 }}, "
            + $"deliver: {Entries}, {{ expect: {{ log: {{ of: n2, exactly: 2 }} }}, within: 0 }}",
        ["duplicate"] =
            $"{Open}, duplicate: {Entries}, drop: {Entries}, wait: 2ms, {{ expect: {{ log: {{ of: n2, exactly: 2 }} }}, within: 0 }}",
        ["fire"] = "fire: n2, { expect: { role: { of: n2, is: preCandidate } }, within: 0 }",
        ["sync"] = $"{Open}, deliver: {Entries}, sync: n2, sync: n1, {{ deliver: {{ from: n2 }}, within: 0 }}, "
            + "{ expect: { commit: { of: n1, exactly: 2 } }, within: 0 }",
        ["answer"] = $"isolate: n1, {Open}, when: {{ leader: {{ not: n1 }} }}, heal, answer: {{ of: W, outcome: dropped }}",
        ["wait"] = "mark: m, wait: 100ms, { expect: { gap: { since: m, exactly: 100ms } }, within: 0 }",
    };

    public static TheoryData<string> Steps => [.. Proofs.Keys];

    /// <summary>The tests of studies prove 'measure', and a shipped scenario the step that no exact run can do.</summary>
    [Fact]
    public void Every_step_has_a_proof() =>
        Assert.Equal(["loseRecords", "measure", "expect"], ScenarioGrammar.ActionNames.Except(Proofs.Keys));

    [Theory]
    [MemberData(nameof(Steps))]
    public async Task A_step_that_has_its_effect_gives_no_hint(string step) => Assert.Equal(["", ""], await HintsAsync(Proofs[step]));

    [Theory]
    [InlineData("stepDown: n2", "not a leader")]
    [InlineData("campaign: n1", "leads already")]
    [InlineData("campaign: n2", "lease may still be valid")]
    [InlineData("restart: [n1, n2, n3], campaign: n2", "lease may still be valid")]
    [InlineData("members: { learn: n3 }, wait: 100ms, campaign: { node: n3, forced: true }", "not a voter")]
    [InlineData("pause: n2, campaign: n2", "paused")]
    [InlineData("snapshot: n1", "snapshotTrailing")]
    [InlineData("addNode: N, snapshot: N", "no entry")]
    [InlineData("addNode: N, crash: N, members: { add: N }", "cannot reach it")]
    [InlineData("isolate: n3, addNode: N", "do not cover n4")]
    [InlineData("partition: [all]", "one side")]
    [InlineData("members: { remove: n3 }, partition: { shape: minority }", "also counts n3")]
    [InlineData($"clog: {Link}, reconnect: n2", "restores no link")]
    [InlineData($"cut: {Link}, release: {Link}", "no such fault")]
    [InlineData($"mend: {Link}", "no such fault")]
    [InlineData("members: { add: n2 }", "like this already")]
    [InlineData("failures: { mttf: 1d, mttr: 1s }, addNode: N", "spare n4")]
    [InlineData("{ slow: { node: n2, step: 2s }, for: 100ms }", "up to 2s")]
    [InlineData($"{{ disk: {{ node: n2, fail: true }}, for: 200ms, steps: [{Set}] }}", "stays stopped")]
    [InlineData("{ clock: { node: n2, offset: 1ms }, for: 1ms }", "stays ahead")]
    [InlineData("failures: { mttf: 30d, mttr: 4h }, wait: 10ms", "fewer than 10 failures")]
    [InlineData("disk: { node: n2, corrupt: true }, { failures: { nodes: n2, mttf: 5ms, mttr: 5ms }, for: 50ms }", "does not start")]
    public async Task A_step_that_falls_short_says_why(string steps, string reason) =>
        Assert.All(await HintsAsync(steps), hint => Assert.Contains(reason, hint, StringComparison.Ordinal));

    [Theory]
    [InlineData("addNode: A, addNode: B, crash: follower, crash: follower, crash: random")]
    [InlineData("addNode: A, addNode: B, crash: followers, crash: n1")]
    public async Task Roles_mean_members(string steps) =>
        await HintsAsync($"{steps}, expect: {{ process: {{ of: [A, B], is: running }} }}, expect: {{ leader: none }}");

    [Fact]
    public async Task A_fault_is_not_spent_on_a_crashed_follower() => await HintsAsync("crash: n3, { repeat: 6, steps: [{ for: 30ms, "
        + "cut: { from: leader, to: follower }, steps: [set: { key: x, value: 1, timeout: 20ms, outcome: unknown }] }, wait: 60ms] }");

    [Fact]
    public async Task A_timed_fault_ends_although_a_later_step_has_added_to_it() => await HintsAsync(
        $"{{ link: {{ from: n1, to: n2, drop: 1 }}, for: 1ms, steps: [{{ link: {{ from: n1, to: n2, delay: 1ms }}, add: true }}] }}, "
        + Gets);

    [Fact]
    public async Task A_stall_does_not_return_after_its_time() => await HintsAsync("disk: { node: all, stall: 100ms }, "
        + "{ disk: { node: all, latency: 1ms }, for: 100ms }, set: { key: x, value: 1, timeout: 50ms }");

    [Fact]
    public async Task A_candidate_that_sticky_voters_ignore_is_told_so() => Assert.All(
        await RunAsync("group: { options: { leases: false } }, steps: [campaign: n1, when: { leader: agreed }, campaign: n2]"),
        static hint => Assert.Contains("hear n1 ignore", hint, StringComparison.Ordinal));

    [Theory]
    [InlineData("n1", "n1")]
    [InlineData("n2", "n2")]
    [InlineData("n3", "none")]
    public async Task Nodes_with_initial_logs_vote_at_once(string candidate, string leader) => await RunAsync(
        "group: { logs: { n1: [1, 1], n2: [1, 1, 2], n3: [1] } }, "
        + $"steps: [campaign: {candidate}, wait: 50ms, {{ expect: {{ leader: {leader} }}, within: 0 }}]");

    [Theory]
    [InlineData("cut n1 n2; release n1 n2", "no such fault")]
    [InlineData("cut n1 n2; mend n1 n2", "mended n1 <-> n2\n")]
    [InlineData("partition all", "one side")]
    [InlineData("snapshot n1", "snapshotTrailing")]
    [InlineData("isolate n3; members add", "do not cover n4")]
    [InlineData("members new; crash n4; members add n4", "cannot reach it")]
    [InlineData("members remove n3; partition --shape halves", "also counts n3")]
    [InlineData("members remove n3; crash followers", "crashed n2\n")]
    [InlineData("crash n3; restart follower", "restarted n3\n")]
    [InlineData("crash n3; isolate follower", "isolated n2\n")]
    [InlineData("isolate n3; heal; cut n2 n3; replace n3", "has caught up")]
    public async Task The_console_says_the_same(string commands, string answer) =>
        Assert.Contains(answer, await host.DoAsync(await host.NewGroupAsync(), commands), StringComparison.Ordinal);

    [Fact]
    public async Task Clients_of_a_cut_off_region_write_nothing() => await RunAsync(
        "network: { regions: [a, a, b], delays: { a: { b: 2ms } } }, workload: { rate: 50, region: b, timeout: 100ms }, "
        + "steps: [campaign: n1, when: { acknowledged: { atLeast: 2 } }, isolate: n3, mark: m, wait: 600ms, "
        + "expect: { acknowledged: { since: m, exactly: 0 } }]");

    [Fact]
    public async Task A_replacement_that_a_cut_would_stop_erases_no_disk()
    {
        ILabGroup group = await host.NewGroupAsync();
        await host.DoAsync(group, "isolate n2");

        (await host.RunAsync($"replace n3 --group {group.Name}")).EndsWith(1).Says("raft heal");

        Assert.All((await group.GetStatusAsync()).Nodes, static node => Assert.Equal(0, node.Id.Incarnation));
    }

    private Task<string[]> HintsAsync(string steps) => RunAsync($"steps: [campaign: n1, when: {{ leader: agreed }}, wait: 60ms, {steps}]");

    /// <returns>The hints in each world.</returns>
    private async Task<string[]> RunAsync(string text)
    {
        Scenario file = ScenarioFile.Parse($"{{ exact: true, {text} }}", "effect.yaml");
        ScenarioResult[] runs = [ScenarioRunner.RunSimulated(file), await new LiveScenario(host.Lab, file, new()).RunAsync(default)];
        Assert.All(runs, static run => Assert.True(run.Held, $"{run.World}: {string.Join('\n', run.Expectations)}"));
        return [.. runs.Select(static run => string.Concat(run.Timeline.Select(static step => step.Hint)))];
    }
}
