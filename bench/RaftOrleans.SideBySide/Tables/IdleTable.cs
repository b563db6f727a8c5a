using System.Diagnostics;
using static RaftOrleans.SideBySide.Markdown;

namespace RaftOrleans.SideBySide;

/// <summary>The processor time of systems that have worked and now get no calls.</summary>
internal sealed class IdleTable(Timing timing)
{
    public const string RowName = "idle";

    private readonly List<(Contender System, Sample Percent)> _lines = [];

    public async Task MeasureAsync(Contender[] systems)
    {
        if (systems.Length == 0)
        {
            return;
        }

        // The first round does not count, because the systems finish the background work of their load.
        await Console.Error.WriteLineAsync($"idle for {(timing.Rounds + 1) * timing.IdleSeconds} s");
        await MeasureRoundAsync(systems);
        List<double[]> rounds = [];
        while (rounds.Count < timing.Rounds)
        {
            rounds.Add(await MeasureRoundAsync(systems));
        }

        _lines.AddRange(systems.Select((system, i) => (system, new Sample(rounds.Select(round => round[i])))));
    }

    public void Write()
    {
        if (_lines.Count == 0)
        {
            return;
        }

        Sample? etcd = _lines.Find(static line => line.System is EtcdMembers).Percent;
        Head(
            $"No calls; {Rounds(timing.Rounds)} of {timing.IdleSeconds} s. A database's line includes its three silos.",
            ["idle system"],
            "CPU, % of a core (range)", "ratio to etcd");
        foreach ((Contender system, Sample percent) in _lines)
        {
            string ratio = etcd is null || system is EtcdMembers ? "" : Figure(percent.Median / etcd.Median, 2);
            Line(system.Title, percent.MedianAndRange(1), ratio);
        }
    }

    private async Task<double[]> MeasureRoundAsync(Contender[] systems)
    {
        double[] before = Array.ConvertAll(systems, static system => system.ProcessorSeconds(withClient: false));
        Stopwatch clock = Stopwatch.StartNew();
        await Task.Delay(TimeSpan.FromSeconds(timing.IdleSeconds));
        double seconds = clock.Elapsed.TotalSeconds;
        return [.. systems.Select((system, i) => (system.ProcessorSeconds(withClient: false) - before[i]) * 100 / seconds)];
    }
}
