using RaftOrleans.Consensus;
using Xunit.Abstractions;

namespace RaftOrleans.Library.Tests.Typed.Contracts;

/// <summary>Pairs of versions of a state, drawn from seeds and compiled.</summary>
[Tier(Tier.Gate)]
public sealed class RandomVersionTests(ITestOutputHelper output) : IDisposable
{
    private static readonly Lazy<Pair[]> Pairs = new(static () => [.. LongTests.Seeds(60, 400, 3_000).Chunk(100).SelectMany(Compile)]);

    private readonly string _file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.contract.json");

    [Fact]
    public void A_new_build_has_equal_values_or_is_refused_at_the_start_and_by_the_unit_test()
    {
        int refused = Pairs.Value.Count(pair =>
        {
            try
            {
                return IsRefused(pair);
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException($"seed {pair.Seed}: {failure.Message}\n{pair.Sources}", failure);
            }
        });

        output.WriteLine($"{refused} of {Pairs.Value.Length} pairs were refused");
        Assert.InRange(refused, Pairs.Value.Length / 4, Pairs.Value.Length * 3 / 4);
    }

    [Fact]
    public void Without_the_comparison_values_change_silently() => Assert.Contains(Pairs.Value, static pair => ChangesSilently(pair, new AcceptsAnyBuild()));

    [Fact]
    public void Without_the_stored_beginning_values_change_silently() => Assert.Contains(Pairs.Value, static pair => ChangesSilently(pair, new BeginsWithInitializers()));

    public void Dispose() => File.Delete(_file);

    private static IEnumerable<Pair> Compile(int[] seeds)
    {
        (int Seed, bool IsAllowed, string Old, string New)[] drawn = [.. seeds.Select(static seed =>
        {
            Random random = new(seed);
            RandomVersion old = RandomVersion.Draw(random);
            RandomVersion next = Enumerable.Range(0, random.Next(1, 4)).Aggregate(old, (version, _) => version.Refactor(random));
            return (seed, next.IsAllowed, old.Source(next), next.Source(next));
        })];
        Build[] builds = Build.Compile([.. drawn.SelectMany(static one => new[] { one.Old, one.New })]);
        return drawn.Select((one, at) => new Pair(one.Seed, one.IsAllowed, $"{one.Old}\n{one.New}", builds[2 * at], builds[(2 * at) + 1]));
    }

    private static bool ChangesSilently(Pair pair, ContractRules rules)
    {
        StoredGroup group = new(pair.Old, rules);
        try
        {
            return group.RefusalOfLog(pair.New) is null && group.Shown != group.Deploy(pair.New).Shown;
        }
        catch (NewerVersionException)
        {
            return false;
        }
    }

    private bool IsRefused(Pair pair)
    {
        File.Delete(_file);
        Assert.Throws<InvalidOperationException>(() => pair.Old.CheckContract(_file));
        string? finding = Record.Exception(() => pair.New.CheckContract(_file))?.Message;
        StoredGroup group = new(pair.Old);
        string before = group.Shown;

        string? refusal = group.RefusalOfLog(pair.New);

        Assert.Equal(finding?.Split(". If ")[0], refusal?.Split(". The node ")[0]);
        Assert.Equal(refusal, group.RefusalOfSnapshot(pair.New));
        if (refusal is null)
        {
            Assert.Equal(before, group.FromSnapshot(pair.New));
            Assert.Equal(before, group.Deploy(pair.New).Shown);
            Assert.Equal(before, group.FromSnapshot(pair.Old));
        }

        Assert.False(refusal is not null && pair.IsAllowed, refusal);
        Assert.Equal(before, group.Deploy(pair.Old).Shown);
        return refusal is not null;
    }

    private sealed record Pair(int Seed, bool IsAllowed, string Sources, Build Old, Build New);

    private sealed class AcceptsAnyBuild : ContractRules
    {
        public override bool RefusesBuilds => false;
    }

    private sealed class BeginsWithInitializers : ContractRules
    {
        public override bool BeginsWithStoredState => false;
    }
}
