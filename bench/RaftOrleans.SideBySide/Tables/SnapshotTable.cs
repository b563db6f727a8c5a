using System.Diagnostics;
using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

/// <summary>What callers notice while the nodes of a large typed state take their automatic snapshots.</summary>
internal sealed class SnapshotTable(int callsPerSecond, int snapshots, double maxSeconds)
{
    private const int RowBytes = 100;
    private const int BlocksPerMegabyte = 1_000_000 / (Fill.Rows * RowBytes);

    /// <summary>Few keys, so that the commands hardly add to the size of the state.</summary>
    private readonly Job _commands = Row.Command with { Keys = 16, CallsPerSecond = callsPerSecond, Seconds = GroupWatch.SliceSeconds };

    public async Task WriteAsync(Workspace workspace, int[] sizes, double warmUpSeconds)
    {
        Contender system = Catalog.Create(workspace, Catalog.Typed);
        if (!await system.TryStartAsync())
        {
            return;
        }

        await system.WarmUpAsync([_commands with { Callers = 16 }], warmUpSeconds);
        Head(
            $"`SendAsync` of {_commands.Bytes} B, {callsPerSecond:N0} a second, to a typed state of rows of {RowBytes} bytes.",
            [],
            "state, MB", "seconds", "snapshots of each node", "p50, ms", "p99, ms", "longest call, ms", "new terms", "failed",
            "longest call just after filling, ms");
        List<string> notes = [];
        int filled = 0;
        foreach (int megabytes in sizes.Distinct().Order())
        {
            Job fill = new(Call.Fill, RowBytes - Fill.RowOverhead, Keys: (megabytes * BlocksPerMegabyte) - filled) { FirstKey = filled };
            await system.Workers[0].AskAsync<Tally>(Question.Run, fill);
            filled += fill.Keys;
            notes.AddRange(await MeasureAsync(system, megabytes));
        }

        Notes(notes);
    }

    private async Task<IEnumerable<string>> MeasureAsync(Contender system, int megabytes)
    {
        // The state has just grown by millions of objects, which the collector still moves. That time has its own column.
        Period filled = await RunUntilAsync(system, wanted: 1);
        Period settled = await RunUntilAsync(system, snapshots);

        Sample latencies = new(settled.Calls.Select(static call => call.Ended - call.Began));
        string[] failures = [.. filled.Calls.Concat(settled.Calls).Select(static call => call.Failure).OfType<string>()];
        Line(
            $"{megabytes:N0}", Figure(settled.Seconds, 0), $"{settled.Watch.Snapshots}", Figure(latencies.Median, 2),
            Figure(latencies.Percentile(99), 1), Figure(settled.Longest, 0),
            $"{filled.Watch.NewTerms + settled.Watch.NewTerms}", $"{failures.Length:N0}", Figure(filled.Longest, 0));
        return failures.Take(1).Select(failure => $"{megabytes} MB: {failure}");
    }

    /// <summary>Sends commands until each node has taken the wanted number of snapshots.</summary>
    private async Task<Period> RunUntilAsync(Contender system, int wanted)
    {
        GroupWatch watch = await GroupWatch.StartAsync(system);
        List<PacedCall> calls = [];
        Stopwatch clock = Stopwatch.StartNew();
        await watch.RepeatAsync(
            async () => calls.AddRange(await system.Places.PaceAsync(_commands)),
            () => watch.Snapshots >= wanted || clock.Elapsed.TotalSeconds >= maxSeconds);
        return new Period(watch, calls, clock.Elapsed.TotalSeconds);
    }

    private sealed record Period(GroupWatch Watch, List<PacedCall> Calls, double Seconds)
    {
        public double Longest => Calls.Max(static call => call.Ended - call.Due);
    }
}
