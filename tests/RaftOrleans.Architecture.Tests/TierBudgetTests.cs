namespace RaftOrleans.Architecture.Tests;

/// <summary>What each tier may start.</summary>
public sealed class TierBudgetTests
{
    private readonly TierBudget _budget = new(
        "RaftOrleans.Some.Tests",
        new TierLimits(["# a comment", "own-silos Some.Tour  # why", "quick Some.Tests 3 0", "gate  Some.Tests 4 1"]));

    [Theory]
    [InlineData(3, 0, "has started 3 silos of its own")]
    [InlineData(1, 0, "has started a silo of its own")]
    [InlineData(0, 1, "has started a process")]
    public void A_quick_test_that_starts_something_is_sent_to_the_gate(int silos, int processes, string finding)
    {
        string? byTest = _budget.Charge(Start(NewTest(Tier.Quick), silos, processes));
        Starts withFixture = NewTest(Tier.Quick);
        Start(withFixture.Parent!, silos, processes);

        Assert.StartsWith($"This quick test {finding}. It belongs in the gate", byTest, StringComparison.Ordinal);
        Assert.Equal(byTest, _budget.Charge(withFixture));
    }

    [Theory]
    [InlineData(Tier.Quick, true)]
    [InlineData(Tier.Gate, false)]
    public void Only_the_quick_tier_refuses_a_sweep(Tier tier, bool isRefused)
    {
        Starts test = Starts.Current = NewTest(tier);

        LongTests.Count(1, 2);

        Assert.Equal(isRefused, _budget.Charge(test)?.Contains("is a sweep", StringComparison.Ordinal) ?? false);
    }

    [Fact]
    public void A_listed_class_may_start_silos_but_no_process()
    {
        Assert.Null(_budget.Charge(Start(NewTest(Tier.Quick, "Some.Tour"), silos: 3)));
        Assert.NotNull(_budget.Charge(Start(NewTest(Tier.Quick, "Some.Tour"), silos: 0, processes: 1)));
    }

    [Fact]
    public void Shared_silos_count_once_and_refused_ones_not_at_all()
    {
        Starts collection = Start(new Starts("shared", Tier.Quick), silos: 3);

        Assert.NotNull(_budget.Charge(Start(NewTest(Tier.Quick), silos: 3)));
        Assert.Null(_budget.Charge(NewTest(Tier.Quick, collection: collection)));
        Assert.Null(_budget.Charge(NewTest(Tier.Quick, collection: collection)));
        Assert.Contains("has started 4 silos", _budget.Charge(Start(NewTest(Tier.Quick, "Some.Tour"), silos: 1)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0, "5 silos and 1 processes")]
    [InlineData(0, 1, "4 silos and 2 processes")]
    public void One_test_fails_when_a_tier_exceeds_its_limit(int silos, int processes, string used)
    {
        Assert.Null(_budget.Charge(Start(NewTest(Tier.Gate), silos: 4, processes: 1)));

        string? excess = _budget.Charge(Start(NewTest(Tier.Gate), silos, processes));

        Assert.Contains($"has started {used} so far, but tests/tier-limits.txt allows 4 and 1", excess, StringComparison.Ordinal);
        Assert.Null(_budget.Charge(NewTest(Tier.Gate)));
    }

    [Fact]
    public void A_tier_without_a_line_may_start_nothing() => Assert.NotNull(_budget.Charge(Start(NewTest(Tier.Long), silos: 1)));

    [Fact]
    public void An_invalid_line_of_the_limits_is_quoted() =>
        Assert.Contains(
            "'gate 4'", Assert.Throws<FormatException>(static () => new TierLimits(["gate 4"])).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(null, 1)]
    [InlineData("", 1)]
    [InlineData("87932340", 87_932_340)]
    public void The_seed_is_1_unless_it_is_set(string? variable, int seed) => Assert.Equal(seed, LongTests.ParseSeed(variable));

    [Theory]
    [InlineData("0")]
    [InlineData("1-5")]
    [InlineData("2147483647")]
    public void An_invalid_seed_is_rejected(string variable) => Assert.Throws<FormatException>(() => LongTests.ParseSeed(variable));

    private static Starts NewTest(Tier tier, string className = "Some.OtherTests", Starts? collection = null) =>
        new("a test", tier, new Starts(className, tier, collection ?? new Starts("a collection", tier)));

    private static Starts Start(Starts owner, int silos, int processes = 0)
    {
        Enumerable.Range(0, silos).ToList().ForEach(_ => owner.CountSilo());
        Enumerable.Range(0, processes).ToList().ForEach(_ => owner.CountProcess());
        return owner;
    }
}
