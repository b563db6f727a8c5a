namespace RaftOrleans.Rehearsal;

/// <summary>Restarts three silos in turn as the health checks allow, and compares the failed calls with those on PostgreSQL.</summary>
internal static class RolloutScenario
{
    /// <summary>Lets the load activate grains on the new process, so that its next stop has something to disturb.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    public static async Task RunAsync(Workspace workspace, Setup setup, int rounds)
    {
        Findings findings = new(workspace);
        (string Title, Ledger Ledger)[] runs =
        [
            await RollAsync(await Cluster.StartOnRaftAsync(workspace, setup), rounds, findings),
            await RollAsync(await Cluster.StartOnPostgreSqlAsync(workspace, setup), rounds, findings),
        ];
        Markdown.Head(
            $"{setup}. Each of three silos restarts {rounds} times.",
            ["providers"], "commands", "failed", "longest, s", "grain calls", "failed", "longest, s");
        foreach ((string title, Ledger ledger) in runs)
        {
            Markdown.Line([title, .. Cells(ledger, IsCommand), .. Cells(ledger, IsGrainCall)]);
        }

        Markdown.Notes([.. runs.SelectMany(static run => Ledger.Describe(run.Ledger.Failures), static (run, text) => $"{run.Title}: {text}")]);
        findings.Add(Ledger.Describe(runs[0].Ledger.Failures.Where(IsCommand)));
        if (runs[0].Ledger.Failures.Count(IsGrainCall) > runs[1].Ledger.Failures.Count(IsGrainCall))
        {
            findings.Add("More grain calls failed on Raft than on PostgreSQL.");
        }

        findings.Conclude();
    }

    private static bool IsCommand(CallRecord call) => call.Kind is CallKind.Command;

    private static bool IsGrainCall(CallRecord call) => !IsCommand(call);

    private static string[] Cells(Ledger ledger, Func<CallRecord, bool> isCounted) =>
    [
        $"{ledger.Calls.Count(isCounted):N0}",
        $"{ledger.Failures.Count(isCounted):N0}",
        Markdown.Figure(ledger.Calls.Where(isCounted).Max(static call => call.Ended - call.Began) ?? double.NaN, 1),
    ];

    private static async Task<(string Title, Ledger Ledger)> RollAsync(Cluster cluster, int rounds, Findings findings)
    {
        using (cluster)
        {
            foreach (Silo silo in Enumerable.Repeat(cluster.Silos, rounds).SelectMany(static silos => silos))
            {
                await Task.Delay(Settling);
                await cluster.UntilHealthyAsync(silo, RaftHealthChecks.Rollout);
                await Cluster.LeaveAsync(silo);
                await cluster.JoinAsync(silo);
            }

            await Task.Delay(Settling);
            await Task.WhenAll(cluster.Up.Select(static silo => silo.TellAsync(Question.StopLoad)));
            Ledger ledger = new(cluster);
            findings.Add(await ledger.ReadBackAsync(cluster.Up[0]));
            await cluster.KillAllAsync();
            return (cluster.Title, ledger);
        }
    }
}
