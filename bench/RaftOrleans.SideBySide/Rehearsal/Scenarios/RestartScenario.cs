namespace RaftOrleans.Rehearsal;

/// <summary>Kills and starts silos with many groups. Each group has a caller on each silo, which tries until it is served.</summary>
internal sealed class RestartScenario(Cluster cluster, int groups, Findings findings)
{
    private const double MaxTimeRatio = 1.2, MaxMemoryRatio = 1.5, MaxLinesPerGroup = 5;

    private static readonly TimeSpan CallersTimeout = TimeSpan.FromMinutes(15);

    /// <summary>Longer than a call may take.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(40);

    private readonly Silo[] _silos = [cluster.AddSilo(), cluster.AddSilo(), cluster.AddSilo()];
    private readonly long[] _acknowledged = new long[groups];
    private int _lines;

    public static async Task RunAsync(Workspace workspace, Setup setup, int[] counts)
    {
        Findings findings = new(workspace);
        string[] settings =
            ["Logging:LogLevel:RaftOrleans=Information", "Logging:Console:FormatterOptions:SingleLine=true", .. setup.Settings];
        Markdown.Head(
            "From the start of the processes until all callers are served and the cluster is healthy.",
            ["groups", "start"],
            "time, s",
            "peak of a silo, MB",
            "lines of log for each group");
        foreach (int groups in counts)
        {
            using Cluster cluster = Cluster.OnRaft(workspace, setup with { Groups = groups, Settings = settings }, $"groups{groups}");
            await new RestartScenario(cluster, groups, findings).MeasureAsync();
            await cluster.KillAllAsync();
        }

        findings.Conclude();
    }

    private async Task MeasureAsync()
    {
        Cost first = await StartAsync("first", down: 3, TimeSpan.Zero);
        Cost again = await StartAsync("all three after kill -9", down: 3, TimeSpan.Zero);
        Require("time to that of the first start", again.Seconds / first.Seconds, MaxTimeRatio);
        Require("memory to that of the first start", again.Bytes / first.Bytes, MaxMemoryRatio);
        Require("lines of log for each group", again.Lines, MaxLinesPerGroup);
        await StartAsync("one after kill -9", down: 1, TimeSpan.Zero);
        await StartAsync($"two after {Outage.TotalSeconds} s", down: 2, Outage);
    }

    private async Task<Cost> StartAsync(string name, int down, TimeSpan outage)
    {
        await Task.WhenAll(_silos[..down].Where(static silo => silo.IsUp).Select(static silo => silo.StopAsync(Signal.Kill)));
        Task<long[]>[] survivors = [.. _silos[down..].Select(InsistAsync)];
        await Task.Delay(outage);
        double began = Machine.Seconds;
        long[][] answers = await Task.WhenAll(survivors.Concat(_silos[..down].Select(async silo =>
        {
            await silo.StartAsync();
            return await InsistAsync(silo);
        })));
        await cluster.UntilHealthyAsync(_silos[0], RaftHealthChecks.Cluster);

        int lines = _silos.SelectMany(static silo => silo.Lives).Sum(static life => File.ReadLines(life.Worker.Child.Log).Count());
        Cost cost = new(Machine.Seconds - began, _silos.Max(static silo => silo.TakePeakMemory()), (double)(lines - _lines) / groups);
        _lines = lines;
        Markdown.Line($"{groups:N0}", name, $"{cost.Seconds:N1}", $"{cost.Bytes / 1e6:N0}", $"{cost.Lines:N1}");
        CheckCounts(answers);
        return cost;
    }

    private static Task<long[]> InsistAsync(Silo silo) => silo.AskAsync<long[]>(new Order(Question.Insist, []), CallersTimeout);

    private void CheckCounts(long[][] answers)
    {
        for (int group = 0; group < groups; group++)
        {
            long[] counts = [.. answers.Select(ofSilo => ofSilo[group])];
            if (counts.Min() <= _acknowledged[group] || counts.Distinct().Count() < counts.Length)
            {
                findings.Add($"{Calls.GroupName(group)} has answered {string.Join(", ", counts)} after {_acknowledged[group]}.");
            }

            _acknowledged[group] = counts.Max();
        }
    }

    private void Require(string what, double value, double max) =>
        findings.Add(value > max ? [$"In the restart of {groups:N0} groups, the {what} is {value:N2}; the goal is {max}."] : []);

    private sealed record Cost(double Seconds, double Bytes, double Lines);
}
