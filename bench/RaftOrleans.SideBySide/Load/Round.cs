using System.Diagnostics;

namespace RaftOrleans.SideBySide;

/// <summary>The figures of one system under one load. Times are in milliseconds.</summary>
internal sealed record Round(double Rate, double P50, double P99, long Failed, string? Failure)
{
    /// <summary>Wakes the system after the turns of the others: its threads, its connections and its sleeping groups.</summary>
    public const double LeadInSeconds = 0.3;

    public double ProcessorMicroseconds { get; private init; }

    public double DiskKilobytes { get; private init; }

    /// <summary>The percentage of a core that the rest of the machine took meanwhile, idle systems included.</summary>
    public double OthersPercent { get; private init; }

    public static async Task<Round> MeasureAsync(Machine machine, Contender system, Job job)
    {
        await system.RunAsync(job with { Seconds = LeadInSeconds });
        double written = machine.FlushDisk();
        double own = system.ProcessorSeconds(withClient: true);
        double all = Machine.BusySeconds();
        Stopwatch clock = Stopwatch.StartNew();

        Outcome outcome = await system.RunAsync(job);

        all = Machine.BusySeconds() - all;
        double seconds = clock.Elapsed.TotalSeconds;
        own = system.ProcessorSeconds(withClient: true) - own;
        written = machine.FlushDisk() - written;
        Sample latencies = Sample.OfLatencies(outcome.Tallies);
        return new Round(outcome.Calls / outcome.Seconds, latencies.Median, latencies.Percentile(99), outcome.Failed, outcome.Failure)
        {
            ProcessorMicroseconds = own * 1e6 / outcome.Calls,
            DiskKilobytes = written / 1024 / outcome.Calls,
            OthersPercent = Math.Max(0, all - own) * 100 / seconds,
        };
    }
}
