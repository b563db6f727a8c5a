using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

public sealed class KillTableTests
{
    private static readonly BrokenRule QuickToFind = BrokenRule.Find("quorum-too-small")!;
    private static readonly BrokenRule HardToFind = BrokenRule.Find("commit-earlier-term")!;

    [Fact]
    [Tier(Tier.Gate)]
    public void Each_master_seed_searches_seeds_of_its_own_and_the_smallest_kill_is_kept()
    {
        KillTableOptions options = new() { Masters = 2, MaxRuns = 200, ShrinkRuns = 20, Cores = 1 };
        List<(int Master, long Runs)> told = [];

        KillRow row = KillTable.Measure(QuickToFind, options, (master, runs) => told.Add((master, runs)));

        Assert.True(row.IsFound);
        Assert.Equal([1, 2], row.Kills.Select(kill => kill.Master));
        foreach (Kill kill in row.Kills)
        {
            Assert.Equal(KillTableOptions.FirstSeed(kill.Master) + kill.Runs - 1, kill.Run!.Plan.Seed);
            Assert.Equal(kill.Runs, told.Where(run => run.Master == kill.Master).Max(run => run.Runs));
            Assert.Contains(kill.Run.Violation!.Property, QuickToFind.Oracles);
        }

        Assert.NotNull(row.Smallest!.Plan.Schedule);
        Assert.Contains(row.Smallest.Repeat().Violations, violation => violation.Property == row.Smallest.Violation!.Property);
    }

    [Fact]
    public void A_rule_that_no_run_has_found_is_not_found()
    {
        KillRow row = KillTable.Measure(HardToFind, new KillTableOptions { Masters = 2, MaxRuns = 1 });

        Assert.False(row.IsFound);
        Assert.Null(row.Median);
        Assert.Null(row.Smallest);
        Assert.All(row.Kills, kill => Assert.Null(kill.Runs));
    }

    [Theory]
    [InlineData(3L, 9L, 3L, 1L)]
    [InlineData(5L, 9L, 5L, 1L, 7L)]
    [InlineData(9L, null, 9L, 1L)]
    [InlineData(null, null, null, 1L)]
    public void Nothing_found_counts_as_more_runs_than_any(long? median, params long?[] runs)
    {
        KillRow row = new(QuickToFind, [.. runs.Select((number, at) => new Kill(at + 1, number, null))], null);

        Assert.Equal(median, row.Median);
        Assert.Equal(runs.All(number => number is not null), row.IsFound);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void The_page_tells_what_was_found_and_what_was_not()
    {
        KillTableOptions options = new() { Masters = 1, MaxRuns = 200, ShrinkRuns = 20 };
        KillRow found = KillTable.Measure(QuickToFind, options);
        KillRow missed = new(HardToFind, [new Kill(1, null, null)], null);

        string page = KillTableDocument.Of([found, missed], options);

        Assert.Contains("The search found 1 of 2 bugs from every master seed.", page, StringComparison.Ordinal);
        Assert.Contains($"](broken-rules/{KillTableDocument.FileName(QuickToFind)}) |\n", page, StringComparison.Ordinal);
        Assert.Contains("| search, exploration | [", page, StringComparison.Ordinal);
        Assert.Contains($"| {HardToFind.Number} | `{HardToFind.Name}` | {HardToFind.Broken} | over 200 | none | | | |\n", page, StringComparison.Ordinal);
        Assert.Contains($"| {found.Smallest!.Violation!.Property} | search", page, StringComparison.Ordinal);
    }

    [Fact]
    public void More_runs_than_there_are_seeds_of_a_master_seed_are_refused()
    {
        Assert.Throws<ArgumentOutOfRangeException>(
            () => KillTable.Measure(QuickToFind, new KillTableOptions { MaxRuns = KillTableOptions.SeedsApart + 1 }));
        Assert.Throws<ArgumentOutOfRangeException>(() => KillTable.Measure(QuickToFind, new KillTableOptions { Masters = 0 }));
    }

    [Fact]
    public void It_ends_when_it_is_told_to()
    {
        using CancellationTokenSource ended = new();
        long last = 0;

        Assert.Throws<OperationCanceledException>(() => KillTable.Measure(
            HardToFind,
            new KillTableOptions { Cores = 1 },
            (_, runs) =>
            {
                last = runs;
                ended.Cancel();
            },
            ended.Token));
        Assert.Equal(1, last);
    }
}
