using System.Text.Json;

namespace RaftOrleans.Client.Tests;

public sealed class SearchCommandTests : IDisposable
{
    // A server that must never be asked.
    private static readonly RunOptions Nobody = new("http://127.0.0.1:1");
    private readonly string _directory = Directory.CreateTempSubdirectory("raft-search").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_search_of_the_real_node_finds_nothing_and_says_where_to_go_on()
    {
        Raft run = (await RunAsync("fuzz", "--runs", "10", "--seed", "7")).Succeeds();

        Assert.StartsWith("10 runs from seed 7 in ", run.Out, StringComparison.Ordinal);
        Assert.Contains("event log hash ", run.Out, StringComparison.Ordinal);
        Assert.Contains("no property was violated; continue with: raft fuzz --seed 17", run.Lines);
        Assert.Empty(Directory.GetFiles(_directory));
    }

    [Fact]
    public async Task The_printed_replay_command_quotes_a_path_with_a_space()
    {
        string folder = Path.Combine(_directory, "my out");

        Raft found = await RunAsync("fuzz", "--break", "11", "--seed", "41", "--runs", "1", "--shrink-runs", "0", "--out", folder);

        Assert.Contains($"raft replay \"{Assert.Single(Directory.GetFiles(folder))}\"", found.Out, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_broken_rule_is_found_shrunk_and_shown_again()
    {
        Raft found = await RunAsync("fuzz", "--break", "11", "--seed", "38", "--runs", "5", "--shrink-runs", "60", "--out", _directory);
        found.EndsWith(1);
        Assert.Contains("seed 41 violates LeaderCompleteness at ", found.Out, StringComparison.Ordinal);
        string file = Assert.Single(Directory.GetFiles(_directory));
        Assert.Equal("run-41-up-to-date-by-index.json", Path.GetFileName(file));

        Raft shown = await RunAsync("replay", file, "--last", "5");
        shown.EndsWith(1);
        string[] verdict = [.. found.Lines.SkipWhile(static line => !line.StartsWith("rule 11 ", StringComparison.Ordinal)).Take(5)];
        Assert.Contains("a voter compares logs by last index only", verdict[0], StringComparison.Ordinal);
        Assert.Matches(@"happened: entry \d+ of term \d+ was committed", verdict[3]);
        Assert.All(verdict, line => Assert.Contains(line, shown.Lines));
        string story = (await RunAsync("replay", file)).Out;
        Assert.Matches(@"(?s) commits entr.* votes for .* is elected leader of term ", story);
        Assert.Matches(@"the links from n\d to n\d.* and n\d are cut", story);
        Assert.Contains(shown.Lines, line => line.StartsWith("seed 41 violates LeaderCompleteness at ", StringComparison.Ordinal));
        Assert.Contains(shown.Lines, line => line.EndsWith(", as recorded", StringComparison.Ordinal));

        Raft small = (await RunAsync("shrink", file, "--shrink-runs", "40", "--out", _directory)).Succeeds();
        Assert.Contains("run-41-up-to-date-by-index.small.json", small.Out, StringComparison.Ordinal);
        Assert.Equal(2, Directory.GetFiles(_directory).Length);
    }

    [Theory]
    [InlineData("34-removed-leader-counts-itself", "has a new membership in its log", "uses it at once")]
    [InlineData("10-always-truncate", "n2 receives entries from n3 once more. n2 replaces entry 1 of term 1", "its log conflicts")]
    [InlineData("29-deposed-leader-appends", "n3 appends entry 13 of term 14 for a client although", "all links are restored")]
    [InlineData("43-copy-differs", "differ after entry 1", "probably")]
    public async Task A_replay_gives_only_reasons_that_the_run_shows(string file, string shown, string invented)
    {
        Raft run = await RunAsync("replay", Path.Combine(AppContext.BaseDirectory, "broken-rules", $"{file}.json"));

        string told = string.Join(' ', run.Lines.Select(static line => line.Trim()));
        Assert.Contains(shown, told, StringComparison.Ordinal);
        Assert.DoesNotContain(invented, told, StringComparison.Ordinal);
        Assert.EndsWith(", as recorded", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interrupted_search_prints_its_results_so_far_and_fails()
    {
        using CancellationTokenSource interrupted = new();
        await interrupted.CancelAsync();

        Raft run = await Raft.RunAsync(Nobody with { Cancellation = interrupted.Token }, ["fuzz", "--runs", "1000000", "--out", _directory]);

        run.EndsWith(1);
        Assert.Contains("continue with: raft fuzz --seed ", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Kinds_of_faults_are_listed_with_their_place_in_the_model_and_can_be_chosen()
    {
        JsonElement list = (await RunAsync("fuzz", "--list-faults", "--json")).Succeeds().Json.GetProperty("faults");
        Assert.Equal(28, list.GetArrayLength());
        Assert.Contains(list.EnumerateArray(), fault =>
            fault.GetProperty("name").GetString() == "lying-fsync" && fault.GetProperty("model").GetString() == "beyond");
        Assert.Contains("disk-errors", (await RunAsync("fuzz", "--list-faults")).Succeeds().Out, StringComparison.Ordinal);

        Raft within = (await RunAsync("fuzz", "--runs", "5", "--faults", "disk-errors,clogs")).Succeeds();
        Assert.Contains("no property was violated; continue with: raft fuzz --seed 6 --faults disk-errors,clogs", within.Lines);
        Raft beyond = await RunAsync("fuzz", "--runs", "5", "--faults", "drawn,lying-fsync", "--shrink-runs", "0", "--out", _directory);
        beyond.EndsWith(1);
        Assert.Contains("  this is to be expected: lying-fsync goes beyond Raft's model", beyond.Lines);
        (await RunAsync("fuzz", "--faults", "crashes,floods")).EndsWith(2)
            .Says("--faults names 'floods', which is not a kind of fault");
    }

    [Fact]
    public async Task Searches_and_runs_are_JSON_documents_too()
    {
        JsonElement found = (await RunAsync(
            "fuzz", "--break", "quorum-too-small", "--runs", "2", "--keep-going", "--shrink-runs", "0", "--out", _directory, "--json")).Json;
        Assert.Equal(2, found.GetProperty("runs").GetInt64());
        JsonElement failure = found.GetProperty("failures")[0];
        Assert.Equal("CommittedOnQuorum", failure.GetProperty("violation").GetProperty("property").GetString());

        JsonElement shown = (await RunAsync("replay", failure.GetProperty("file").GetString()!, "--json", "--last", "3")).Json;
        Assert.True(shown.GetProperty("is_same").GetBoolean());
        Assert.Equal(3, shown.GetProperty("events").GetArrayLength());
        Assert.True(JsonElement.DeepEquals(failure.GetProperty("violation"), shown.GetProperty("violations")[0]));
    }

    [Fact]
    public async Task All_events_go_to_a_file_and_those_after_a_moment_are_not_shown()
    {
        await RunAsync("fuzz", "--break", "12", "--runs", "1", "--shrink-runs", "0", "--out", _directory);
        string file = Assert.Single(Directory.GetFiles(_directory));
        string trace = Path.Combine(_directory, "trace.txt");

        Raft shown = await RunAsync("replay", file, "--until", "1ms", "--events", trace);

        string[] all = await File.ReadAllLinesAsync(trace);
        Assert.Contains(all, line => line.StartsWith("0.0000000 n1 start", StringComparison.Ordinal));
        Assert.Contains(all[0], shown.Lines);
        Assert.DoesNotContain(all[^1], shown.Lines);
    }

    [Fact]
    public async Task An_unwritable_directory_is_found_before_the_search() =>
        (await RunAsync("fuzz", "--runs", "1000000000", "--out", Platform.UnwritablePath)).EndsWith(1).Says($"cannot write {Platform.UnwritablePath}");

    [Fact]
    public async Task The_known_bugs_are_listed()
    {
        Raft run = (await RunAsync("fuzz", "--break", "list")).Succeeds();

        Assert.Contains(run.Lines, line => line.Contains("36 same-seed", StringComparison.Ordinal));
        JsonElement bugs = (await RunAsync("fuzz", "--break", "list", "--json")).Succeeds().Json.GetProperty("bugs");
        Assert.Equal(46, bugs.GetArrayLength());
    }

    [Theory]
    [InlineData("--break is 'nope'", "fuzz", "--break", "nope")]
    [InlineData("--runs is 0; it must be 1", "fuzz", "--runs", "0")]
    [InlineData("--seed is 9223372036854775807; it must be at most", "fuzz", "--seed", "9223372036854775807")]
    [InlineData("--cores is 0; it must be 1", "fuzz", "--cores", "0")]
    [InlineData("--time is 'soon'; it must be a duration above 0 and at most 24h", "fuzz", "--time", "soon")]
    [InlineData("--time is '25h'; it must be a duration above 0 and at most 24h", "fuzz", "--time", "25h")]
    [InlineData("--shrink-runs is -1; it must be 0", "fuzz", "--shrink-runs=-1")]
    [InlineData("there is no file 'no-such-file'", "replay", "no-such-file")]
    [InlineData("cannot read ''", "replay", "")]
    [InlineData("this is not a text file", "shrink", "raft.dll")]
    public async Task Wrong_input_is_refused_with_what_is_allowed(string reason, params string[] command)
    {
        Raft run = await RunAsync([.. command.Select(word => word == "raft.dll" ? typeof(SearchCommands).Assembly.Location : word)]);

        run.EndsWith(2).Says(reason);
    }

    private static Task<Raft> RunAsync(params string[] command) => Raft.RunAsync(Nobody, command);
}
