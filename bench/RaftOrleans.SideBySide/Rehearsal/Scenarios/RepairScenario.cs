using RaftOrleans.Lab;

namespace RaftOrleans.Rehearsal;

/// <summary>Damages each disk in three ways, and then replaces two founding silos. The only commands are drain and remove.</summary>
internal sealed class RepairScenario(Cluster cluster, Redundancy truth)
{
    /// <summary>Long enough for health to be sampled on the other silos.</summary>
    private static readonly TimeSpan Downtime = TimeSpan.FromSeconds(3);

    /// <summary>The writes of this time are missing from an older copy.</summary>
    private static readonly TimeSpan AgeOfCopy = TimeSpan.FromSeconds(10);

    private readonly List<(string Name, double Began, double Ended)> _steps = [];

    public static async Task RunAsync(Workspace workspace, Setup setup)
    {
        Findings findings = new(workspace);
        using Cluster cluster = await Cluster.StartOnRaftAsync(workspace, setup);
        HealthAudit audit = new(cluster, new Redundancy(await cluster.Up[0].AskAsync<string[]>(Question.Groups)));
        RepairScenario scenario = new(cluster, audit.Truth);
        await scenario.DamageDisksAsync();
        await scenario.ReplaceSilosAsync();
        string health = await audit.FinishAsync(findings);
        await scenario.StepAsync("restart all silos", cluster.RestartAllAsync);

        Ledger ledger = new(cluster);
        findings.Add(Ledger.Describe(ledger.Failures.Where(static call => call.Kind is CallKind.Command)));
        findings.Add(await ledger.ReadBackAsync(cluster.Up[0]));
        await cluster.KillAllAsync();
        scenario.WriteTable(setup, ledger);
        Markdown.Notes(
        [
            $"Acknowledged and read back: {string.Join(", ", ledger.Calls.Where(static call => call.Count is not null).CountBy(static call => call.Kind).Select(static kind => $"{kind.Value:N0} ({kind.Key})"))}.",
            health,
            .. Ledger.Describe(ledger.Failures),
        ]);
        findings.Conclude();
    }

    private static bool IsSpread(ClusterReport report, int silos) => report is { Health: ClusterHealth.Healthy, RepairsWaiting: 0 }
        && report.Silos.Count == silos
        && report.Silos.Min(static silo => silo.Nodes) is var fewest and > 0
        && report.Silos.Max(static silo => silo.Nodes) <= (fewest * 1.2) + 2;

    private async Task DamageDisksAsync()
    {
        string copy = Path.Combine(cluster.Home, "copy");
        foreach (Silo silo in cluster.Silos)
        {
            await CrashAsync(silo, "empty disk", () => Disks.Wipe(silo.Data));
            await CrashAsync(silo, "flipped bits", () => Disks.FlipBits(silo.Data));
            await CrashAsync(silo, "intact disk", () => Disks.Copy(silo.Data, copy));
            await Task.Delay(AgeOfCopy);
            await CrashAsync(silo, "older copy", () => Disks.Copy(copy, silo.Data));
        }
    }

    private Task CrashAsync(Silo silo, string name, Action changeDisk) => StepAsync($"{silo.Name}: {name}", async () =>
    {
        truth.ExpectOutage();
        await silo.StopAsync(Signal.Kill);
        double stopped = Machine.Seconds;
        Task downtime = Task.Delay(Downtime);
        changeDisk();
        await downtime;
        truth.AddOutage(silo.Name, stopped);
        await cluster.JoinAsync(silo);
        await cluster.UntilHealthyAsync(silo, RaftHealthChecks.Cluster);
    });

    private async Task ReplaceSilosAsync()
    {
        await StepAsync("add silo4 and silo5", async () =>
        {
            await Task.WhenAll(cluster.JoinAsync(cluster.AddSilo()), cluster.JoinAsync(cluster.AddSilo()));
            await cluster.UntilReportAsync("an even spread", report => IsSpread(report, cluster.Silos.Count));
        });
        foreach (Silo silo in cluster.Silos.Take(2))
        {
            await StepAsync($"drain and remove {silo.Name}", async () =>
            {
                await cluster.Up[^1].TellAsync(Question.Drain, silo.Name);
                await cluster.UntilReportAsync($"the drain of {silo.Name}", report => report.Silos.Any(one => one.Name == silo.Name && one.MayGo));
                await cluster.Up[^1].TellAsync(Question.Remove, silo.Name);
                await Cluster.LeaveAsync(silo);
                Disks.Wipe(silo.Data);
                await cluster.UntilHealthyAsync(cluster.Up[^1], RaftHealthChecks.Cluster);
            });
        }
    }

    private async Task StepAsync(string name, Func<Task> step)
    {
        Cluster.Log($"begins: {name}");
        double began = Machine.Seconds;
        await step();
        _steps.Add((name, began, Machine.Seconds));
        Cluster.Log($"healthy after {Machine.Seconds - began:F1} s: {name}");
    }

    private void WriteTable(Setup setup, Ledger ledger)
    {
        Markdown.Head(
            $"{setup}. A time includes the start of the process, and {Downtime.TotalSeconds} s of downtime after kill -9.",
            ["step"], "until healthy, s", "failed commands", "longest command, s", "failed grain calls");
        foreach ((string name, double began, double ended) in _steps)
        {
            CallRecord[] failures = [.. ledger.Failures.Where(IsInStep)];
            IEnumerable<double> times = ledger.Calls.Where(call => call.Kind is CallKind.Command && IsInStep(call)).Select(static call => call.Ended!.Value - call.Began);
            Markdown.Line(
                name,
                $"{ended - began:F0}",
                $"{failures.Count(static call => call.Kind is CallKind.Command)}",
                $"{times.DefaultIfEmpty().Max():F1}",
                $"{failures.Count(static call => call.Kind is not CallKind.Command)}");

            bool IsInStep(CallRecord call) => call.Ended >= began && call.Ended < ended;
        }
    }
}
