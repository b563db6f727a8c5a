namespace RaftOrleans.Rehearsal;

/// <summary>Destroys silos under load, and checks what a backup or a recovery brings back.</summary>
internal static class DisasterScenario
{
    /// <summary>The size of the grain states that make a backup last long enough for a kill.</summary>
    private const string Megabytes = "5";

    private const int MinTransfers = 5;

    public static async Task RunAsync(Workspace workspace, Setup setup, int rounds, bool hasBackup)
    {
        Findings findings = new(workspace);
        Markdown.Head(
            hasBackup
                ? "Three silos are saved under load, destroyed, and restored on five." : "Two of three silos are destroyed under load, and the third is recovered.",
            ["round", "kill"], "transfers before", "found", "commands before", "found", "sum of balances", "token rises");
        for (int round = 1; round <= rounds; round++)
        {
            using Bank old = new(workspace, $"old{round}", setup);
            using Bank next = new(workspace, $"new{round}", setup);
            await old.StartAsync(BankProgram.Tellers);
            await old.AskAsync<bool>(0, BankQuestion.Fill, Megabytes);
            await old.AskAllAsync<bool>(BankQuestion.StartLoad);
            await old.UntilAsync("load", async () =>
                (await old.AskAllAsync<Acknowledged>(BankQuestion.Acknowledged)).All(static done => done is { Transfers: > MinTransfers, Token: > 0 }));
            Acknowledged[] before = await old.AskAllAsync<Acknowledged>(BankQuestion.Acknowledged);
            (string kill, long token) = hasBackup
                ? await BackUpAndRestoreAsync(old, next, kills: round % 2 == 0) : await RecoverAsync(old, next, survivor: round % BankProgram.Tellers);
            Audit audit = await next.AuditAsync();
            long commands = before.Max(static done => done.Commands);
            Markdown.Line(
                $"{round}", kill, $"{before.Sum(static done => done.Transfers)}", $"{audit.Transfers.Sum()}", $"{commands}", $"{audit.Commands}",
                $"{audit.Sum}", audit.Token > token ? "yes" : "no");
            (bool Holds, string Otherwise)[] promises =
            [
                (audit.Transfers.Zip(before).All(static one => one.First >= one.Second.Transfers) && audit.Commands >= commands, "acknowledged writes are lost"),
                (await next.AskAsync<int>(0, BankQuestion.Verify, Megabytes) == 0, "grain states differ"),
                (audit.Sum == 0, "a transfer is applied in part"),
                (audit.Token > token, "a token repeats"),
            ];
            findings.Add(promises.Where(static promise => !promise.Holds).Select(promise => $"Round {round}: {promise.Otherwise}."));
        }

        findings.Conclude();
    }

    private static async Task<(string Kill, long Token)> BackUpAndRestoreAsync(Bank old, Bank next, bool kills)
    {
        (string file, string kill) = (Path.Combine(next.Home, "bank.backup"), "-");
        Task saving = old.AskAsync<double>(0, BankQuestion.Save, file);
        if (kills)
        {
            // The file appears when the backup begins.
            while (!saving.IsCompleted && !File.Exists($"{file}.partial"))
            {
                await Task.Delay(2);
            }

            await Task.Delay(Random.Shared.Next(700));
            kill = saving.IsCompleted ? "after the backup" : "during the backup";
            await old.KillAsync(1 + Random.Shared.Next(2));
        }

        await saving;
        long token = await DestroyAsync(old, survivor: null);
        await next.StartAsync(silos: 5);
        await next.AskAsync<int>(4, BankQuestion.Restore, file);
        return (kill, token);
    }

    private static async Task<(string Kill, long Token)> RecoverAsync(Bank old, Bank next, int survivor)
    {
        long token = await DestroyAsync(old, survivor);
        Directory.Move(old.DataOf(survivor), next.DataOf(survivor));
        await (await RaftRecovery.PlanAsync([next.DataOf(survivor)])).ApplyAsync();
        await next.StartAsync(silos: 3);
        return ($"all but silo {survivor}", token);
    }

    /// <summary>Kills the silos while they work. A survivor is killed a moment later, as an operator would do.</summary>
    /// <returns>The highest token that they are known to have given.</returns>
    private static async Task<long> DestroyAsync(Bank bank, int? survivor)
    {
        await Task.Delay(Random.Shared.Next(100, 500));
        long token = (await bank.AskAllAsync<Acknowledged>(BankQuestion.Acknowledged)).Max(static done => done.Token);
        await bank.KillAsync([.. Enumerable.Range(0, bank.Count).Where(silo => silo != survivor)]);
        await Task.Delay(survivor is null ? 0 : 1_000);
        await bank.KillAsync([.. Enumerable.Range(0, bank.Count)]);
        return token;
    }
}
