using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using Variants;

namespace RaftOrleans.Client.Tests;

/// <summary>The console loads a user's variants, and runs them wherever it runs a planted bug.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Gate)]
public sealed class VariantCommandTests(GrainHost host) : IDisposable
{
    private static readonly string Library = typeof(FlexibleQuorums).Assembly.Location;

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("fuzz")]
    [InlineData("explore")]
    public async Task An_unsafe_variant_gives_a_short_file_that_fails_on_grains_and_holds_with_standard_raft(string command)
    {
        string file = Path.Combine(_folder, "found.yaml");
        string[] more = command == "fuzz" ? ["--out", _folder] : ["--nodes", "2"];

        Raft search = (await RunAsync([command, "--variant", "disjoint-quorums", "--scenario", file, .. more])).EndsWith(1);

        Scenario found = ScenarioFile.Load(file);
        Assert.Contains($"raft scenario run {file} --variants {Library}", search.Out, StringComparison.Ordinal);
        Assert.InRange(found.Steps.Count, 1, 30);
        Assert.Equal("CommittedOnQuorum", (await new LiveScenario(host.Lab, found, new()).RunAsync(default)).Violation?.Property);
        (await RunAsync("scenario", "run", file)).EndsWith(1);
        (await RunAsync("scenario", "run", file, "--variant", "standard")).Succeeds();
    }

    [Fact]
    public async Task A_saved_run_repeats_with_its_variant()
    {
        string[] search = ["fuzz", "--variant", "disjoint-quorums", "--keep-going", "--runs", "1", "--nodes", "2"];
        (await RunAsync([.. search, "--out", _folder])).EndsWith(1);

        Raft replay = (await RunAsync("replay", Assert.Single(Directory.GetFiles(_folder)))).EndsWith(1);

        Assert.Contains("of the variant 'disjoint-quorums'", replay.Out, StringComparison.Ordinal);
        Assert.Contains(", as recorded", replay.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_search_prints_the_sums_of_both() => Assert.Matches(
        @"backoff-timeouts used \d+ terms.*\s+.*committed.*answered.*without a leader\s+standard Raft used \d+ terms",
        (await RunAsync("fuzz", "--variant", "Backoff-Timeouts", "--runs", "3")).Succeeds().Out);

    /// <summary>A client is 5 ms from the leader, which needs an answer from 5 ms away or from 40 ms away.</summary>
    [Theory]
    [InlineData("standard", 10 + 80)]
    [InlineData("flexible-quorums", 10 + 10)]
    [InlineData("quorum-sizes", 10 + 10)]
    [InlineData("quorum-sizes:commit=3", 10 + 80)]
    [InlineData("grid-quorums", 10 + 10)]
    [InlineData("region-quorums", 10 + 10)]
    [InlineData("region-quorums:regions=one", 10 + 80)]
    public async Task Two_near_nodes_commit_without_the_far_ones(string variant, double milliseconds)
    {
        JsonElement run = (await RunAsync("scenario", "run", Sample("far-nodes"), "--variant", variant, "--json")).Succeeds().Json;

        Assert.InRange(run.GetProperty("measures").GetProperty("write_p50_ms").GetDouble(), milliseconds, milliseconds + 1);
    }

    /// <summary>Without priorities each of the four nodes wins every fourth time.</summary>
    [Fact]
    public async Task The_preferred_node_leads_after_every_failover()
    {
        Raft study = await RunAsync("scenario", "run", Sample("failover"), "--vary", "variant=standard,priority-elections", "--runs", "30");

        Assert.Matches(@"standard +([4-9]|1[0-2]) passed", study.Out);
        Assert.Matches("priority-elections +30 passed", study.Out);
    }

    /// <summary>The README of the samples works these out.</summary>
    [Theory]
    [InlineData("planned-successor", true, 1_020, 1_130)]
    [InlineData("decaying-priorities", true, 1_920, 4_030)]
    [InlineData("measured-timeouts", false, 140, 470)]
    public async Task A_failover_takes_the_time_that_its_sample_says(string variant, bool sticks, double least, double most)
    {
        string[] study = ["--variant", variant, "--set", $"leaderStickiness={sticks}", "--runs", "10", "--json"];

        JsonElement runs = (await RunAsync(["scenario", "run", Sample("crash"), .. study])).EndsWith(0).Json.GetProperty("runs");

        double[] times = [.. runs.EnumerateArray().Select(static run => run.GetProperty("election_ms").GetDouble()).Order()];
        Assert.InRange(times[times.Length / 2], least, most);
    }

    [Fact]
    public async Task A_witness_does_not_lead_after_a_failover()
    {
        Raft study = await RunAsync("scenario", "run", Sample("witness"), "--vary", "variant=standard,witness", "--runs", "20");

        Assert.Matches("standard +.*broken", study.Out);
        Assert.Matches("witness +20 passed", study.Out);
    }

    [Theory]
    [InlineData("far-nodes --variant quorum-sizes --vary commit=2,3", @"write latency \(ms\) +2 +20\.\d.*\s+3 +90\.\d")]
    [InlineData("crash --variant measured-timeouts", "a timeout below ElectionTimeoutMin was overruled")]
    [InlineData("crash --variant flexible-quorums", "with 5 nodes, the variant is standard Raft")]
    public async Task A_scenario_varies_parameters_and_says_where_its_variant_has_not_counted(string command, string pattern)
    {
        string[] words = command.Split(' ');

        Assert.Matches(pattern, (await RunAsync(["scenario", "run", Sample(words[0]), .. words[1..]])).EndsWith(0).Out);
    }

    [Theory]
    [InlineData("fuzz --variant flexible-quorums --nodes 3 --runs 2", "never differed from standard Raft")]
    [InlineData("explore --variant flexible-quorums --terms 1 --writes 0 --crashes 0", "does not differ from standard Raft")]
    [InlineData("fuzz --variant flexible-quorums --nodes 3,4 --runs 4", "with 3 nodes, the variant never differed")]
    [InlineData("fuzz --variant flexible-quorums --nodes 2,4 --runs 1", "no run had 2 nodes")]
    [InlineData("explore --variant witness --nodes 3", "no hand-overs")]
    public async Task A_search_that_has_not_tried_its_variant_gives_no_verdict(string command, string words)
    {
        Raft search = (await RunAsync(command.Split(' '))).EndsWith(4);

        Assert.Contains(words, search.Out + search.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exploration_without_a_leader_gives_no_verdict()
    {
        new Shy().Register();

        Assert.Matches("no entry was committed", (await RunAsync("explore", "--variant", "shy")).EndsWith(4).Out);
    }

    [Fact]
    public async Task A_parameter_without_a_variant_is_refused() =>
        (await Raft.RunAsync(new RunOptions(null), "scenario", "run", Sample("crash"), "--vary", "variant.commit=1,2"))
            .EndsWith(2).Says("none runs");

    [Fact]
    public async Task Two_sites_that_both_elect_give_two_leaders_on_grains()
    {
        string file = Path.Combine(_folder, "found.yaml");

        (await RunAsync("fuzz", "--variant", "quorum-sizes:commit=4:elect=2", "--scenario", file)).EndsWith(1);

        ScenarioResult onGrains = await new LiveScenario(host.Lab, ScenarioFile.Load(file), new()).RunAsync(default);
        Assert.Equal("ElectionSafety", onGrains.Violation?.Property);
    }

    [Fact]
    public async Task A_host_runs_a_variant_that_it_has_loaded_and_its_status_names_it()
    {
        new FlexibleQuorums().Register();
        await using SimulatedHost simulated = await SimulatedHost.StartAsync();

        await simulated.RaftAsync("groups create four --nodes 4 --variant flexible-quorums");
        await simulated.RaftAsync("crash n3 n4 --group four");

        string status = string.Join(' ', (await simulated.RaftAsync("status --group four")).Lines);
        Assert.StartsWith("group four of the variant 'flexible-quorums': ", status, StringComparison.Ordinal);
        Assert.Contains("which is not a quorum of the variant", status, StringComparison.Ordinal);
        (await Raft.RunAsync(simulated.Options, "groups", "create", "other", "--variant", "absent")).Says("'absent' is not loaded");
        Assert.DoesNotContain("other", await simulated.Lab.GetGroupsAsync());
    }

    [Theory]
    [InlineData("fuzz --variant absent", "choose one of backoff-timeouts")]
    [InlineData("fuzz", "choose one with --variant")]
    [InlineData("scenario run leader-crash", "choose one with --variant")]
    [InlineData("fuzz --variant quorum-sizes:commit=x", "needs a whole number")]
    [InlineData("scenario run leader-crash --variant quorum-sizes:commit=1 --set commit=2", "is set in its name and in")]
    [InlineData("fuzz --variant quorum-sizes --nodes 3,12", "from 1 to 11")]
    [InlineData("fuzz --variant flexible-quorums --break 2", "cannot be combined with --break")]
    [InlineData("scenario run leader-crash --variant absent", "'absent' is not loaded")]
    public async Task A_wrong_choice_is_named(string command, string words) => (await RunAsync(command.Split(' '))).EndsWith(2).Says(words);

    [Fact]
    public async Task A_file_without_variants_is_named_with_its_cause()
    {
        string text = Path.Combine(_folder, "Variant.txt");
        await File.WriteAllTextAsync(text, "class Mine { }");

        (await LoadAsync(Path.Combine(_folder, "absent.dll"))).Says("there is no such file");
        (await LoadAsync(text)).Says("no assembly of .NET");
        (await LoadAsync(typeof(Scenario).Assembly.Location)).Says("no class that derives from RaftVariant");

        static async Task<Raft> LoadAsync(string file) =>
            (await Raft.RunAsync(new RunOptions(null), "fuzz", "--variants", file)).EndsWith(2);
    }

    [Fact]
    public async Task An_exploration_names_a_variant_that_fails_at_the_start()
    {
        new Odd("no-quorum", size: 3, needed: 9).Register();

        (await RunAsync("explore", "--variant", "no-quorum")).EndsWith(1).Says("the variant 'no-quorum' accepts no quorum");
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task A_node_starts_with_a_rebuilt_variant_only_if_its_quorums_are_the_same(int needed, bool starts)
    {
        string name = $"rebuilt-{needed}";
        await host.Lab.CreateGroupAsync(new() { Name = name, Options = new Odd(name, 5, 3).ApplyTo(RaftOptions.Default) });
        ILabGroup group = host.Lab.Group(name);
        await group.CrashAsync(NodeId.Of(1));

        new Odd(name, size: 5, needed).Register();
        await group.RestartAsync(NodeId.Of(1));

        NodeStatus node = (await group.GetStatusAsync()).Node(NodeId.Of(1));
        await host.Lab.DeleteGroupAsync(name);
        Assert.Equal(starts, node.Health == NodeHealth.Running);
        Assert.Equal(!starts, $"{node}".Contains("has other quorums than when the group was created", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public async Task A_node_is_replaced_only_if_the_others_can_commit_without_it(int needed, int incarnationsKept)
    {
        new Odd($"commits-{needed}", size: 3, needed).Register();
        await using SimulatedHost simulated = await SimulatedHost.StartAsync();
        await simulated.RaftAsync($"groups create odd --variant commits-{needed}");
        await simulated.RaftAsync("set x 1 --group odd");

        Raft replace = await Raft.RunAsync(simulated.Options, "replace", "n3", "--group", "odd");

        GroupStatus status = await simulated.Lab.Group("odd").GetStatusAsync();
        Assert.Equal(incarnationsKept, status.Nodes.Count(static node => node.Id == NodeId.Of(3)));
        Assert.Equal(needed == 3, replace.Error.Contains("no quorum of the variant", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_leader_that_serves_with_half_of_the_nodes_does_not_count_as_lost()
    {
        string file = Path.Combine(_folder, "half.yaml");
        await File.WriteAllTextAsync(file, """
            group: { nodes: 4, variant: flexible-quorums }
            workload: { rate: 20, reads: 0 }
            steps: [when: { leader: agreed }, transfer: n1, wait: 500ms, measure, crash: [n3, n4], wait: 2s,
                    crash: n1, restart: [n3, n4], when: { leader: agreed }]
            """);

        JsonElement measures = (await RunAsync("scenario", "run", file, "--json")).Succeeds().Json.GetProperty("measures");

        Assert.InRange(measures.GetProperty("election_ms").GetDouble(), 100, 1_000);
    }

    [Fact]
    public async Task A_proof_names_its_variant() => Assert.Contains(
        "2 nodes of the variant 'flexible-quorums'",
        string.Join(' ', (await RunAsync("explore", "--variant", "flexible-quorums", "--nodes", "2")).Succeeds().Lines),
        StringComparison.Ordinal);

    private static string Sample(string name) => Path.Combine(RepositoryTop.Find(), "samples", "Variants", $"{name}.yaml");

    private static Task<Raft> RunAsync(params string[] words) => Raft.RunAsync(new RunOptions(null), [.. words, "--variants", Library]);

    private sealed class Shy : RaftVariant
    {
        public override string Name => "shy";

        public override bool Stands(VariantNode node) => false;
    }

    /// <summary>It differs from Raft only for one number of voters.</summary>
    private sealed class Odd(string name, int size, int needed) : RaftVariant
    {
        public override string Name => name;

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
            voters.Count == size ? nodes.Count >= needed : base.Commits(nodes, voters);
    }
}
