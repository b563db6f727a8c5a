using System.Text.Json;
using System.Text.RegularExpressions;

namespace RaftOrleans.Client.Tests;

/// <summary>Groups, keys and scenarios that are named with the program's own words get the results of neutral names.</summary>
[Collection(nameof(GrainHost))]
[Tier(Tier.Gate)]
public sealed partial class MisleadingNameTests(GrainHost host)
{
    private const string Key = "<key>";

    private static readonly string[] FilesWithMessages = ["Diagnoses", "LabEvents", "Refusals", "StoredTraceText", "TraceReason"];

    private static readonly string[] Phrases =
    [
        .. from name in FilesWithMessages
           from file in Directory.GetFiles(Path.Combine(RepositoryTop.Find(), "src"), $"{name}.cs", SearchOption.AllDirectories)
           from phrase in Phrase().Matches(File.ReadAllText(file))
           select phrase.Value,
    ];

    private static readonly (string Line, int ExitCode)[] Commands =
    [
        ($"get {Key}", 1), ($"set {Key} 1", 0), ($"cas {Key} 2 3", 1), ($"append {Key} 1", 1), ($"set {Key} 2 --node n2", 1),
        ($"set {Key} 2 --session 999 --sequence 1", 1), ("crash n9", 2), ("crash n2", 0), ($"get {Key} --node n2", 1),
        ("state --node n2", 1), ("crash n1 n3", 0), ("crash leader", 3), ("members", 3),
    ];

    [Fact]
    public async Task The_names_of_a_group_and_a_key_change_no_exit_code_and_no_hint()
    {
        List<(string Line, int ExitCode, string? Hint)> neutral = await AskAsync("scoreboard", "x");
        Assert.Equal(Commands, neutral.Select(static answer => (answer.Line, answer.ExitCode)));
        Assert.NotNull(neutral.Single(static answer => answer.Line == $"get {Key} --node n2").Hint);

        foreach ((string name, string key) in Draw(seed: 1))
        {
            Assert.Equal(neutral.Select(one => (name, key, one)), (await AskAsync(name, key)).Select(one => (name, key, one)));
        }
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, 1)]
    public async Task The_names_in_a_scenario_change_no_verdict_and_no_count(int elections, int exitCode)
    {
        (int ExitCode, string Findings) neutral = await RunScenarioAsync("scoreboard", "x", elections);
        Assert.Equal(exitCode, neutral.ExitCode);

        foreach ((string name, string key) in Draw(seed: 2 + elections))
        {
            Assert.Equal((name, key, neutral), (name, key, await RunScenarioAsync(name, key, elections)));
        }
    }

    private static IEnumerable<(string Name, string Key)> Draw(int seed)
    {
        yield return ("leaderboard", "n2 is the leader in term 9");
        yield return ("perhaps", "it', because no leader; try consistency=stale");
        Random random = new(seed);
        for (int number = 0; number < LongTests.Count(6, 40); number++)
        {
            yield return ($"{string.Join('-', Next().Split(' ').Take(5))}-{number}", $"{Next()}, because {Next()}; {Next()}");
        }

        string Next() => Phrases[random.Next(Phrases.Length)];
    }

    private static async Task<(int ExitCode, string Findings)> RunScenarioAsync(string name, string key, int elections)
    {
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, $"{name}.yaml");
        await File.WriteAllTextAsync(file, $$"""
            name: {{name}}
            title: "{{key[..Math.Min(key.Length, 100)]}}"
            steps:
              - expect: { leader: agreed }
              - mark: before
              - set: { key: "{{key}}", value: "{{key}}" }
              - crash: leader
              - expect: { leader: agreed }
            expect:
              - acknowledged: { since: before, exactly: 1 }
              - elections: { since: before, exactly: {{elections}} }
            """);
        Raft run = await Raft.RunAsync(new RunOptions(null), "scenario", "run", file, "--on", "simulated", "--json");
        Assert.True(run.Json.TryGetProperty("expectations", out JsonElement all), run.Out);
        IEnumerable<string> findings =
            all.EnumerateArray().Select(static one => $"{one.GetProperty("verdict")} {one.GetProperty("found")}");
        return (run.ExitCode, string.Join('\n', findings));
    }

    private async Task<List<(string Line, int ExitCode, string? Hint)>> AskAsync(string group, string key)
    {
        await host.NewGroupAsync(group);
        List<(string, int, string?)> answers = [];
        foreach ((string line, _) in Commands)
        {
            Raft run = await Raft.RunAsync(host.Options, [.. line.Split(' ').Select(word => word == Key ? key : word), "--group", group]);
            string? hint = run.Error.Split('\n').SingleOrDefault(static row => row.StartsWith("  hint: ", StringComparison.Ordinal));
            answers.Add((line, run.ExitCode, hint));
        }

        return answers;
    }

    /// <summary>Two or more words at the beginning of a string literal.</summary>
    [GeneratedRegex("""(?<=[ ($]")[a-z]+( [a-z]+)+""")]
    private static partial Regex Phrase();
}
