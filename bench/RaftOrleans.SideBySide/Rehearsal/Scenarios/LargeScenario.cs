namespace RaftOrleans.Rehearsal;

/// <summary>Takes three silos with more state than memory through a crash, a lost disk, a backup and a restore.</summary>
internal sealed class LargeScenario(Cluster cluster, Findings findings)
{
    private const long MaxResidentBytes = 1_000_000_000;

    private static readonly TimeSpan FileTimeout = TimeSpan.FromHours(1);

    public static async Task RunAsync(Workspace workspace, Setup setup, int states)
    {
        Findings findings = new(workspace);
        setup = setup with { Settings = ["Raft:Engine=RocksDb", .. setup.Settings] };
        string file = Path.Combine(workspace.CreateDirectory("backup"), "large.backup");
        Markdown.Head($"{states:N0} states of 1 KB; {setup}.", ["phase"], "time, s", "peak of silo1, MB", "silo2", "silo3");
        Ledger ledger;
        using (Cluster old = await Cluster.StartOnRaftAsync(workspace, setup))
        {
            await new LargeScenario(old, findings).FillAndSaveAsync(states, file);
            await old.KillAllAsync();
            ledger = new Ledger(old);
        }

        using Cluster next = await Cluster.StartOnRaftAsync(workspace, setup, "restored", hasLoad: false);
        await new LargeScenario(next, findings).RestoreAndReadAsync(states, file);
        findings.Add(await ledger.ReadBackAsync(next.Up[0]));
        await next.KillAllAsync();
        Markdown.Notes([$"The backup has {new FileInfo(file).Length / 1e6:N0} MB.", .. Ledger.Describe(ledger.Failures)]);
        findings.Conclude();
    }

    private async Task FillAndSaveAsync(int states, string file)
    {
        await PhaseAsync("fill", () => Ballast.AskAsync<bool>(cluster, Question.Fill, states));
        await PhaseAsync("kill -9 of all, until healthy", async () =>
        {
            await cluster.KillAllAsync();
            await cluster.RecoverAsync([.. cluster.Silos]);
        });
        await PhaseAsync("wipe silo3, until healthy", async () =>
        {
            Silo wiped = cluster.Silos[^1];
            await wiped.StopAsync(Signal.Kill);
            Disks.Wipe(wiped.Data);
            await cluster.RecoverAsync(wiped);
        });

        // So the backup must hold every acknowledged call.
        await Task.WhenAll(cluster.Up.Select(static silo => silo.TellAsync(Question.StopLoad)));
        await PhaseAsync("backup", () => cluster.Up[0].AskAsync<bool>(new Order(Question.Save, [file]), FileTimeout));
    }

    private async Task RestoreAndReadAsync(int states, string file)
    {
        await PhaseAsync("restore on new silos, until healthy", async () =>
        {
            await cluster.Up[0].AskAsync<bool>(new Order(Question.Restore, [file]), FileTimeout);
            await cluster.UntilHealthyAsync(cluster.Up[0], RaftHealthChecks.Cluster);
        });
        await PhaseAsync("read and compare", () => Ballast.VerifyAsync(cluster, states, findings));
    }

    private async Task PhaseAsync(string name, Func<Task> run)
    {
        double began = Machine.Seconds;
        await run();
        long[] peaks = [.. cluster.Silos.Select(static silo => silo.TakePeakMemory())];
        Markdown.Line([name, $"{Machine.Seconds - began:N1}", .. peaks.Select(static peak => $"{peak / 1e6:N0}")]);
        findings.Add(peaks.Max() > MaxResidentBytes ? [$"A silo had {peaks.Max() / 1e6:N0} MB resident in the phase '{name}'."] : []);
    }
}
