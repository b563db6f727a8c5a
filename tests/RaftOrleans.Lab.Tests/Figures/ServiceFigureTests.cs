namespace RaftOrleans.Lab.Tests;

public sealed class ServiceFigureTests
{
    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("sweep-find-leader", 5, 200)]
    [InlineData("sweep-first-commit", 2, 50)]
    [InlineData("sweep-commit-followers", 2, 300)]
    [InlineData("sweep-reconfiguration", 3, 10)]
    [InlineData("sweep-compaction", 3, 50)]
    [InlineData("sweep-restart", 3, 10)]
    [InlineData("sweep-fixed", 4, 100)]
    [InlineData("sweep-adaptive", 4, 100)]
    public void Later_rows_are_slower_than_the_first_and_every_trial_ends(string name, int later, int trials)
    {
        FigureRowResult[] rows = Make(name, trials, 0, later);

        Assert.True(Mean(rows[1]).Confidence.Low > Mean(rows[0]).Measured, $"{name}: {Mean(rows[0])} {Mean(rows[1])}");
        Assert.All(rows, row => Assert.Equal(0, row.Unended));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void Compaction_is_noticed_only_where_a_majority_does_it_at_once()
    {
        FigureRowResult[] rows = Make("sweep-compaction", 100, 0, 2, 3);

        // A snapshot takes a disk 50 ms; without one a commit is a matter of two messages.
        Assert.InRange(Mean(rows[1]).Measured, Mean(rows[0]).Measured, 10);
        Assert.InRange(Mean(rows[2]).Measured, 50, 60);
    }

    [Fact]
    public void Timeouts_that_follow_the_network_are_faster_in_a_fast_one()
    {
        double adaptive = Mean(Make("sweep-adaptive", 100, 0)[0]).Measured;
        double stays = Mean(Make("sweep-fixed", 100, 0)[0]).Measured;

        Assert.True(adaptive < stays / 3, $"{adaptive} ms, and {stays} ms where they stay");
    }

    private static FigureValue Mean(FigureRowResult row) => row.Values.Single(value => value.Statistic == Statistic.Mean);

    private static FigureRowResult[] Make(string name, int trials, params int[] rows)
    {
        Figure figure = KnownFigures.Named(name);
        return [.. FigureRun.Make(figure with { Rows = [.. rows.Select(row => figure.Rows[row])] }, new FigureOptions { Trials = trials }).Rows];
    }
}
