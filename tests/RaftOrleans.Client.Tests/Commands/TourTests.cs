using System.Globalization;
using RaftOrleans.Consensus;

namespace RaftOrleans.Client.Tests;

/// <summary>The tour of the README, pasted as it stands.</summary>
[Tier(Tier.Gate)]
public sealed class TourTests
{
    internal static readonly string[] Tour =
    [
        .. File.ReadLines(Path.Combine(RepositoryTop.Find(), "README.md"))
            .SkipWhile(static line => line != "<!-- tour -->").Skip(2).TakeWhile(static line => line != "```"),
    ];

    [Fact]
    public void Every_line_means_the_same_to_bash_and_to_PowerShell()
    {
        Assert.InRange(Tour.Length, 8, 20);
        Assert.All(Tour, static line => Assert.Matches("^raft( [-=A-Za-z0-9]+)+( +# [ -~]+)?$", line));
    }

    [Fact]
    public async Task A_user_who_skips_the_heal_learns_why_the_node_cannot_lead()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        await host.RaftAsync("force n2 leader");
        await host.RaftAsync("isolate n1");

        (await Raft.RunAsync(host.Options, "force", "n1", "leader")).EndsWith(1).Says("is cut off from n2 and n3");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task The_tour_works_with_pauses_between_its_lines(int leader) => The_tour_works_whichever_node_leads(leader, pauseSeconds: 20);

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    public async Task The_tour_works_whichever_node_leads(int leader, int pauseSeconds)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync(seed: leader);
        await host.RaftAsync($"force n{leader} leader");
        List<(string Command, Raft Run)> runs = [];
        foreach (string line in Tour)
        {
            string[] words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..];
            Raft run = await Raft.RunAsync(host.Options, words);
            runs.Add((string.Join(' ', words), run.EndsWith(line.Contains("# fails", StringComparison.Ordinal) ? 1 : 0)));
            await host.Lab.Clock.SetSpeedAsync(10_000);
            await host.Lab.DelayAsync(TimeSpan.FromSeconds(pauseSeconds));
            await host.Lab.Clock.SetSpeedAsync(10);
        }

        Assert.Equal(["42"], Of("get x")[0].Lines);
        Assert.Equal([$"restarted n{leader}"], Of("restart crashed")[0].Lines);
        Assert.Single(Of("log")[0].Out.Split("SET x 0").Skip(1));
        Assert.DoesNotContain("SET x 0", Of("log")[1].Out, StringComparison.Ordinal);
        Assert.Equal(["43"], (await host.RaftAsync("get x")).Lines);
        Assert.Equal(RaftOptions.Default, await host.Lab.Group("default").GetOptionsAsync());

        Raft story = Of("events")[0];
        Assert.Matches(
            $"(?s)n{leader} crashed.* is the leader .*n{leader} restarted.*n1 is isolated.* is the leader .*healed.*n1 removes its entries",
            story.Out);
        Assert.True(story.Lines.Count is >= 8 and <= 30, story.Out);
        double[] times = [.. story.Lines.Select(static line => double.Parse(line.TrimStart().Split(' ')[0], CultureInfo.InvariantCulture))];
        Assert.Equal(times.Order(), times);

        Raft[] Of(string command) => [.. runs.Where(run => run.Command == command).Select(static run => run.Run)];
    }
}
