using System.Text;

namespace RaftOrleans.Client.Tests;

/// <summary>Repeats the commands of a transcript, so that a change of wording is reviewed as users will read it.</summary>
[Tier(Tier.Gate)]
public sealed class GoldenOutputTests
{
    private const string Rewrite = "RAFT_REWRITE_OUTPUT";
    private const string Prompt = "$ raft ";

    [Theory]
    [InlineData("mistakes.txt")]
    [InlineData("scenario-holds.txt")]
    [InlineData("scenario-broken.txt")]
    [InlineData("scenario-logs.txt")]
    public async Task The_console_prints_the_transcript(string name)
    {
        string file = Path.Combine(RepositoryTop.Find(), "tests", "RaftOrleans.Client.Tests", "Golden", name);
        string expected = await File.ReadAllTextAsync(file);
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        StringBuilder printed = new();
        foreach (string line in expected.Split('\n').Where(static line => line.StartsWith(Prompt, StringComparison.Ordinal)))
        {
            Raft run = await Raft.RunAsync(host.Options, line[Prompt.Length..].Split(' '));
            printed.Append($"{line}\n{run.Out}{run.Error}[exit code {run.ExitCode}]\n");
        }

        string actual = printed.Replace(Lab.ScenarioLibrary.Shipped.Directory + Path.DirectorySeparatorChar, "").ToString();
        if (Environment.GetEnvironmentVariable(Rewrite) is not null)
        {
            await File.WriteAllTextAsync(file, actual);
        }

        Assert.True(expected == actual, $"{name} differs; {Rewrite}=1 rewrites it. The console printed:\n{actual}");
    }
}
