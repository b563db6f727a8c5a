using RaftOrleans.Lab;
using RaftOrleans.Testing;
using RaftOrleans.Verification;

namespace RaftOrleans.Grains.Tests.Exact;

/// <summary>An exact file with a seed is one run in both worlds: the same events at the same times on every node.</summary>
public sealed class OneRunTests
{
    /// <summary>A step picks one of two messages that different senders have sent at the same time.</summary>
    private const int TiedMessages = 116_991_793;

    [Fact]
    [Tier(Tier.Gate)]
    public Task Some_drawn_scenarios_have_equal_traces() => RequireEqualAsync(Drawn([.. Enumerable.Range(1, 20), TiedMessages]));

    [Fact]
    [Tier(Tier.Long)]
    public Task Two_hundred_drawn_scenarios_have_equal_traces() => RequireEqualAsync(Drawn(LongTests.Seeds(200, 2_000)));

    [Fact]
    [Tier(Tier.Long)]
    public Task The_built_in_exact_scenarios_have_equal_traces() => RequireEqualAsync(
        new ScenarioLibrary(Path.Combine(RepositoryTop.Find(), "scenarios")).LoadAll()
            .Where(static scenario => scenario.Worlds.Count == 2)
            .SelectMany(static scenario =>
                scenario.Off is null ? new[] { scenario } : [scenario, ScenarioChanges.Apply(scenario, isOff: true, [])])
            .Where(static scenario => scenario.Worlds.Count == 2 && ScenarioRunner.RunSimulated(scenario).Exact)
            .Select(static scenario => (scenario, $"{scenario.Name} {scenario.Group.BrokenRule}")));

    private static IEnumerable<(Scenario, string)> Drawn(IEnumerable<int> seeds) =>
        seeds.Select(static seed => new DrawnScenario(seed).Write()).Select(static text => (ScenarioFile.Parse(text, "drawn.yaml"), text));

    private static async Task RequireEqualAsync(IEnumerable<(Scenario Scenario, string Text)> scenarios)
    {
        await using RaftTestCluster cluster = await RaftTestCluster.StartAsync();
        List<string> differences = [];
        int count = 0;
        foreach ((Scenario scenario, string text) in scenarios)
        {
            ScenarioRunOptions options = new() { RecordsAll = true, Group = $"scenario-{++count}" };
            string[] simulated = LinesOf(ScenarioRunner.RunSimulated(scenario, options));
            string[] grains = LinesOf(await Task.Run(() => ScenarioRunner.RunAsync(cluster.Lab, scenario, options)));
            if (FirstDifference(simulated, grains) is { } difference)
            {
                differences.Add($"{difference}\n{text}");
            }
        }

        Assert.True(count >= 16, $"only {count} scenarios ran");
        Assert.True(differences is [], $"{differences.Count} of {count} differ:\n\n{string.Join("\n\n", differences)}");
    }

    /// <summary>Nodes that start together write their lines in any order, and each world numbers the messages itself.</summary>
    private static string[] LinesOf(ScenarioResult result) =>
    [
        .. result.Trace.Where(step => step.Time <= result.Duration).OrderBy(static step => (step.Time, step.Node.Number)).Select(LineOf),
        .. result.Timeline.Select(static step => $"{step.Place} at {step.Time}: {step.Verdict}"),
        $"{result.Held} {result.Violation?.Property} {result.Operations}",
    ];

    private static string LineOf(TraceStep step)
    {
        using StringWriter line = new();
        TraceWriter.Write([step with { Message = step.Message is { } message ? message with { Id = null } : null }], line);
        return line.ToString().TrimEnd();
    }

    private static string? FirstDifference(string[] simulated, string[] grains)
    {
        int same = simulated.AsSpan().CommonPrefixLength(grains);
        return same == simulated.Length && same == grains.Length
            ? null
            : $"after:     {simulated.ElementAtOrDefault(same - 1)}\n"
                + $"simulated: {simulated.ElementAtOrDefault(same)}\ngrains:    {grains.ElementAtOrDefault(same)}";
    }
}
