namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary><c>RAFT_REWRITE_OUTPUT=1</c> finds the steps of all operations again, and writes them into <c>steps.txt</c>.</summary>
public sealed class ListedStepsTests
{
    private static readonly bool Rewrites = Environment.GetEnvironmentVariable("RAFT_REWRITE_OUTPUT") == "1";

    /// <summary>The cluster makes these calls by itself, so they fall within an operation in some runs only.</summary>
    private static readonly string[] Background = [".Repair", ".RepairSeat", ".DropNode"];

    /// <summary>The seed draws the operations, so that all of them get their turn over the commits.</summary>
    public static TheoryData<string> Operations()
    {
        string[] names = [.. Operation.All.Keys];
        new Random(LongTests.Seed).Shuffle(names);
        return [.. names.Take(Rewrites ? names.Length : LongTests.Count(2, names.Length))];
    }

    [Fact]
    public void Every_operation_has_steps() =>
        Assert.DoesNotContain(Operation.All.Keys, static name => ListedSteps.KindsOf(name).Length == 0);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Operations))]
    public async Task Without_a_mishap_an_operation_has_its_result_and_takes_the_listed_steps(string name)
    {
        Operation operation = Operation.All[name];
        await using OperatedCluster cluster = new(operation.FirstProgram);
        await cluster.StartAsync();
        await operation.Prepare(cluster);
        cluster.Steps.Begin(step: null, static _ => { });

        await operation.Command(cluster, CancellationToken.None);

        Step[] steps = cluster.Steps.Taken;
        await operation.Check(cluster);
        Assert.Equal(operation.Values, await cluster.Silos.ValuesAsync());
        if (Rewrites)
        {
            ListedSteps.Replace(name, steps);
        }

        IEnumerable<string> listed = ListedSteps.KindsOf(name).Select(static kind => kind[0].Name);
        string[] unlisted = [.. steps.Select(static step => step.Name).Except(listed).Where(static step => !Background.Any(step.EndsWith))];
        Assert.True(unlisted.Length == 0, $"steps.txt lacks {string.Join(", ", unlisted)}; run this test with RAFT_REWRITE_OUTPUT=1");
    }
}
