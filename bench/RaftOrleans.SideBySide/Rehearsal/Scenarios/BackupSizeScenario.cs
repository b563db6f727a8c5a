namespace RaftOrleans.Rehearsal;

/// <summary>Measures time and memory of a backup and its restore, each on three silos. The first silo also writes and reads the file.</summary>
internal static class BackupSizeScenario
{
    private const double MaxPauseSeconds = 0.1;

    public static async Task RunAsync(Workspace workspace, Setup setup, int[] sizes)
    {
        Findings findings = new(workspace);
        Markdown.Head(
            "Grain states of 100 KB with random content. Memory is that of the silo with the highest figure.",
            [], "states, MB", "file, MB", "backup, s", "longest write, ms", "memory before, MB", "added, MB", "restore, s", "until healthy, s", "peak memory, MB");
        foreach (int megabytes in sizes)
        {
            using Bank old = new(workspace, $"old{megabytes}", setup);
            using Bank next = new(workspace, $"new{megabytes}", setup);
            string file = Path.Combine(next.Home, "bank.backup");
            await old.StartAsync(silos: 3);

            // The first backup of a process compiles its code.
            await old.AskAsync<double>(0, BankQuestion.Save, file);
            await old.AskAsync<bool>(0, BankQuestion.Fill, $"{megabytes}");
            await Task.Delay(TimeSpan.FromSeconds(5 + (megabytes / 100)));
            long[][] before = await old.AskAllAsync<long[]>(BankQuestion.Memory);
            double began = Machine.Seconds;
            double longest = await old.AskAsync<double>(0, BankQuestion.Save, file);
            double saved = Machine.Seconds - began;
            long added = (await old.AskAllAsync<long[]>(BankQuestion.Memory)).Zip(before).Max(static one => one.First[1] - one.Second[0]);
            await old.KillAsync(0, 1, 2);

            await next.StartAsync(silos: 3);
            began = Machine.Seconds;
            await next.AskAsync<int>(0, BankQuestion.Restore, file);
            double restored = Machine.Seconds - began;
            await next.UntilAsync("health", () => next.AskAsync<bool>(0, BankQuestion.IsHealthy));
            double healthy = Machine.Seconds - began;
            long peak = (await next.AskAllAsync<long[]>(BankQuestion.Memory)).Max(static memory => memory[1]);
            Markdown.Line(
                $"{megabytes:N0}", InMegabytes(new FileInfo(file).Length), $"{saved:F1}", $"{longest * 1_000:F0}", InMegabytes(before.Max(static memory => memory[0])),
                InMegabytes(added), $"{restored:F1}", $"{healthy:F1}", InMegabytes(peak));
            findings.Add(longest > MaxPauseSeconds ? [$"A write took {longest * 1_000:F0} ms during the backup."] : []);
            findings.Add(await next.AskAsync<int>(0, BankQuestion.Verify, $"{megabytes}") is > 0 and int different ? [$"{different} restored states differ."] : []);
        }

        findings.Conclude();
    }

    private static string InMegabytes(long bytes) => $"{bytes / 1e6:N0}";
}
