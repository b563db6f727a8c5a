namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class ReportNameTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string[] Pages => Directory.GetFiles(_directory.Path, "*.html");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("--set", "heartbeatInterval=40ms")]
    [InlineData("--break", "12")]
    [InlineData("--off")]
    public async Task Another_variant_gets_another_name_and_a_repeated_one_keeps_its_name(params string[] variant)
    {
        await ReportAsync("scenario", "run", "timer-resets");
        string first = await File.ReadAllTextAsync(PathOf("timer-resets-1.html"));

        Raft run = await ReportAsync(["scenario", "run", "timer-resets", .. variant]);
        Raft repeated = await ReportAsync(["scenario", "run", "timer-resets", "--json", .. variant]);

        Assert.Equal(first, await File.ReadAllTextAsync(PathOf("timer-resets-1.html")));
        await ReportAsync("scenario", "run", "timer-resets");
        string other = Assert.Single(Pages, page => page != PathOf("timer-resets-1.html"));
        Assert.Contains($"report: {other}", run.Lines);
        repeated.Says($"report: {other}");
        string trace = $"{Path.GetFileNameWithoutExtension(other)}.trace.ndjson";
        Assert.Contains($"raft diagram {trace}", await File.ReadAllTextAsync(other), StringComparison.Ordinal);
        Assert.True(File.Exists(PathOf(trace)));
    }

    [Fact]
    public async Task An_edited_file_and_another_world_are_other_variants()
    {
        const string text = "name: mine\ntitle: Mine\nlesson: Mine.\nexpect: [{ safety: holds }]\nsteps:\n  - wait: 1ms\n";
        string file = PathOf("mine.yaml");
        await File.WriteAllTextAsync(file, text);
        (await ReportAsync("scenario", "run", file)).EndsWith(0);
        await File.AppendAllTextAsync(file, "  - wait: 2ms\n");
        (await ReportAsync("scenario", "run", file)).EndsWith(0);
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        (await Raft.RunAsync(host.Options, "scenario", "run", file, "--on", "host", "--report", _directory.Path)).EndsWith(0);

        Assert.Equal(3, Pages.Length);
    }

    [Fact]
    public async Task Runs_of_the_search_with_one_file_name_keep_their_reports()
    {
        await ReportAsync("fuzz", "--break", "12", "--runs", "1", "--shrink-runs", "0", "--out", PathOf("runs"));
        await ReportAsync("fuzz", "--break", "12", "--runs", "1", "--shrink-runs", "10", "--out", PathOf("runs"));
        await ReportAsync("replay", Assert.Single(Directory.GetFiles(PathOf("runs"))));

        Assert.Equal(2, Pages.Length);
    }

    [Fact]
    public void A_page_of_unknown_origin_stays()
    {
        File.WriteAllText(PathOf("old.html"), "<html></html>\n");

        Assert.Matches("^old-[0-9a-f]{8}$", ReportName.Choose(_directory.Path, "old", "variant"));
    }

    private string PathOf(string name) => Path.Combine(_directory.Path, name);

    private Task<Raft> ReportAsync(params string[] command) =>
        Raft.RunAsync(new RunOptions(null), [.. command, "--report", _directory.Path]);
}
