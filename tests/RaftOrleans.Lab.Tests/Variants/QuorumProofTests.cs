using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

/// <summary>The check of quorums is exact, and each gap becomes a scenario that fails.</summary>
public sealed class QuorumProofTests
{
    private delegate bool IsQuorum(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters);

    [Fact]
    [Tier(Tier.Gate)]
    public void Drawn_rules_are_decided_as_by_trying_all_pairs_and_each_gap_has_a_scenario()
    {
        int[] kinds = new int[3];
        for (int seed = 1; seed <= 200; seed++)
        {
            Random random = new(seed);
            int size = 2 + random.Next(6);
            Rule rule = new($"drawn-{seed}", Draw(random, size), Draw(random, size));

            QuorumGap? gap = QuorumProof.Of(KnownVariants.Add(rule), [size]).Gap;

            Assert.True(AllPairsMeet(rule, size) == (gap is null), $"seed {seed}: {gap}");
            kinds[gap is null ? 0 : gap.OtherCommits ? 1 : 2]++;
            if (gap is not null)
            {
                AssertShown(rule, gap);
            }
        }

        Assert.All(kinds, static count => Assert.InRange(count, 10, 150));
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("eleven", true, "n1 n2 n3 n4 n5 n6 n7 n8 n9 n10 n11")]
    [InlineData("without-n1", true, "n2 n3 n4")]
    [InlineData("without-n1", false, "n2 n3 n4")]
    [InlineData("replaced", true, "n1.1 n2 n3 n4")]
    [InlineData("replaced", false, "n1.1 n2 n3 n4")]
    public void A_rule_that_is_wrong_only_for_some_voters_is_found(string which, bool commits, string expected)
    {
        Rule rule = new($"{which}-{(commits ? "commits" : "elects")}", commits ? Majority : Wrong, commits ? Wrong : All);

        QuorumGap gap = QuorumProof.Of(KnownVariants.Add(rule)).Gap!;

        Assert.Equal((expected, commits), (string.Join(' ', gap.Voters), gap.OtherCommits));
        AssertShown(rule, gap);

        bool Wrong(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => which switch
        {
            "eleven" when voters.Count == 11 => nodes.Count >= 5,
            "without-n1" when voters is [{ Number: 2 }, { Number: 3 }, { Number: 4 }] => nodes.Count > 0,
            "replaced" when voters is [{ Incarnation: 1 }, _, _, _] => nodes.Count >= (commits ? 1 : 2),
            _ => Majority(nodes, voters),
        };
    }

    [Fact]
    public void Two_copies_and_four_votes_of_five_trade_elections_for_writes()
    {
        CheckedVariant variant = KnownVariants.Add(
            new Rule("two-and-four", static (nodes, _) => nodes.Count >= 4, static (nodes, _) => nodes.Count >= 2));

        Assert.Equal(new CrashesSurvived(5, Elections: 1, Writes: 3, Reads: 3), QuorumProof.CountCrashes(variant, 5));
        Assert.Equal(new CrashesSurvived(4, Elections: 1, Writes: 1, Reads: 1), QuorumProof.CountCrashes(null, 4));
    }

    private static bool Majority(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * nodes.Count > voters.Count;

    private static bool All(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => nodes.Count == voters.Count;

    /// <summary>Weights with a threshold, or a few sets of which one must be whole, or both.</summary>
    private static IsQuorum Draw(Random random, int size)
    {
        int[] weights = [.. Enumerable.Range(0, size).Select(_ => 1 + random.Next(random.Next(2) == 0 ? 1 : 4))];
        int needed = Math.Max(1, (int)Math.Ceiling(weights.Sum() * (0.35 + (0.65 * random.NextDouble()))));
        int[][] sets = [.. Enumerable.Range(0, random.Next(3)).Select(_ => random.GetItems<int>([.. Enumerable.Range(1, size)], size))];
        return (nodes, _) => nodes.Sum(node => weights[node.Number - 1]) >= needed
            || Array.Exists(sets, set => Array.TrueForAll(set, number => nodes.Contains(NodeId.Of(number))));
    }

    private static bool AllPairsMeet(Rule rule, int size)
    {
        NodeId[] voters = [.. Enumerable.Range(1, size).Select(NodeId.Of)];
        List<NodeId[]> subsets = [[]];
        Array.ForEach(voters, voter => subsets.AddRange([.. subsets.Select(NodeId[] (some) => [.. some, voter])]));
        NodeId[][] deciding = [.. subsets.Where(some => rule.Elects(some, voters) || rule.Commits(some, voters))];
        return subsets.Where(some => rule.Elects(some, voters)).All(one => Array.TrueForAll(deciding, other => one.Intersect(other).Any()));
    }

    private static void AssertShown(Rule rule, QuorumGap gap)
    {
        FoundScenario? found = GapScenario.Find(gap, rule.Name);
        Assert.True(found is not null, $"{rule.Name}: {gap}");
        Scenario file = ScenarioFile.Parse(found.File.Write(null, []), "found");

        Assert.Equal($"{GapScenario.PropertyOf(gap)}", ScenarioRunner.RunSimulated(file).Violation?.Property);
        Assert.True(ScenarioRunner.RunSimulated(file with { Group = file.Group.WithVariant(null) }).Held);
    }

    private sealed class Rule(string name, IsQuorum elects, IsQuorum commits) : RaftVariant
    {
        public override string Name => name;

        public override bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => elects(nodes, voters);

        public override bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => commits(nodes, voters);
    }
}
