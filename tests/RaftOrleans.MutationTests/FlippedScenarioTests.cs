using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Tests;
using RaftOrleans.Simulation;

namespace RaftOrleans.MutationTests;

/// <summary>
/// What a scenario expects fails when what makes it hold is taken away: an option, a rule of Raft, or the fault itself. Without this a
/// scenario could expect what is always so.
/// </summary>
public sealed class FlippedScenarioTests
{
    private static readonly long[] Seeds = [.. Enumerable.Range(1, LongTests.Count(1, 1, 3)).Select(static seed => (long)seed)];

    public static TheoryData<string> WithOff =>
        [.. ScenarioLibrary.Shipped.LoadAll().Where(scenario => scenario.Off is not null).Select(scenario => scenario.Name)];

    public static TheoryData<string> WithBrokenRule =>
        [.. ScenarioLibrary.Shipped.LoadAll().Where(scenario => scenario.Group.BrokenRule is not null).Select(scenario => scenario.Name)];

    [Theory]
    [MemberData(nameof(WithOff))]
    public void Without_what_the_file_says_makes_it_hold_it_does_not(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);

        Assert.All(Seeds, seed => Assert.False(
            ScenarioRunner.RunSimulated(ScenarioChanges.Apply(scenario, isOff: true, []), new ScenarioRunOptions { Seed = seed }).Held,
            $"seed {seed} holds"));
    }

    [Theory]
    [MemberData(nameof(WithBrokenRule))]
    public void A_violation_by_a_broken_rule_does_not_happen_without_it(string name)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        scenario = scenario with { Group = scenario.Group with { BrokenRule = null } };

        Assert.All(Seeds, seed =>
        {
            ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed });
            Assert.False(result.Held, $"seed {seed} holds");
            Assert.All(
                result.Expectations.Where(expectation => expectation.Expected.EndsWith(" is violated", StringComparison.Ordinal)),
                expectation => Assert.NotEqual(ScenarioVerdict.Held, expectation.Verdict));
        });
    }

    [Fact]
    public void Every_scenario_says_what_to_take_away_or_is_flipped_by_hand()
    {
        string[] byHand =
        [
            "leader-crash", "leader-removed", "leadership-transfer", "options-while-running", "follower-read", "member-added-as-voter",
            "majorities-in-a-ring", "bridge-node", "clogged-links", "unsynced-suffix-lost", "lying-fsync", "corrupted-record", "lossy-wan-pipelining",
            "all-restart",
        ];

        IEnumerable<string> silent = ScenarioLibrary.Shipped.LoadAll()
            .Where(scenario => scenario is { Off: null, Group.BrokenRule: null } && scenario.Worlds.Contains("simulated"))
            .Select(scenario => scenario.Name);

        Assert.Empty(silent.Except(byHand));
    }

    [Theory]
    [InlineData("leader-crash", "electionTimeoutMax", "1h", "a node other than L is the leader")]
    [InlineData("split-leader-in-minority", "electionTimeoutMax", "1h", "a node other than L is the leader")]
    [InlineData("isolated-leader-read", "checkQuorum", "true", "L is the leader")]
    [InlineData(
        "returning-follower-plain",
        "preVote",
        "true",
        "the term of F grows by at least 4",
        "at least 1 election is won after the mark 'return'")]
    [InlineData(
        "returning-follower-prevote",
        "preVote",
        "false",
        "the term of F does not grow after the mark 'before'",
        "no election is won after the mark 'before'")]
    [InlineData("cloudflare-plain", "leaderStickiness", "true", "at least 1 election is won after the mark 'cut'")]
    [InlineData("cloudflare-prevote", "preVote", "false", "the highest term does not grow after the mark 'cut'")]
    [InlineData("leader-with-stuck-disk", "diskStallTimeout", "0s", "a node other than L is the leader")]
    [InlineData("flow-control-busy", "maxUncommittedBytes", "100000", "is refused by a busy leader")]
    [InlineData("lease-read-and-drift", "leaseDriftBound", "10", "by lease is answered with a stale state")]
    [InlineData("bridge-node", "preVote", "false", "the highest term does not grow after the mark 'bridge'")]
    [InlineData("lossy-wan-pipelining", "maxInflightMessages", "256", "the number of messages in flight to a follower is 2 to 8")]
    [InlineData("slow-follower-needs-snapshot", "snapshotTrailing", "100000", "the snapshot index of F is at least 100")]
    public void With_the_option_flipped_the_verdict_turns(string name, string option, string value, params string[] broken)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        if (option == "electionTimeoutMax")
        {
            // No follower notices during the lesson that the leader is gone, so the first election is made by hand.
            scenario = scenario.WithOption(option, value).WithOption("electionTimeoutMin", "59m");
            scenario = scenario with { Steps = [new ScenarioStep { Action = new ScenarioAction.Campaign(new NodeSet(["n1"]), true) }, .. scenario.Steps] };
        }
        else
        {
            scenario = scenario.WithOption(option, value);
        }

        Assert.All(Seeds, seed =>
        {
            ScenarioResult result = ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed });
            Assert.All(broken, statement => AssertBroken(statement, result));
        });
    }

    [Theory]
    [InlineData("cloudflare-prevote", "no election is won after the mark 'cut'")]
    [InlineData("majorities-in-a-ring", "no election is won after the mark 'ring'")]
    public void Without_stickiness_and_PreVote_the_leader_does_not_stay(string name, string broken)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name).WithOption("preVote", "false").WithOption("leaderStickiness", "false");

        Assert.All(Seeds, seed => AssertBroken(broken, ScenarioRunner.RunSimulated(scenario, new ScenarioRunOptions { Seed = seed })));
    }

    [Theory]
    [InlineData(
        "split-leader-in-minority",
        "quorum-too-small",
        "is of unknown outcome",
        "the highest commit index of L and F does not grow",
        "no safety property is violated")]
    [InlineData("no-quorum", "quorum-too-small", "the highest commit index does not grow")]
    [InlineData("isolated-leader-read", "read-unconfirmed", "the read of 'choice' via n2 is not answered", "the history is linearizable")]
    [InlineData("duplicates-and-reordering", "always-truncate", "no safety property is violated")]
    [InlineData("member-added-as-learner", "learners-counted", "at least 20 writes are acknowledged after the mark 'two'")]
    [InlineData("retried-write-once", "no-duplicate-suppression", "key 'safe' holds [1,2] on all", "the history is linearizable")]
    [InlineData("unsynced-suffix-lost", "append-not-durable", "every acknowledged write is in the log of every running node", "no safety property is violated")]
    [InlineData(
        "joint-change-under-partition",
        "joint-left-early",
        "the highest commit index of L, N and M grows by at most 3",
        "no safety property is violated")]
    public void With_a_rule_of_Raft_broken_the_verdict_turns(string name, string rule, params string[] broken)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);
        SafetyRules rules = BrokenRule.Find(rule)!.Rules;

        ScenarioResult[] results =
        [
            .. Seeds.Select(seed => ScenarioRunner.RunSimulated(
                new SimulatedLabOptions { Seed = seed, Rules = rules }, scenario, new ScenarioRunOptions { Seed = seed }, CancellationToken.None)),
        ];

        // Not every seed comes upon it: a rule can be broken without harm.
        Assert.All(broken, statement => Assert.Contains(results, result => !result.Held && IsBroken(statement, result)));
    }

    [Theory]
    [InlineData("all-restart", typeof(ScenarioAction.Process), "the highest commit index is exactly 0")]
    [InlineData("leader-crash", typeof(ScenarioAction.Process), "a node other than L is the leader")]
    [InlineData("split-leader-in-minority", typeof(ScenarioAction.Partition), "'set choice = \"tea\" via n2' is of unknown outcome")]
    [InlineData("no-quorum", typeof(ScenarioAction.Partition), "no write is acknowledged after the mark 'split'")]
    [InlineData("cloudflare-plain", typeof(ScenarioAction.Cut), "at least 1 election is won after the mark 'cut'")]
    [InlineData("cloudflare-prevote", typeof(ScenarioAction.Cut), "the commit index of F does not grow after the mark 'cut'")]
    [InlineData("leadership-transfer", typeof(ScenarioAction.Transfer), "F is the leader")]
    [InlineData("leader-removed", typeof(ScenarioAction.Members), "a node other than L is the leader")]
    [InlineData("joint-change-under-partition", typeof(ScenarioAction.Partition), "a node other than L is the leader")]
    [InlineData(
        "retried-write-once",
        typeof(ScenarioAction.Link),
        "'append 1 to key 'safe' as command 1 of session 'S' via n2' is of unknown outcome")]
    [InlineData("options-while-running", typeof(ScenarioAction.ChangeOptions), "the snapshot index of the leader is at least 20")]
    [InlineData("leader-with-stuck-disk", typeof(ScenarioAction.Disk), "a node other than L is the leader")]
    [InlineData("flow-control-busy", typeof(ScenarioAction.Disk), "is refused by a busy leader")]
    [InlineData(
        "member-added-as-voter", typeof(ScenarioAction.Link), "the longest pause in writes after the mark 'voter' is at least 700ms")]
    [InlineData("follower-read", typeof(ScenarioAction.Isolate), "the read of 'choice' via n3 is not answered")]
    [InlineData("lease-read-and-drift", typeof(ScenarioAction.Clock), "by lease is answered with a stale state")]
    [InlineData("slow-follower-needs-snapshot", typeof(ScenarioAction.TakeSnapshot), "the snapshot index of the leader is at least 100")]
    [InlineData("clogged-links", typeof(ScenarioAction.Clogging), "a node other than L is the leader")]
    [InlineData("lying-fsync", typeof(ScenarioAction.Disk), "is answered with a stale state")]
    [InlineData("corrupted-record", typeof(ScenarioAction.Disk), "F has crashed")]
    [InlineData("wiped-node-rejoins", typeof(ScenarioAction.Wipe), "the last log index of R is exactly 0")]
    public void Without_the_fault_the_verdict_turns(string name, Type fault, string broken)
    {
        Scenario scenario = ScenarioLibrary.Shipped.Load(name);

        // A crash gives its node a name that later steps use, so there the name is given without the crash.
        ScenarioStep[] steps =
        [
            .. scenario.Steps.Where(step => step.Action?.GetType() != fault || step.As is not null)
                .Where(step => step.Action is not ScenarioAction.Process { Kind: ProcessAction.Restart })
                .Select(step => step.As is { } name && step.Action!.GetType() == fault
                    ? step with { As = null, Action = new ScenarioAction.Pick([new(name, step.Action!.Subject!)]) }
                    : step),
        ];
        Assert.NotEqual(scenario.Steps, steps);

        AssertBroken(broken, ScenarioRunner.RunSimulated(scenario with { Steps = steps, Seed = 1 }));
    }

    private static void AssertBroken(string statement, ScenarioResult result)
    {
        Assert.False(result.Held, $"seed {result.Seed} holds");
        Assert.True(IsBroken(statement, result), $"seed {result.Seed}:\n{string.Join('\n', result.Expectations)}");
    }

    private static bool IsBroken(string statement, ScenarioResult result) => result.Expectations.Any(
        found => found.Verdict == ScenarioVerdict.Broken && found.Expected.Contains(statement, StringComparison.Ordinal));
}
