using System.Text;
using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Lab;
using static RaftOrleans.Grains.Tests.Transfer.TransferCluster;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>What an export has, an import brings back.</summary>
[Collection(nameof(TransferCluster))]
[Tier(Tier.Gate)]
public sealed class RoundTripTests(TransferCluster cluster)
{
    private static readonly GrainId Binary = new(GrainType.Create("t"), new IdSpan([0xFF]));

    private static readonly (GrainId Grain, string Name)[] Identities =
    [
        (Id("plain"), "s"), (Id("a/b"), "s"), (GrainId.Create("t/a", "b"), "s"), (Id(new string('x', 1_100)), "s"), (Id("\uFFFD"), "s"), (Binary, "s"),
        (Id("\"\n\0😀"), "#s/%2F"), (new(new GrainType([0xFF]), IdSpan.Create("k")), "s"), (new(GrainType.Create("t"), default), "s"),
        (Id("plain"), "\uD83D"), (Id("plain"), "\uD83E"), (Id("plain"), ""),
    ];

    [Fact]
    public async Task States_of_any_identity_move_to_a_storage_with_another_name_and_number_of_groups()
    {
        foreach ((int number, (GrainId grain, string name)) in Identities.Index())
        {
            await cluster.WriteAsync("three", grain, $"{number}", name);
        }

        await cluster.WriteAsync("three", Id("cleared"), null);
        await cluster.WriteAsync("three", Id(new string('c', 1_100)), null);

        string file = await cluster.ExportAsync("three");
        RaftTransferSummary summary = await cluster.ImportAsync(file, new RaftImportOptions { Into = "three-2" });

        Assert.Equal((Identities.Length, Identities.Length), (summary.States, summary.Written));
        Assert.Contains("""{"storage":"three","state":"s","type":"t","key":"a/b","json":{""", file, StringComparison.Ordinal);
        foreach ((int number, (GrainId grain, string name)) in Identities.Index())
        {
            Assert.Equal($"{number}", (await cluster.ReadAsync("three-2", grain, name)).State);
        }

        // The state of the key U+FFFD is no earlier one, so no binary key reads it.
        Assert.Null((await cluster.ReadAsync("three-2", new GrainId(GrainType.Create("t"), new IdSpan([0xFE])))).State);
        Assert.Equal(
            file.Split('\n').Order(StringComparer.Ordinal),
            (await cluster.ExportAsync("three-2")).Replace("\"three-2\"", "\"three\"", StringComparison.Ordinal).Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task States_of_an_earlier_version_are_read_by_the_same_grains_as_before()
    {
        GroupDocuments old = new(GroupClients.Create(cluster.Client, "orleans-storage-upgraded-1"));
        (GrainId slashed, GrainId noKey, GrainId cleared) = (GrainId.Create("t/a", "b"), new(GrainType.Create("t"), default), GrainId.Create("t/c", "d"));
        foreach (GrainId grain in (GrainId[])[Binary, slashed, noKey, cleared, Id("plain")])
        {
            await old.WriteAsync($"s/{grain}", 0, """{"Lines":["old"]}"""u8.ToArray());
        }

        Assert.Equal(4, (await cluster.ExportAsync("upgraded")).Split("\"earlier\":true").Length - 1);
        await cluster.WriteAsync("upgraded", cleared, null);
        await cluster.WriteAsync("upgraded", Id("e/f"), "new");
        await cluster.WriteAsync("used", Id("g/h"), "own");
        string file = await cluster.ExportAsync("upgraded");

        Assert.Equal((7, 0, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { Into = "fresh" })));
        Assert.Equal((0, 7, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { Into = "fresh" })));
        Assert.Equal("earlier", (await Assert.ThrowsAsync<ImportFormatException>(() => cluster.ImportAsync(file, new RaftImportOptions { Into = "used" }))).Field);
        Assert.Null((await cluster.ReadAsync("used", Id("plain"))).State);
        Assert.Equal((7, 0, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { Into = "used", Overwrite = true })));
        Assert.Equal((0, 7, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { Into = "used" })));

        GrainId[] grains = [Binary, slashed, noKey, cleared, Id("c/d"), Id("plain"), Id("e/f"), GrainId.Create("t/e", "f"), GrainId.Create("t/g", "h")];
        foreach (string storage in (string[])["upgraded", "fresh", "used"])
        {
            Assert.Equal(
                ["old", "old", "old", null, "old", "old", "new", null, null],
                (await Task.WhenAll(grains.Select(grain => cluster.ReadAsync(storage, grain)))).Select(static read => read.State));
        }

        Assert.Equal("own", (await cluster.ReadAsync("used", Id("g/h"))).State);
    }

    [Fact]
    public async Task Reminders_of_any_identity_come_back_as_they_were()
    {
        IReminderTable table = cluster.Silo.GetRequiredService<IReminderTable>();
        ReminderEntry[] reminders = [.. Identities.Append((new(GrainType.Create("t"), new IdSpan([])), "no bytes")).Select(static (identity, number) => new ReminderEntry
        {
            GrainId = identity.Item1,
            ReminderName = identity.Item2,
            StartAt = new DateTime(2999, 1, 2, 3, 4, 5, number == 0 ? DateTimeKind.Unspecified : DateTimeKind.Utc).AddTicks(number),
            Period = TimeSpan.FromDays(number) + TimeSpan.FromTicks(1),
        })];
        string?[] tags = await Task.WhenAll(reminders.Select(table.UpsertRow));
        string file = await cluster.ExportAsync();
        Assert.Equal(0, (await cluster.ImportAsync(file)).Kept);
        Assert.All(await Task.WhenAll(reminders.Zip(tags, (reminder, tag) => table.RemoveRow(reminder.GrainId, reminder.ReminderName, tag!))), Assert.True);

        Assert.Equal(reminders.Length, (await cluster.ImportAsync(file)).Written);

        foreach (ReminderEntry reminder in reminders)
        {
            ReminderEntry found = (await table.ReadRow(reminder.GrainId, reminder.ReminderName))!;
            Assert.Equal((reminder.GrainId, reminder.ReminderName, reminder.StartAt, reminder.Period), (found.GrainId, found.ReminderName, found.StartAt, found.Period));
        }
    }

    [Fact]
    public async Task An_interrupted_import_continues_and_an_export_has_all_pages()
    {
        string file = string.Concat(Enumerable.Range(0, 2_500).Select(static number => Line($"{number}", new string('x', number < 5 ? 1 << 20 : 10), "paged")));
        using CancellationTokenSource interrupt = new();
        Reports reports = new(progress =>
        {
            if (progress.Done > 0)
            {
                interrupt.Cancel();
            }
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster.ImportAsync(file, new RaftImportOptions { Progress = reports }, interrupt.Token));
        RaftTransferSummary summary = await cluster.ImportAsync(file);

        Assert.Equal([new(1_000, 0), new(2_000, 0), new(2_500, 500)], reports.All.Take(3));
        Assert.Equal(2_500, summary.Written + summary.Unchanged);
        Assert.InRange(summary.Unchanged, 500, 1_100);
        Assert.Equal(file.Split('\n')[..^1].Order(StringComparer.Ordinal), (await cluster.ExportAsync("paged")).Split('\n')[1..^2].Order(StringComparer.Ordinal));

        using TemporaryDirectory directory = new();
        using CancellationTokenSource stop = new();
        string[] files = [];
        Reports look = new(_ =>
        {
            files = Directory.GetFiles(directory.Path);
            stop.Cancel();
        });
        RaftExportOptions stopped = new() { Storages = ["paged"], Progress = look };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster.Transfer.ExportAsync(directory.At("all.jsonl"), stopped, stop.Token));
        Assert.EndsWith(".partial", Assert.Single(files), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(directory.Path));
    }

    [Fact]
    public async Task An_export_replaces_a_file_only_if_asked_leaves_no_partial_one_and_only_its_owner_reads_it()
    {
        using TemporaryDirectory directory = new();
        string path = directory.At("all.jsonl");
        await File.WriteAllTextAsync(path, "precious");

        await Assert.ThrowsAsync<IOException>(() => cluster.Transfer.ExportAsync(path, new RaftExportOptions { Storages = ["Default"] }));
        await Assert.ThrowsAsync<LabException>(() => cluster.Transfer.ExportAsync(path, new RaftExportOptions { Storages = ["default"], Overwrite = true }));
        Assert.Equal("precious", await File.ReadAllTextAsync(path));

        // A killed export leaves its file, with the mode that it gave it.
        await WholeFile.WriteAsync($"{path}.partial", static async file =>
        {
            await file.WriteAsync(new byte[1 << 20]);
            return true;
        });
        await cluster.Transfer.ExportAsync(path, new RaftExportOptions { Storages = ["Default"], Reminders = false, Overwrite = true });

        Assert.Equal(0, (await cluster.Transfer.ImportAsync(path)).Written);
        Assert.Equal([path], Directory.GetFiles(directory.Path));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task An_export_fails_if_a_group_does_not_answer_or_is_missing()
    {
        await cluster.WriteAsync("broken", Id("k"), "x");
        OrleansLab lab = cluster.Silo.GetRequiredService<SiloLab>().Lab;
        RaftGroupOptions options = cluster.Client.GetRequiredService<Microsoft.Extensions.Options.IOptions<RaftGroupOptions>>().Value;
        await lab.Group("orleans-storage-broken-2").CrashAsync(Consensus.NodeId.Of(1));
        using MemoryStream output = new();
        TimeSpan usual = options.Timeout;
        try
        {
            options.Timeout = TimeSpan.FromMilliseconds(500);
            await Assert.ThrowsAsync<TimeoutException>(() => cluster.Transfer.ExportAsync(output, new RaftExportOptions { Storages = ["broken"] }));
        }
        finally
        {
            options.Timeout = usual;
        }

        Assert.DoesNotContain("\"records\"", Encoding.UTF8.GetString(output.ToArray()), StringComparison.Ordinal);
        await lab.DeleteGroupAsync("orleans-storage-broken-2");
        LabException missing = await Assert.ThrowsAsync<LabException>(() => cluster.ExportAsync("broken"));
        Assert.Contains("lacks the group 'orleans-storage-broken-2'", missing.Message, StringComparison.Ordinal);
    }

    private sealed class Reports(Action<RaftTransferProgress> react) : IProgress<RaftTransferProgress>
    {
        public List<RaftTransferProgress> All { get; } = [];

        public void Report(RaftTransferProgress value)
        {
            All.Add(value);
            react(value);
        }
    }
}
