using RaftOrleans.Lab;

namespace RaftOrleans.Rehearsal;

/// <summary>Takes three silos under load from an old build to a new one, back, and forward again, and then raises the version of the cluster.</summary>
internal sealed class UpgradeScenario(Cluster cluster, Findings findings, string oldBuild, string newBuild)
{
    /// <summary>Lets each mix of programs serve calls for a while.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);

    private readonly List<string[]> _steps = [];

    /// <remarks>The new build is in <see cref="Setup.Binaries"/>.</remarks>
    public static async Task RunAsync(Workspace workspace, Setup setup, string oldBuild, bool isOneWay, bool hasOpenPorts)
    {
        Findings findings = new(workspace);
        string[] settings = hasOpenPorts ? [.. setup.Settings, "Raft:ProtectPorts="] : setup.Settings;
        using Cluster cluster = await Cluster.StartOnRaftAsync(workspace, setup with { Binaries = oldBuild, Settings = settings });
        UpgradeScenario scenario = new(cluster, findings, oldBuild, setup.Binaries);
        CounterHistory history = new(setup.Groups);
        Task operating = scenario.OperateAsync(isOneWay, hasOpenPorts);
        findings.Add(await history.ReadAsync(cluster, operating));
        await operating;
        await Task.WhenAll(cluster.Up.Select(static silo => silo.TellAsync(Question.StopLoad)));
        if (hasOpenPorts)
        {
            await scenario.ProtectAsync();
        }

        Ledger ledger = new(cluster);
        findings.Add(await ledger.ReadBackAsync(cluster.Up[0]));
        await cluster.KillAllAsync();

        CallRecord[] failed = [.. ledger.Failures.Where(IsCommand)];
        string? violation = history.Check(ledger);
        findings.Add(Ledger.Describe(failed));
        findings.Add(violation is null ? [] : [violation]);
        Markdown.Head($"{setup}.", ["step", "versions of the silos"], "active version");
        scenario._steps.ForEach(Markdown.Line);
        Markdown.Notes(
        [
            $"{failed.Length:N0} of {ledger.Calls.Count(IsCommand):N0} typed commands failed.",
            $"The history of these commands and of {history.Reads:N0} reads is {(violation is null ? "" : "not ")}linearizable.",
            $"{ledger.Failures.Count - failed.Length:N0} of {ledger.Calls.Count(static call => !IsCommand(call)):N0} grain calls failed.",
        ]);
        findings.Conclude();
    }

    private static bool IsCommand(CallRecord call) => call.Kind is CallKind.Command;

    private async Task OperateAsync(bool isOneWay, bool hasOpenPorts)
    {
        ClusterReport first = await NoteAsync("old");
        if (hasOpenPorts)
        {
            await StayOpenAsync(cluster.Silos[0]);
        }

        ClusterReport upgraded = await RollAsync("new", newBuild, first.ActiveVersion);
        if (!isOneWay)
        {
            await RollAsync("back to old", oldBuild, first.ActiveVersion);
            upgraded = await RollAsync("new again", newBuild, first.ActiveVersion);
        }

        int version = upgraded.Silos[0].Versions!.Max;
        await cluster.UntilHealthyAsync(cluster.Up[0], RaftHealthChecks.Cluster);
        await cluster.Up[0].AskAsync<int>(Question.FinishUpgrade);
        Require(await NoteAsync("upgrade finish"), version);
        if (first.Silos[0].Versions!.Max < version)
        {
            await RefuseOldAsync(cluster.Silos[^1]);
            Require(await NoteAsync("old is refused, new returns"), version);
        }

        await Task.Delay(Settling);
    }

    private async Task<ClusterReport> RollAsync(string step, string build, int version)
    {
        foreach (Silo silo in cluster.Silos)
        {
            await StopAsync(silo);
            silo.Binaries = build;
            await cluster.JoinAsync(silo);
        }

        ClusterReport report = await NoteAsync(step);
        Require(report, version);
        return report;
    }

    private async Task RefuseOldAsync(Silo silo)
    {
        await StopAsync(silo);
        silo.Binaries = oldBuild;
        string? log = await silo.StartInVainAsync();
        if (log?.Split('\n').FirstOrDefault(static line => line.Contains("too old", StringComparison.Ordinal)) is { } refusal)
        {
            Cluster.Log(refusal.Trim());
        }
        else
        {
            findings.Add(log is null ? "The old program has started after the version had risen." : $"The old program has ended without the remedy: {log}");
        }

        silo.Binaries = newBuild;
        await cluster.JoinAsync(silo);
    }

    /// <summary>Forgets the step of the changelog once, and then takes it.</summary>
    private async Task StayOpenAsync(Silo silo)
    {
        await StopAsync(silo);
        silo.Binaries = newBuild;
        if (await silo.StartInVainAsync() is not { } log || !log.Contains("ProtectPorts=false for a rolling", StringComparison.Ordinal))
        {
            findings.Add("A protected silo has met the open cluster, and has not named the line for a rolling upgrade.");
        }

        cluster.Silos.ToList().ForEach(static each => each.ProtectPorts = "false");
        await cluster.JoinAsync(silo);
    }

    /// <summary>One silo demands protection, so the cluster forms only if the secret alone protects the others.</summary>
    private async Task ProtectAsync()
    {
        cluster.Silos.ToList().ForEach(static silo => silo.ProtectPorts = "");
        cluster.Silos[0].ProtectPorts = "true";
        await cluster.RestartAllAsync();
        await NoteAsync("full stop, protected");
    }

    private async Task StopAsync(Silo silo)
    {
        await Task.Delay(Settling);
        await cluster.UntilHealthyAsync(silo, RaftHealthChecks.Rollout);
        await Cluster.LeaveAsync(silo);
    }

    private async Task<ClusterReport> NoteAsync(string step)
    {
        ClusterReport? found = null;
        await cluster.UntilReportAsync("all silos to answer", report => (found = report).Silos.Count(static silo => silo.IsRunning) == cluster.Silos.Count);
        _steps.Add([step, string.Join(", ", found!.Silos.Select(static silo => silo.Versions)), $"{found.ActiveVersion}"]);
        Cluster.Log(string.Join("; ", _steps[^1]));
        return found;
    }

    private void Require(ClusterReport report, int version) =>
        findings.Add(report.ActiveVersion == version ? [] : [$"After the step '{_steps[^1][0]}', version {report.ActiveVersion} is active instead of {version}."]);
}
