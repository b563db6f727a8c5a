namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>
/// The other direction of <see cref="RandomVersionTests"/>: builds that keep all values are accepted. Each seed draws a tree of versions,
/// and deploys along its branches.
/// </summary>
[Tier(Tier.Gate)]
public sealed class RandomHistoryTests
{
    private const int Versions = 5;
    private const int Deployments = 12;

    [Fact]
    public void Builds_that_keep_all_values_are_accepted_after_any_updates_rollbacks_and_snapshots()
    {
        foreach (int[] seeds in LongTests.Seeds(8, 20, 200).Chunk(40))
        {
            Tree[] trees = [.. seeds.Select(Draw)];
            Build[][] builds = [.. Build.Compile([.. trees.SelectMany(static tree => tree.Sources)]).Chunk(Versions)];
            Assert.All(trees, (tree, at) => Walk(tree, builds[at]));
        }
    }

    private static Tree Draw(int seed)
    {
        Random random = new(seed);
        List<RandomVersion> versions = [RandomVersion.Draw(random)];
        List<int[]> lines = [[0]];
        while (versions.Count < Versions)
        {
            int parent = random.Next(versions.Count);
            lines.Add([.. lines[parent], versions.Count]);
            versions.Add(versions[parent].Extend(random).Extend(random));
        }

        // The version whose values are shown gets no sample, so it is a copy.
        return new Tree(seed, [.. versions.Select(version => version.Source(versions[0] with { }))], lines);
    }

    private static void Walk(Tree tree, Build[] builds)
    {
        Random random = new(tree.Seed);
        (StoredGroup group, StoredGroup unchanged) = (new(builds[0]), new(builds[0]));
        for (int step = 0, running = 0; step < Deployments; step++)
        {
            // A rollback can go to any ancestor, and an update goes to a child.
            int[] next = [.. Enumerable.Range(0, Versions).Where(one => tree.IsAncestor(one, running) || tree.IsChild(one, running))];
            running = next[random.Next(next.Length)];

            Assert.Equal(unchanged.Shown, group.Deploy(builds[running]).Shown);
            Assert.Equal(unchanged.Send().Shown, group.Send().Shown);
            if (random.Next(4) == 0)
            {
                group.TakeSnapshot();
            }
        }
    }

    /// <summary>The line of a version has those that lead from the first one to it.</summary>
    private sealed record Tree(int Seed, string[] Sources, List<int[]> Lines)
    {
        public bool IsAncestor(int one, int of) => one != of && Lines[of].Contains(one);

        public bool IsChild(int one, int of) => Lines[one] is [.., int parent, _] && parent == of;
    }
}
