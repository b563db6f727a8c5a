using System.Text.RegularExpressions;

namespace RaftOrleans.Client.Tests;

/// <summary>A failed run states its violation once, by the name that its JSON has.</summary>
[Tier(Tier.Gate)]
public sealed class ViolationOnceTests
{
    private static readonly RunOptions NoHost = new(null);

    [Theory]
    [InlineData("figure-8 --off")]
    [InlineData("figure-8 --off --verbose")]
    [InlineData("late-short-append --break always-truncate")]
    [InlineData("figure-7 --break quorum-too-small")]
    public async Task A_run_states_its_violation_once(string arguments)
    {
        string[] command = ["scenario", "run", .. arguments.Split(' ')];
        Raft document = await Raft.RunAsync(NoHost, [.. command, "--json"]);
        string words = document.Json.GetProperty("violation").GetProperty("words").GetString()!;

        Raft run = await Raft.RunAsync(NoHost, command);

        Assert.Equal(1, run.ExitCode);
        Assert.All(words.Split(", because ", 2), part => Assert.Single(Regex.Matches(run.Out + run.Error, Regex.Escape(part))));
    }

    [Fact]
    public async Task A_found_file_is_named_in_the_document_and_keeps_the_name_of_its_property()
    {
        using TemporaryDirectory directory = new();
        string file = Path.Combine(directory.Path, "found.yaml");
        Raft search = await Raft.RunAsync(NoHost, "fuzz", "--break", "10", "--out", directory.Path, "--scenario", file, "--json");
        string property = search.Json.GetProperty("failures")[0].GetProperty("file_violation").GetProperty("property").GetString()!;

        Raft run = (await Raft.RunAsync(NoHost, "scenario", "run", file, "--off")).EndsWith(1);

        Assert.Equal(file, search.Json.GetProperty("scenario").GetString());
        Assert.Equal($"found: A test of {property}", run.Lines[0]);
        Assert.Single(Regex.Matches(run.Out + run.Error, $"{property} is violated"));
        (await Raft.RunAsync(NoHost, "scenario", "run", file, "--off", "--json")).Says($"{property} is violated");
    }
}
