using RaftOrleans.Consensus;
using RaftOrleans.Verification;
using Variants;

namespace RaftOrleans.Simulation.Tests;

/// <summary>A variant changes its few decisions and no others, and the checks judge it by its own quorums.</summary>
public sealed class VariantTests
{
    private static readonly TimeSpan Ample = TimeSpan.FromSeconds(5);
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3), N4 = NodeId.Of(4);

    private static readonly RaftVariant[] Safe =
    [
        new FlexibleQuorums(),
        new PriorityElections(),
        new BackoffTimeouts(),
        new DecayingPriorities(),
        new PlannedSuccessor(),
        new Witness(),
        new MeasuredTimeouts(),
        new GridQuorums(),
        new RegionQuorums(),
        new Sets("weighted", elects: HasMostWeight, commits: HasMostWeight),
        new Sets("all-commit", commits: static (nodes, voters) => nodes.Count == voters.Count),
        new Sets("all-elect", static (nodes, voters) => nodes.Count == voters.Count, static (nodes, _) => nodes.Count > 0),
    ];

    private readonly World _world = new(1);

    public static TheoryData<string> SafeNames => [.. Safe.Select(static variant => variant.Name)];

    [Theory]
    [Tier(Tier.Gate)]
    [MemberData(nameof(SafeNames))]
    public void A_safe_variant_raises_no_alarm(string name)
    {
        Array.Find(Safe, variant => variant.Name == name)!.Register();
        SwarmSearchOptions search = new() { Variant = name };

        Assert.Empty(Enumerable.Range(1, LongTests.Count(60, 500)).SelectMany(seed => SearchRun.Execute(search.PlanOf(seed)).Violations));
    }

    [Fact]
    public void Quorums_that_do_not_meet_are_found_and_a_run_that_ends_early_is_not_compared()
    {
        new DisjointQuorums().Register();

        SwarmReport report = SwarmSearch.Run(new SwarmSearchOptions { Variant = "disjoint-quorums", Runs = 20, Cores = 1 });

        Assert.EndsWith("can elect without it", Assert.Single(report.Failures).Violations[0].Conflict, StringComparison.Ordinal);
        Assert.Equal(report.Totals.Runs == 1, report.Coverage is { Costs.Messages: 0, StandardCosts.Messages: 0 });
    }

    [Fact]
    public void Two_of_four_flexible_nodes_commit_and_read_but_do_not_elect()
    {
        SimulatedGroup group = Led(new FlexibleQuorums(), nodes: 4);
        group.Partition([[N1, N2]]);
        _world.RunUntil(_world.Now + Ample);

        Assert.Equal((true, true), Serves(group));
        group.Restart(N1);
        _world.RunUntil(_world.Now + Ample);
        Assert.Null(group.Leader);
    }

    [Theory]
    [InlineData(ReadConsistency.Linearizable)]
    [InlineData(ReadConsistency.Lease)]
    public void A_read_needs_a_set_that_meets_every_election_and_not_one_that_commits(ReadConsistency consistency)
    {
        // Three of four elect, so two nodes can read. They cannot commit.
        SimulatedGroup group = Led(new Sets("all-commit", commits: static (nodes, voters) => nodes.Count == voters.Count), nodes: 4);
        group.Partition([[N1, N2]]);
        _world.RunUntil(_world.Now + Ample);

        Assert.Equal((false, true), Serves(group, consistency));
        group.Partition([[N1]]);
        _world.RunUntil(_world.Now + RaftOptions.Default.ElectionTimeoutMin);
        Assert.Equal((false, false), Serves(group, consistency));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_voter_changes_through_a_joint_membership_unless_the_quorums_are_majorities(bool hasOwnQuorums)
    {
        SimulatedGroup group = Led(hasOwnQuorums ? new FlexibleQuorums() : new BackoffTimeouts(), nodes: 4);

        group.ChangeMembership(N1, new MembershipChange { Removed = [N4] }, static _ => { });

        Assert.Equal(hasOwnQuorums, group.Leader!.Core!.Membership.IsJoint);
        Assert.True(_world.RunUntil(() => group.Leader!.Core!.Membership == Membership.Of(N1, N2, N3), Ample));
    }

    [Fact]
    public void A_node_that_does_not_stand_never_leads_and_one_that_does_not_vote_elects_no_one()
    {
        SimulatedGroup shy = Create(new Choices("only-n3", stands: static node => node.Id == N3), nodes: 3);
        SimulatedGroup silent = Create(new Choices("no-votes", votes: static (node, _) => node.Id == N1), nodes: 4);
        shy.Campaign(N1, isForced: true);
        _world.RunUntil(Ample);

        Assert.Equal((N3, 1), (shy.Leader!.Id, shy.Leader.Core!.Term));
        Assert.Null(silent.Leader);
    }

    [Fact]
    public void A_timeout_grows_with_each_election_until_there_is_a_leader()
    {
        RaftOptions options =
            RaftOptions.Default with { ElectionTimeoutMin = TimeSpan.FromSeconds(1), ElectionTimeoutMax = TimeSpan.FromSeconds(1) };
        SimulatedGroup group = _world.CreateGroup(new() { Options = new BackoffTimeouts().ApplyTo(options) });
        group.Partition([[N1], [N2]]);

        // Elections begin after 1, 3, 7, 15 and 23 s.
        _world.RunUntil(TimeSpan.FromSeconds(16));
        Assert.Equal(TimeSpan.FromSeconds(23), group.Node(N1).ElectionTime);
        group.Heal();
        group.Campaign(N2, isForced: true);
        _world.RunUntil(TimeSpan.FromSeconds(17));
        Assert.InRange(group.Node(N1).ElectionTime, TimeSpan.FromSeconds(17), TimeSpan.FromSeconds(18));
    }

    [Theory]
    [InlineData("throws", "the variant 'throws' threw DivideByZeroException in Elects")]
    [InlineData("wavers", "the variant 'wavers' gave two answers in Stands")]
    [InlineData("exactly-two", "the variant 'exactly-two' accepts no quorum in Commits among the voters n1 n2 n3, not even all of them")]
    [InlineData("odd", "the variant 'odd' accepts n1 in Elects among the voters n1 n2 n3, but not the same together with n2")]
    [InlineData("always", "the variant 'always' accepts a quorum without any node in Elects")]
    public void A_faulty_variant_is_reported_by_its_name(string name, string words)
    {
        int calls = 0;
        RaftVariant variant = name switch
        {
            "throws" => new Sets(name, static (nodes, _) => 1 / nodes.Count == 0),
            "wavers" => new Choices(name, stands: _ => ++calls % 2 == 0),
            "exactly-two" => new Sets(name, commits: static (nodes, _) => nodes.Count == 2),
            "odd" => new Sets(name, static (nodes, _) => nodes.Count % 2 == 1),
            _ => new Sets(name, static (_, _) => true),
        };
        SearchPlan plan = SearchPlan.Draw(1) with { Nodes = 3, Faults = FaultKinds.None, HasStuckDisk = false };

        Violation violation = SearchRun.Execute(plan with { Options = variant.ApplyTo(plan.Options) }).Violations[0];

        Assert.Equal(SafetyProperty.NodeIntegrity, violation.Property);
        Assert.Contains(words, violation.Conflict, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("standard")]
    [InlineData("My Variant")]
    [InlineData("")]
    [InlineData("flexible-quorums")]
    public void A_name_must_be_valid_and_free(string name)
    {
        new FlexibleQuorums().Register();
        new FlexibleQuorums().Register();

        Assert.Contains(nameof(Sets), Assert.Throws<InvalidOperationException>(new Sets(name).Register).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_group_keeps_its_variant_and_needs_it_to_start()
    {
        RaftOptions flexible = new FlexibleQuorums().ApplyTo(RaftOptions.Default);

        Assert.Empty(flexible.WhyNotChangeTo(flexible with { PreVote = false }));
        Assert.Single(flexible.WhyNotChangeTo(RaftOptions.Default));
        ArgumentException absent = Assert.Throws<ArgumentException>(() =>
            new RaftNode(
                N1, Membership.Of(N1), flexible with { Variant = "gone" }, PersistentState.Empty, new KeyValueStore(), 1, default));
        Assert.StartsWith("the variant 'gone' is not loaded", absent.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_variant_that_only_counts_nodes_costs_the_exhaustive_search_no_further_states()
    {
        new Sets("same-as-raft", static (nodes, voters) => 2 * nodes.Count > voters.Count).Register();
        ExplorationBounds bounds = new() { Terms = 1, Writes = 1, Crashes = 0 };

        Assert.Equal(
            ExhaustiveSearch.Run(bounds).Progress.States, ExhaustiveSearch.Run(bounds with { Variant = "same-as-raft" }).Progress.States);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_exhaustive_search_tells_the_nodes_of_a_variant_apart()
    {
        // Only n3 can elect itself alone, which a search that renames nodes could miss.
        new Sets("n3-alone", static (nodes, voters) => nodes.Contains(N3) || 2 * nodes.Count > voters.Count).Register();
        new FlexibleQuorums().Register();
        ExplorationBounds bounds = new() { Terms = 2, Writes = 0, Crashes = 0, Variant = "n3-alone" };

        Assert.False(bounds.MergesRenamed);
        Assert.Equal(ExplorationEnding.Violation, ExhaustiveSearch.Run(bounds).Ending);
        Assert.Equal(ExplorationEnding.Exhausted, ExhaustiveSearch.Run(bounds with { Nodes = 2, Variant = "flexible-quorums" }).Ending);
    }

    [Fact]
    public void A_variant_that_changes_its_mind_later_is_named_in_every_run_from_then_on()
    {
        bool isLate = false;
        new Choices("slow-clock", stands: _ => !isLate).Register();
        SearchPlan plan = new SwarmSearchOptions { Variant = "slow-clock" }.PlanOf(1);
        Assert.Empty(SearchRun.Execute(plan).Violations);

        isLate = true;
        Violation first = SearchRun.Execute(plan).Violations[0];
        isLate = false;

        Assert.All(
            [first, SearchRun.Execute(plan).Violations[0]],
            static one => Assert.Contains("the variant 'slow-clock' gave two answers in Stands", $"{one}", StringComparison.Ordinal));
    }

    [Fact]
    public void A_variant_that_overrides_nothing_costs_what_standard_raft_does()
    {
        new Choices("same").Register();

        SwarmReport report = SwarmSearch.Run(new SwarmSearchOptions { Variant = "same", FirstSeed = 14, Runs = 7, Cores = 1 });

        Assert.Equal((report.Coverage.StandardCosts, report.Coverage.StandardService), (report.Coverage.Costs, report.Coverage.Service));
        Assert.Contains("never differed", report.Coverage.WhyNoVerdict(hasVariant: true), StringComparison.Ordinal);
    }

    [Fact]
    public void The_search_does_not_wait_for_a_timeout_of_a_day() => Assert.Equal(
        64 * RaftOptions.Default.ElectionTimeoutMax, new Sleepy().ApplyTo(RaftOptions.Default).LongestTimeout([N1]));

    [Fact]
    public void Seeds_take_turns_with_changes_of_members_and_lost_disks()
    {
        SwarmSearchOptions search = new() { Variant = "flexible-quorums", Faults = FaultKinds.MembershipChanges | FaultKinds.Wipes };

        Assert.Equal([FaultKinds.MembershipChanges, FaultKinds.Wipes], [search.PlanOf(1).Faults, search.PlanOf(2).Faults]);
    }

    [Fact]
    public void Quorums_that_are_wrong_only_for_nine_voters_are_found()
    {
        new Sets("nine", commits: static (nodes, voters) => nodes.Count >= (voters.Count == 9 ? 4 : (voters.Count / 2) + 1)).Register();

        Assert.NotEmpty(SwarmSearch.Run(new SwarmSearchOptions { Variant = "nine", Runs = 40, Cores = 1 }).Failures);
    }

    private static bool HasMostWeight(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) =>
        2 * nodes.Sum(static node => node.Number) > voters.Sum(static node => node.Number);

    private SimulatedGroup Create(RaftVariant variant, int nodes) =>
        _world.CreateGroup(new() { Nodes = nodes, Options = variant.ApplyTo(RaftOptions.Default with { Leases = true }) });

    private SimulatedGroup Led(RaftVariant variant, int nodes)
    {
        SimulatedGroup group = Create(variant, nodes);
        group.Campaign(N1, isForced: true);
        _world.RunUntil(Ample);
        return group;
    }

    private (bool Writes, bool Reads) Serves(SimulatedGroup group, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        (bool writes, bool reads) = (false, false);
        group.Read(N1, KeyValueQuery.Get("x"), consistency, answer => reads = answer.Outcome == ReadOutcome.Answered);
        group.Propose(N1, KeyValueCommand.Set("x", "1"), answer => writes = answer.Outcome == ProposalOutcome.Applied);
        _world.RunUntil(_world.Now + Ample);
        Assert.Empty(group.Violations);
        return (writes, reads);
    }

    private delegate bool IsQuorum(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters);

    private sealed class Sleepy : RaftVariant
    {
        public override string Name => "sleepy";

        public override TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) => TimeSpan.FromDays(1);
    }

    private sealed class Sets(string name, IsQuorum? elects = null, IsQuorum? commits = null) : RaftVariant
    {
        public override string Name => name;

        public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => (elects ?? base.Elects)(nodes, voters);

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => (commits ?? base.Commits)(nodes, voters);
    }

    private sealed class Choices(string name, Func<VariantNode, bool>? stands = null, Func<VariantNode, NodeId, bool>? votes = null)
        : RaftVariant
    {
        public override string Name => name;

        public override bool Stands(VariantNode node) => stands?.Invoke(node) ?? true;

        public override bool Votes(VariantNode node, NodeId candidate) => votes?.Invoke(node, candidate) ?? true;
    }
}
