using System.Text.Json;

namespace RaftOrleans.Client.Tests;

/// <summary>One command builds a variant, and says whether it is safe, live and cheap.</summary>
[Tier(Tier.Gate)]
public sealed class JudgeCommandTests : IDisposable
{
    private const string Sets = "(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters)";

    private static readonly string Samples = Path.Combine(RepositoryTop.Find(), "samples", "Variants");

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public static TheoryData<string> SampleFiles => [.. Directory.GetFiles(Samples, "*.cs").Select(static file => Path.GetFileName(file))];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_file_is_judged_anew_after_each_change()
    {
        string file = await WriteAsync("edited", $"public override bool Commits{Sets} => 2 * nodes.Count >= voters.Count;");
        JsonElement safe = (await JudgeAsync(file, "--runs", "10", "--json", "--report", _folder)).Succeeds().Json;
        JsonElement far = safe.GetProperty("costs").EnumerateArray().First(static row => row.GetProperty("place").GetString() == "regions");
        Assert.InRange(far.GetProperty("standard").GetProperty("median").GetDouble(), 80, 82);
        Assert.InRange(far.GetProperty("variant").GetProperty("median").GetDouble(), 2, 4);
        Assert.Contains("edited holds", await File.ReadAllTextAsync(safe.GetProperty("files")[0].GetString()!), StringComparison.Ordinal);

        await WriteAsync("edited", $"public override bool Commits{Sets} => nodes.Count > 0;");
        File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);
        JsonElement broken = (await JudgeAsync(file, "--json")).EndsWith(1).Json;

        Assert.NotEqual(safe.GetProperty("build").GetString(), broken.GetProperty("build").GetString());
        Assert.False(broken.GetProperty("safe").GetProperty("holds").GetBoolean());
        Assert.True(File.Exists(broken.GetProperty("scenario").GetString()));
    }

    [Fact]
    public async Task A_variant_without_candidates_is_safe_but_not_live()
    {
        string file = await WriteAsync(
            "idle", "public override bool Stands(VariantNode node) => node.Voters.Count != 2 && node.Timeouts != 1;");

        Raft judge = (await JudgeAsync(file, "--runs", "4", "--nodes", "3,2")).EndsWith(1);

        Assert.Matches(@"(?s)Safe\? yes.*Live\? no\s.*idle can get stuck.*raft replay", judge.Out);
    }

    [Fact]
    public async Task A_failure_in_the_runs_of_the_costs_counts()
    {
        string file = await WriteAsync("fragile", """
            public override bool Stands(VariantNode node) =>
                node.Options.ElectionTimeoutMin.TotalSeconds == 1 ? throw new Exception("too slow") : node.Timeouts != 1;
            """);

        Assert.Matches(@"(?s)Safe\? no\s.*too slow", (await JudgeAsync(file, "--runs", "1")).EndsWith(1).Out);
    }

    [Fact]
    public async Task A_variant_with_a_changing_field_gets_an_error_and_no_file_to_replay()
    {
        string file = await WriteAsync("counter", """
            private int _calls;
            public override bool Stands(VariantNode node) => Interlocked.Increment(ref _calls) % 7 != 0;
            """);

        Raft judge = (await JudgeAsync(file, "--runs", "5")).EndsWith(1);

        Assert.Contains("'counter' gave two answers in Stands", judge.Error, StringComparison.Ordinal);
        Assert.Equal([file], Directory.GetFiles(_folder));
    }

    [Fact]
    public async Task Endless_hand_overs_are_a_cost()
    {
        string file = await WriteAsync(
            "restless", "public override NodeId? HandsOverTo(VariantNode node) => node.Voters.FirstOrDefault(one => one != node.Id);");

        Raft judge = await JudgeAsync(file, "--runs", "1", "--nodes", "3");

        Assert.Matches(@"one place +elections in 15 calm seconds .* worse", judge.Out);
    }

    [Fact]
    public async Task A_variant_that_changes_nothing_has_no_verdict_and_a_search_says_when_its_time_has_ended_it()
    {
        string file = await WriteAsync("plain", "");

        Raft whole = (await JudgeAsync(file, "--runs", "2")).EndsWith(4);
        Raft cut = (await JudgeAsync(file, "--runs", "100000", "--time", "1ms")).EndsWith(4);

        Assert.Contains("never differed", whole.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("ended the search early", whole.Out, StringComparison.Ordinal);
        Assert.Contains("ended the search early", cut.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_errors_of_the_compiler_come_as_they_are() => Assert.Matches(
        @"wrong\.cs\(4,\d+\): error CS0103", (await JudgeAsync(await WriteAsync("wrong", "int One => Two;"))).EndsWith(2).Error);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(SampleFiles))]
    public async Task A_sample_has_the_verdict_of_its_readme(string file)
    {
        string row =
            File.ReadLines(Path.Combine(Samples, "README.md")).Single(line => line.Contains($"]({file})", StringComparison.Ordinal));

        Raft judge = await JudgeAsync(Path.Combine(Samples, file), "--runs", "300");

        judge.EndsWith(row.Contains("| holds |", StringComparison.Ordinal) ? 0 : 1);
    }

    private Task<Raft> JudgeAsync(string file, params string[] words) =>
        Raft.RunAsync(new RunOptions(null), ["judge", file, "--out", _folder, .. words]);

    private async Task<string> WriteAsync(string name, string members)
    {
        string file = Path.Combine(_folder, $"{name}.cs");
        await File.WriteAllTextAsync(file, $$"""
            using RaftOrleans.Consensus;
            public sealed class Mine : RaftVariant
            {
                {{members}}
                public override string Name => "{{name}}";
            }
            """);
        return file;
    }
}
