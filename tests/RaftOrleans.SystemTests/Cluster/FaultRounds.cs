using System.Diagnostics;
using RaftOrleans.Verification;
using Xunit.Abstractions;

namespace RaftOrleans.SystemTests;

/// <summary>
/// What the tests share that break silos in rounds. <c>RAFT_CRASH_REPORT</c> names a file that gets a line per round and the sums.
/// </summary>
internal static class FaultRounds
{
    private static readonly string? ReportFile = Environment.GetEnvironmentVariable("RAFT_CRASH_REPORT");

    /// <summary>The number of rounds: at least one for each kind of fault, and more if the size says so.</summary>
    public static int For(int faults) => faults * LongTests.Count(1, 1, 4);

    /// <summary>Writes a line into the output of a test and into the report.</summary>
    public static void Tell(ITestOutputHelper output, string line)
    {
        output.WriteLine(line);
        if (ReportFile is not null)
        {
            File.AppendAllText(ReportFile, line + Environment.NewLine);
        }
    }

    public static void AssertLinearizable(IEnumerable<Operation> history, string when)
    {
        LinearizabilityResult result = LinearizabilityChecker.Check(new OperationHistory(history));
        Assert.True(result.Verdict == LinearizabilityVerdict.Linearizable, $"{when}: {result.Verdict}: {result.Violation} {result.UnknownReason}");
    }

    /// <summary>The longest time without a success.</summary>
    public static TimeSpan LongestGap(long begin, IEnumerable<long> successes, long end)
    {
        long[] times = [begin, .. successes.Order(), end];
        return times.Zip(times.Skip(1), static (before, after) => Stopwatch.GetElapsedTime(before, after)).Max();
    }
}
