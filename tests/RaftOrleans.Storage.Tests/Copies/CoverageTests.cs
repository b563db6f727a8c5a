using RaftOrleans.Consensus;

namespace RaftOrleans.Storage.Tests;

public sealed class CoverageTests
{
    /// <summary>The holder is in life 7, has replaced life 6, and has a snapshot up to 4@2 and the entry 5@3 with the command 1.</summary>
    [Theory]
    [InlineData(7, 5, 3, 1, "Yes")]
    [InlineData(7, 5, 3, 2, "No")]
    [InlineData(7, 5, 2, 1, "No")]
    [InlineData(7, 6, 3, 1, "No")]
    [InlineData(7, 4, 2, 1, "Yes")]
    [InlineData(7, 4, 1, 1, "No")]
    [InlineData(7, 3, 1, 1, "Yes")]
    [InlineData(7, 3, 3, 1, "No")]
    [InlineData(6, 9, 9, 1, "Yes")]
    [InlineData(5, 3, 1, 1, "No")]
    [InlineData(0, 3, 1, 1, "Unknown")]
    [InlineData(0, 5, 3, 1, "Yes")]
    [InlineData(0, 5, 3, 2, "No")]
    public void A_copy_is_covered_only_by_its_own_history(long life, long index, long term, byte command, string expected)
    {
        CopyHistory holder = CopyHistory.Of(7, new LogPosition(4, 2), [[Entry(5, 3, 1)]]) with { Replaced = [6] };

        Assert.Equal(expected, Coverage.Of(holder, CopyMark.Of(life, Entry(index, term, command))).ToString());
    }

    [Theory]
    [InlineData(5, 3, "Yes")]
    [InlineData(4, 2, "Unknown")]
    [InlineData(3, 1, "Unknown")]
    [InlineData(3, 3, "No")]
    public void A_snapshot_proves_no_entry_by_its_content(long index, long term, string expected)
    {
        CopyHistory holder = CopyHistory.Of(7, new LogPosition(4, 2), [[Entry(5, 3, 1)]]);

        Assert.Equal(expected, Coverage.ByContent(holder, CopyMark.Of(7, Entry(index, term, 1))).ToString());
    }

    /// <summary>The holder has started at frame 0 as run 1, and at frame 100 as run 2. The copy's runs are digits.</summary>
    [Theory]
    [InlineData("1", 100, false, "Yes")]
    [InlineData("12", 150, false, "Yes")]
    [InlineData("1", 101, false, "No")]
    [InlineData("1", 101, true, "Unknown")]
    [InlineData("13", 150, true, "No")]
    [InlineData("4", 50, false, "Unknown")]
    [InlineData("", 50, false, "Unknown")]
    public void A_log_continues_a_copy_that_ends_within_one_of_its_runs(string runs, long lastFrame, bool hasGaps, string expected)
    {
        Assert.Equal(expected, RunsOf("12", 200, false).Continues(RunsOf(runs, lastFrame, hasGaps)).ToString());

        static LogRuns RunsOf(string ids, long lastFrame, bool hasGaps) =>
            new([.. ids.Select(static (id, place) => new LogRuns.Run(id, place * 100))], lastFrame, hasGaps);
    }

    private static LogEntry Entry(long index, long term, byte command) => new(index, term, default, EntryKind.Command, new[] { command });
}
