namespace RaftOrleans.Rehearsal;

/// <summary>Kills one, two or all silos while they move state to or from the disk, and then looks for every acknowledged write.</summary>
internal sealed class KillsScenario(Cluster cluster)
{
    private const string RocksDb = "RocksDb";
    private const string Memory = "Memory";

    private static readonly TimeSpan MaxWaitForFile = TimeSpan.FromSeconds(20);

    private enum Moment { Any, Flush, Refill, ChangeOfEngine }

    public static async Task RunAsync(Workspace workspace, Setup setup, int rounds, int states)
    {
        Findings findings = new(workspace);

        // With the default, the steady load would cause a flush only every few minutes.
        setup = setup with { Settings = [$"Raft:Engine={RocksDb}", "Raft:SnapshotEntries=500", .. setup.Settings] };
        using Cluster cluster = await Cluster.StartOnRaftAsync(workspace, setup);
        await Ballast.AskAsync<bool>(cluster, Question.Fill, states);
        Markdown.Head($"{states:N0} states of 1 KB; {setup}.", ["moment", "silo", "engine", "after a new file"], "round", "killed", "until healthy, s");
        KillsScenario scenario = new(cluster);
        for (int round = 1; round <= rounds; round++)
        {
            await scenario.KillAsync(round, (Moment)(round % 4), victims: 1 + (round % 3));
        }

        await cluster.RestartAllAsync();
        Ledger ledger = new(cluster);
        int acknowledged = ledger.Calls.Count(static call => call.Count is not null);
        findings.Add(acknowledged == 0 ? ["No call was acknowledged."] : await ledger.ReadBackAsync(cluster.Up[0]));
        await Ballast.VerifyAsync(cluster, states, findings);
        await cluster.KillAllAsync();
        Markdown.Notes([$"Acknowledged and read back: {acknowledged:N0} calls, and the {states:N0} states.", .. Ledger.Describe(ledger.Failures)]);
        findings.Conclude();
    }

    /// <summary>Waits until a silo creates a table of RocksDB, or with the other engine a snapshot.</summary>
    private static async Task<bool> UntilNewFileAsync(Silo silo)
    {
        string pattern = silo.Engine is Memory ? "*.snapshot*" : "*.sst";
        HashSet<string> known = [.. Files()];
        for (double end = Machine.Seconds + MaxWaitForFile.TotalSeconds; Machine.Seconds < end; await Task.Delay(2))
        {
            if (!known.IsSupersetOf(Files()))
            {
                return true;
            }
        }

        return false;

        string[] Files()
        {
            try
            {
                return Directory.GetFiles(silo.Data, pattern, SearchOption.AllDirectories);
            }
            catch (DirectoryNotFoundException)
            {
                return [];
            }
        }
    }

    private async Task KillAsync(int round, Moment moment, int victims)
    {
        // A silo on Memory is the next to change, so that both directions come up. The other moments need a silo on RocksDB.
        Silo[] silos = [.. cluster.Silos.Shuffle().OrderByDescending(silo => (silo.Engine is Memory) == (moment is Moment.ChangeOfEngine)).Take(victims)];
        Silo chosen = silos[0];
        Task starting = Task.CompletedTask;
        if (moment is Moment.Refill or Moment.ChangeOfEngine)
        {
            await chosen.StopAsync(Signal.Kill);
            if (moment is Moment.Refill)
            {
                Disks.Wipe(chosen.Data);
            }
            else
            {
                chosen.Engine = chosen.Engine is Memory ? RocksDb : Memory;
            }

            starting = chosen.StartAsync();
        }

        bool hasNewFile = moment is not Moment.Any && await UntilNewFileAsync(chosen);
        await Task.Delay(Random.Shared.Next(moment switch { Moment.Any => 5_000, Moment.Flush => 5, _ => 500 }));
        await Task.WhenAll(silos.Select(static silo => silo.StopAsync(Signal.Kill)));

        // The kill may have ended the start.
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        double killed = Machine.Seconds;
        await cluster.RecoverAsync(silos);
        Markdown.Line($"{moment}", chosen.Name, chosen.Engine ?? RocksDb, hasNewFile ? "yes" : "no", $"{round}", $"{victims}", $"{Machine.Seconds - killed:F1}");
    }
}
