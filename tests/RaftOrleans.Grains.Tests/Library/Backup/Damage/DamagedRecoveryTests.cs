using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Backup;

/// <summary>Recoveries of damaged directories. <see cref="RecoveryOutcome"/> has the checks that hold for all of them.</summary>
[Tier(Tier.Gate)]
public sealed class DamagedRecoveryTests(ITestOutputHelper output)
{
    private static readonly string[] LogFiles = ["*.log", "log.end", "*.snapshot"], StoreFiles = ["*.sst", "MANIFEST-*", "CURRENT", "NODE"];

    /// <summary><c>RAFT_LONG_TESTS</c> tries every case with several seeds. Without it, one seed tries every third case.</summary>
    [Theory]
    [InlineData(RaftEngine.Memory)]
    [InlineData(RaftEngine.RocksDb)]
    public async Task Any_damage_costs_only_listed_states_and_none_beside_a_sound_copy(RaftEngine engine)
    {
        bool triesAll = LongTests.IsEnlarged;
        string[] kinds = engine == RaftEngine.Memory ? LogFiles : [.. LogFiles, .. StoreFiles];
        (string, Harm)[] cases = [.. kinds.SelectMany(static kind => Enum.GetValues<Harm>().Select(harm => (kind, harm)))];
        List<(string Case, double Wrong, double Listed)> rows = [];
        foreach (int seed in LongTests.Seeds(1, 2, 20))
        {
            using WrittenDirectory written = await WrittenDirectory.WriteAsync(engine, seed);
            Random random = new(seed);
            foreach ((string kind, Harm harm) in cases.Where((_, number) => triesAll || number % 3 == 0))
            {
                string damaged = written.CopyTo("damaged");
                FileHarm disk = new(damaged, written.Older, random);
                output.WriteLine($"seed {seed}: {disk.Apply(kind, harm)}");

                RecoveryOutcome alone = await RecoveryOutcome.OfAsync(written, [damaged], disk.Open);
                Assert.InRange(alone.Wrong, 0, MaxWrong(kind, harm));
                Assert.Equal(0, (await RecoveryOutcome.OfAsync(written, [damaged, written.Data], disk.Open)).Wrong);
                if (triesAll)
                {
                    await RecoveryOutcome.OfAsync(written, [written.Older, damaged], disk.Open);
                }

                double states = written.Expected.Count;
                rows.Add(($"{engine} | {kind} | {harm}", alone.Wrong / states, Math.Min(1, alone.Listed / states)));
            }
        }

        output.WriteLine("| engine | file | damage | wrong states, mean | maximum | listed states, mean |");
        foreach (var same in rows.GroupBy(static row => row.Case))
        {
            output.WriteLine($"| {same.Key} | {same.Average(static row => row.Wrong):P1} | {same.Max(static row => row.Wrong):P1}"
                + $" | {same.Average(static row => row.Listed):P1} |");
        }
    }

    [Theory]
    [InlineData(RaftEngine.Memory, "*.snapshot")]
    [InlineData(RaftEngine.RocksDb, "*.sst")]
    public async Task Copies_with_different_bad_blocks_complete_each_other(RaftEngine engine, string kind)
    {
        using WrittenDirectory written = await WrittenDirectory.WriteAsync(engine, seed: 1);
        (string one, string other) = (written.CopyTo("one"), written.CopyTo("other"));
        FileHarm.Flip(FileHarm.Find(one, kind)[0], share: 0.3);
        FileHarm.Flip(FileHarm.Find(other, kind)[0], share: 0.85);

        Assert.InRange((await RecoveryOutcome.OfAsync(written, [one])).Listed, 1, WrittenDirectory.States / 3);
        Assert.Empty((await RecoveryOutcome.OfAsync(written, [one, other])).Losses);
    }

