using System.Buffers;
using RaftOrleans.Consensus;
using Variants;

namespace RaftOrleans.Simulation.Tests;

/// <summary>A variant sees what its node knows, has parameters, and can name the next leader.</summary>
public sealed class VariantKnowledgeTests
{
    private static readonly TimeSpan Ample = TimeSpan.FromSeconds(5);
    private static readonly NodeId N1 = NodeId.Of(1), N2 = NodeId.Of(2), N3 = NodeId.Of(3);

    private readonly World _world = new(1);

    [Fact]
    public void A_follower_knows_the_round_trip_and_the_number_of_its_leader_and_counts_its_timeouts()
    {
        Spy spy = new("knows");
        SimulatedGroup group = Led(spy);
        spy.Asked.Clear();

        group.Partition([[N2]]);
        _world.RunUntil(_world.Now + TimeSpan.FromSeconds(1));

        VariantNode[] asked = [.. spy.Asked.Where(static node => node.Id == N2).DistinctBy(static node => node.Timeouts)];
        VariantPeer leader = asked[0].Peer(N1);
        Assert.Equal([1, 2, 3], asked.Take(3).Select(static node => node.Timeouts));
        Assert.Equal((N1, new LogPosition(1, 1), 12, null), (asked[0].Leader, asked[0].LastLog, leader.Told, leader.MatchIndex));
        Assert.InRange(leader.RoundTrip!.Value, 2 * WorldOptions.Default.LatencyMin, 2 * WorldOptions.Default.LatencyMax);
        Assert.InRange(leader.SinceContact!.Value, RaftOptions.Default.ElectionTimeoutMin, RaftOptions.Default.ElectionTimeoutMax);
        Assert.Null(asked[0].Peer(N3).SinceContact);
    }

    [Fact]
    public void A_voter_sees_both_logs()
    {
        Spy spy = new("compares");
        SimulatedGroup group = Led(spy);
        group.Partition([[N3]]);
        group.Propose(N1, KeyValueCommand.Set("x", "1"), static _ => { });
        _world.RunUntil(_world.Now + TimeSpan.FromMilliseconds(50));
        group.Heal();

        group.Campaign(N3, isForced: true);
        _world.RunUntil(_world.Now + TimeSpan.FromMilliseconds(10));

        Assert.Contains((new LogPosition(2, 1), new LogPosition(1, 1)), spy.Logs);
    }

    [Theory]
    [InlineData(3, 3, null)]
    [InlineData(7, 1, "does not vote")]
    public void A_leader_hands_over_only_to_a_voter(int heir, int leader, string? overruled)
    {
        SimulatedGroup group = Led(new Heir { Number = heir });

        Assert.Equal(NodeId.Of(leader), group.Leader!.Id);
        Assert.Matches(overruled ?? "^$", group.Node(N1).Core!.Overruled ?? "");
        Assert.Empty(group.Violations);
    }

    [Fact]
    public void A_leader_does_not_hold_its_calls_for_a_node_that_is_cut_off()
    {
        SimulatedGroup group = _world.CreateGroup(new() { Options = new Heir { Number = 3 }.ApplyTo(RaftOptions.Default) });
        bool hasBegun = false;
        group.Stepped = (node, _) => hasBegun |= !node.TransferTarget.IsNone;
        group.Partition([[N3]]);

        _world.RunUntil(Ample);

        Assert.Equal((true, false), (group.Leader is not null, hasBegun));
    }

    [Theory]
    [InlineData("quorum-sizes:commit=3", null)]
    [InlineData("quorum-sizes:comit=3", "has no parameter 'comit'; it has commit, elect")]
    [InlineData("quorum-sizes:commit=many", "needs a whole number for commit")]
    [InlineData("region-quorums:regions=us++eu", "needs regions such as")]
    public void Parameters_are_part_of_the_name(string name, string? error)
    {
        new QuorumSizes().Register();
        new RegionQuorums().Register();

        Assert.Matches(error ?? "^$", KnownVariants.WhyNot(name) ?? "");
        Assert.Equal(error is null, KnownVariants.Find(name) is not null);
    }

