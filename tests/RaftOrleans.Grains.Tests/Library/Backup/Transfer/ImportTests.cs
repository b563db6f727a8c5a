using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using RaftOrleans.Grains.Tests.Providers;
using RaftOrleans.Lab;
using static RaftOrleans.Grains.Tests.Transfer.TransferCluster;

namespace RaftOrleans.Grains.Tests.Transfer;

/// <summary>What an import does to a cluster that is in use.</summary>
[Collection(nameof(TransferCluster))]
[Tier(Tier.Gate)]
public sealed class ImportTests(TransferCluster cluster)
{
    [Fact]
    public async Task A_different_state_is_replaced_only_if_asked()
    {
        await cluster.ImportAsync(Line("same", "1") + Line("different", "old") + Line("cleared", "old") + Line("other", "old"));
        await cluster.WriteAsync("Default", Id("cleared"), null);
        string? tag = (await cluster.ReadAsync("Default", Id("same"))).ETag;
        string file = Line("same", "1") + Line("different", "new") + Line("cleared", "new") + Line("absent", "new");

        Assert.Equal((3, 1, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { DryRun = true, Overwrite = true })));
        Assert.Equal(["1", "old", null, null, "old"], await StatesAsync());

        RaftTransferSummary kept = await cluster.ImportAsync(file);
        Assert.Equal((2, 1, 1), Counts(kept));
        Assert.Equal(["line 2, state 's' of grain 't/different'"], kept.FirstKept);
        Assert.Equal(["1", "old", "new", "new", "old"], await StatesAsync());

        Assert.Equal((1, 3, 0), Counts(await cluster.ImportAsync(file, new RaftImportOptions { Overwrite = true })));
        Assert.Equal(["1", "new", "new", "new", "old"], await StatesAsync());
        Assert.Equal(tag, (await cluster.ReadAsync("Default", Id("same"))).ETag);

        async Task<IEnumerable<string?>> StatesAsync() => (await Task.WhenAll(((string[])["same", "different", "cleared", "absent", "other"])
            .Select(key => cluster.ReadAsync("Default", Id(key))))).Select(static read => read.State);
    }

    [Fact]
    public async Task An_invalid_last_line_keeps_the_first_from_being_stored()
    {
        (string Line, string Message)[] cases =
        [
            ("""{"state":"s","type":"t","json":1}""", "line 2: field 'key' is missing"),
            (Line("first", "again"), "line 2: repeats the state 's' of grain 't/first' of line 1"),
            (Line("k", "x", "default"), "line 2: field 'storage' is 'default', but the cluster has no such Raft grain storage; it has 'Default', "),
            (Line("1", new string('x', 60_000), "small") + Line("2", new string('x', 60_000), "small"), "line 3: does not fit: the states up to here exceed the 100000 bytes"),
            (Line("k", new string('x', 70_000), "small"), "line 2: field 'json' is too large: state 's' of grain 't/k' has 70014 bytes, and the maximum is 63488"),
        ];
        foreach ((string line, string message) in cases)
        {
            ImportFormatException problem = await Assert.ThrowsAsync<ImportFormatException>(() => cluster.ImportAsync(Line("first", "x") + line));

            Assert.StartsWith(message, problem.Message, StringComparison.Ordinal);
            Assert.Equal(problem.Message, PassOn(problem).Message);
        }

        await Assert.ThrowsAsync<LabException>(() => cluster.ImportAsync(Line("first", "x"), new RaftImportOptions { Into = "none" }));
        await Assert.ThrowsAsync<LabException>(() => cluster.ImportAsync(Line("first", "x"), new RaftImportOptions { Storages = ["Default", "typo"] }));
        await Assert.ThrowsAsync<IOException>(() => cluster.Transfer.ImportAsync(new GZipStream(Stream.Null, CompressionMode.Decompress)));
        Assert.Null((await cluster.ReadAsync("Default", Id("first"))).ETag);
    }

    [Fact]
    public async Task Storages_and_reminders_can_be_chosen()
    {
        string file = Line("chosen", "x") + Line("chosen", "x", "elsewhere") + """{"reminder":"r","type":"t","key":"chosen","start":"2999-01-01T00:00:00Z","period":"1h"}""";

        RaftTransferSummary states = await cluster.ImportAsync(file, new RaftImportOptions { Storages = ["Default"], Reminders = false });
        RaftTransferSummary reminders = await cluster.ImportAsync(file, new RaftImportOptions { Storages = [] });

        Assert.Equal((1, 0, 1), (states.States, states.Reminders, states.Written));
        Assert.Equal((0, 1, 1), (reminders.States, reminders.Reminders, reminders.Written));
        Assert.Equal((0, 0, 1), Counts(await cluster.ImportAsync(file.Replace("1h", "2h", StringComparison.Ordinal), new RaftImportOptions { Storages = [] })));
    }

    [Fact]
    public async Task A_full_quota_stops_the_import_at_a_named_record_and_a_repetition_continues()
    {
        await cluster.WriteAsync("small", Id("ballast"), new string('x', 50_000));
        string file = Line("1", new string('x', 30_000), "small") + Line("2", new string('x', 30_000), "small");

        TransferStoppedException stop = PassOn(await Assert.ThrowsAsync<TransferStoppedException>(() => cluster.ImportAsync(file)));

        Assert.Matches("^line [12], state 's' of grain 't/[12]': group 'orleans-storage-small-1' has .* a quota of 100000", stop.Message);
        Assert.IsType<RaftQuotaExceededException>(stop.InnerException);
        Assert.Equal(1, stop.Summary.Written);
        await cluster.WriteAsync("small", Id("ballast"), null);
        Assert.Equal((1, 1, 0), Counts(await cluster.ImportAsync(file)));
    }

    [Fact]
    public async Task An_active_grain_has_the_imported_state_when_the_import_returns()
    {
        INotebook notebook = cluster.Grains.GetGrain<INotebook>("active import");
        await notebook.WriteAsync("before");

        await cluster.ImportAsync("""{"state":"notes","type":"notebook","key":"active import","json":{"Lines":["imported"]}}""", new RaftImportOptions { Overwrite = true });

        await notebook.WriteAsync("after");
        await notebook.DraftAsync("in memory");
        await cluster.ImportAsync(Line("of another type", "1"));

        Assert.Equal(["imported", "after", "in memory"], await notebook.ReadAsync());
        Assert.Equal(1, Notebook.Ends["active import"]);
    }

    [Fact]
    public async Task A_reminder_starts_at_once_and_skips_the_ticks_before()
    {
        await cluster.ImportAsync($$"""{"reminder":"r","type":"notebook","key":"overdue import","start":"{{DateTime.UtcNow.AddHours(-36):O}}","period":"24h"}""");
        await cluster.ImportAsync("""{"reminder":"r","type":"notebook","key":"frequent import","start":"2020-01-01T00:00:00Z","period":"200ms"}""");

        await ApplicationCluster.UntilAsync(static () => Notebook.Reminders.GetValueOrDefault("frequent import") >= 3, "the reminder has come three times");

        Assert.DoesNotContain("overdue import", Notebook.Reminders.Keys);
    }

    /// <summary>Sends an exception as a grain sends it to its caller.</summary>
    private T PassOn<T>(T failure)
        where T : Exception
    {
        Serializer serializer = cluster.Silo.GetRequiredService<Serializer>();
        return Assert.IsType<T>(serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(failure)));
    }
}