    [Fact]
    public async Task Stores_are_found_without_any_other_file_and_one_without_a_label_is_listed()
    {
        using WrittenDirectory written = await WrittenDirectory.WriteAsync(RaftEngine.RocksDb, seed: 1);
        string label = FileHarm.Find(written.Data, "NODE")[1];
        Array.ForEach([label, .. Directory.GetFiles(written.Data)], File.Delete);

        RecoveryOutcome outcome = await RecoveryOutcome.OfAsync(written, [written.Data]);

        Assert.StartsWith($"group '{WrittenDirectory.Groups[0]}': the writes after entry 450", outcome.Losses[0], StringComparison.Ordinal);
        Assert.StartsWith($"{Path.GetDirectoryName(label)} is not used", outcome.Losses[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interrupted_recovery_is_read_where_it_is_and_ends_in_one_subdirectory()
    {
        using WrittenDirectory written = await WrittenDirectory.WriteAsync(RaftEngine.RocksDb, seed: 1);
        string aside = await (await RaftRecovery.PlanAsync([written.Data])).ApplyAsync();
        string last = FileHarm.Find(aside, "*.log")[^1];
        File.Move(last, Path.Combine(written.Data, Path.GetFileName(last)));
        File.Move(RecoveryFiles.FindArchive(written.Data)!, Path.Combine(written.Data, RecoveryFiles.PendingName));

        Assert.Empty((await RecoveryOutcome.OfAsync(written, [written.Data])).Losses);
        Assert.Equal(aside, await (await RaftRecovery.PlanAsync([written.Data])).ApplyAsync());
        Assert.True(File.Exists(last));
    }

    [Fact]
    public async Task The_room_must_hold_the_backup_and_the_restored_states()
    {
        const long log = 32 << 20;
        using WrittenDirectory written = await WrittenDirectory.WriteAsync(RaftEngine.Memory, seed: 1);
        long states = written.Expected.Values.Sum(static content => content.Length);
        RaftRecovery recovery = await RaftRecovery.PlanAsync([written.Data]);

        Assert.Contains("MiB free. Enlarge it", recovery.FindLackOfRoom(log + (2 * states)), StringComparison.Ordinal);
        Assert.Null(recovery.FindLackOfRoom(log + (3 * states)));

        string[] before = Directory.GetFileSystemEntries(written.Data);
        recovery.Space = (log + states, 1 << 30);
        await Assert.ThrowsAsync<IOException>(() => recovery.ApplyAsync());
        Assert.Equal(before, Directory.GetFileSystemEntries(written.Data));
        recovery.Space = (log + (3 * states), 1 << 30);
        Assert.True(Directory.Exists(await recovery.ApplyAsync()));
    }

    [Fact]
    public async Task A_silo_starts_from_damaged_stores_whose_log_is_gone()
    {
        (string, string)[] settings = [("Raft:Engine", "RocksDb"), ("Orleans:GrainStorage:Default:Nodes", "1")];
        await using BackedUpCluster cluster = await new BackedUpCluster(1, settings).StartAsync();
        await cluster.WriteAsync(7);
        await cluster.FillAsync(states: 20, times: 1, bytes: 20_000);

        // A restore leaves all states in the stores.
        await cluster.Backups.SaveAsync(cluster.PathOf("a.backup"));
        await cluster.Backups.RestoreAsync(cluster.PathOf("a.backup"), new RestoreOptions { Replace = true });
        await cluster.StopAsync();
        Array.ForEach(Directory.GetFiles(cluster.DataOf(0), "*.log"), File.Delete);
        FileHarm.Flip(FileHarm.Find(cluster.DataOf(0), "*.sst").MaxBy(static path => new FileInfo(path).Length)!, share: 0.5);

        RaftRecovery recovery = await RaftRecovery.PlanAsync([cluster.DataOf(0)]);
        await recovery.ApplyAsync();
        await cluster.StartAsync();

        Assert.Contains(recovery.Losses, static loss => loss.Contains("the states from 'large/", StringComparison.Ordinal));
        Assert.Equal((7, "7"), await cluster.ValuesAsync());
    }

    /// <summary>Small damage costs the few blocks or frames that it touches, and the typed group its rest.</summary>
    private static int MaxWrong(string kind, Harm harm) => (kind, harm) switch
    {
        ("*.sst", Harm.FlippedBit or Harm.ReadError) => 20,
        ("*.log", Harm.FlippedBit or Harm.ReadError) => 60,
        ("*.log" or "*.sst" or "*.snapshot", _) => WrittenDirectory.States,
        _ => 0,
    };
}