    [Fact]
    public void A_parameter_reaches_the_delegates_of_a_variant_and_leaves_its_name()
    {
        new Capturing().Register();

        CheckedVariant changed = KnownVariants.Find(KnownVariants.Read("copies-2:Copies=3:copies=1"))!;

        Assert.Equal("copies-2:copies=1", changed.Name);
        Assert.NotNull(QuorumProof.Of(changed, [4]).Gap);
    }

    [Fact]
    public void Two_groups_keep_the_parameters_of_their_own_instances()
    {
        RaftOptions[] options =
            [new Heir { Number = 2 }.ApplyTo(RaftOptions.Default), new Heir { Number = 3 }.ApplyTo(RaftOptions.Default)];
        SimulatedGroup[] groups = Array.ConvertAll(options, one => _world.CreateGroup(new() { Options = one }));

        _world.RunUntil(Ample);

        Assert.Equal([N2, N3], groups.Select(static group => group.Leader!.Id));
    }

    [Fact]
    public void The_note_of_a_variant_crosses_the_wire()
    {
        VariantNote note = new(Told: -7, TimeSpan.FromSeconds(3), Echo: null);
        ArrayBufferWriter<byte> bytes = new();
        List<Message> sent = [new TimeoutNow(N1, N2, 1) { Note = new CopyNote { OfVariant = note } }];

        MessageBatch.Encode([.. sent], bytes);

        Assert.Equal(note, Assert.Single(MessageBatch.Decode(bytes.WrittenMemory)).Note!.OfVariant);
    }

    [Fact]
    public void Long_timeouts_stretch_the_faults_of_a_run_and_show_as_time_without_a_leader()
    {
        new Tenfold().Register();
        SwarmSearchOptions search = new() { Variant = "tenfold", Sizes = [3], Faults = FaultKinds.Crashes, Runs = 1, Cores = 1 };

        SearchCoverage sums = SwarmSearch.Run(search).Coverage;

        Assert.Equal(10 * (search with { Variant = null }).PlanOf(1).FaultTime, search.PlanOf(1).FaultTime);
        Assert.True(sums.Service.Leaderless > 3 * sums.StandardService.Leaderless, $"{sums.Service} and {sums.StandardService}");
    }

    [Fact]
    public void Given_sizes_take_turns_and_keep_their_members()
    {
        SearchPlan[] plans = [.. Enumerable.Range(0, 200).Select(seed => new SwarmSearchOptions { Sizes = [2, 11] }.PlanOf(seed))];

        Assert.Equal([(2, 100), (11, 100)], plans.CountBy(static plan => plan.Nodes).Select(static one => (one.Key, one.Value)));
        Assert.DoesNotContain(plans, static plan => (plan.Faults & (FaultKinds.MembershipChanges | FaultKinds.Wipes)) != FaultKinds.None);
    }

    private SimulatedGroup Led(RaftVariant variant)
    {
        SimulatedGroup group = _world.CreateGroup(new() { Options = variant.ApplyTo(RaftOptions.Default) });
        group.Campaign(N1, isForced: true);
        _world.RunUntil(Ample);
        return group;
    }

    /// <summary>Its nodes stand only when they are told to.</summary>
    private sealed class Spy(string name) : RaftVariant
    {
        public override string Name => name;

        public List<VariantNode> Asked { get; } = [];

        public List<(LogPosition Own, LogPosition OfCandidate)> Logs { get; } = [];

        public override long? Tells(VariantNode node, NodeId peer) => (10 * node.Id.Number) + peer.Number;

        public override bool Stands(VariantNode node)
        {
            Asked.Add(node);
            return node.Timeouts == 0;
        }

        public override bool Votes(VariantNode node, NodeId candidate, LogPosition candidateLog)
        {
            Logs.Add((node.LastLog, candidateLog));
            return true;
        }
    }

    private sealed class Heir : RaftVariant
    {
        public override string Name => "heir";

        public int Number { get; init; }

        public override NodeId? HandsOverTo(VariantNode node) => NodeId.Of(Number);
    }

    private sealed class Capturing : RaftVariant
    {
        private readonly Func<int, bool> _isEnough;

        public Capturing() => _isEnough = copies => copies >= Copies;

        public override string Name => $"copies-{Copies}";

        public int Copies { get; init; } = 2;

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => _isEnough(nodes.Count);
    }

    private sealed class Tenfold : RaftVariant
    {
        public override string Name => "tenfold";

        public override TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) => 10 * drawn;
    }
}
