using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Lab;
using Xunit.Abstractions;

namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary>Interrupts each operation on three silos with default settings, and gives the same command once more.</summary>
/// <remarks>
/// <c>RAFT_LONG_TESTS=all</c> tries each kind of the <see cref="ListedSteps"/>, and otherwise the seed draws some. The derived classes run side by side.
/// </remarks>
[Tier(Tier.Long)]
public abstract class InterruptedOperationTests(ITestOutputHelper output)
{
    private static readonly int Seed = LongTests.Seed;

    private enum Mishap
    {
        PowerCut,
        SiloIsLost,
    }

    protected async Task InterruptAtDrawnStepsAsync(string name)
    {
        (Operation operation, Random random) = (Operation.All[name], new Random(Seed));
        Step[][] kinds = ListedSteps.KindsOf(name);
        Assert.NotEmpty(kinds);
        foreach (Mishap mishap in Enum.GetValues<Mishap>())
        {
            random.Shuffle(kinds);
            foreach (Step[] kind in kinds.Take(LongTests.Count(1, 4, int.MaxValue)))
            {
                await InterruptAsync(operation, kind[random.Next(kind.Length)], mishap);
            }
        }
    }

    protected Task LoseSiloAsync(string name, string step, int repetition = 0) =>
        InterruptAsync(Operation.All[name], new Step(step, repetition), Mishap.SiloIsLost);

    private async Task ExchangeAsync(OperatedCluster cluster, int lost)
    {
        await cluster.AddAsync();
        await cluster.UntilListedAsync();
        await UnlessDoneAsync(cluster.RemoveAsync(lost, CancellationToken.None), LabFailure.NotFound);
    }

    private async Task UnlessDoneAsync(Task command, LabFailure? whenDone)
    {
        try
        {
            await command;
        }
        catch (LabException refusal) when (refusal.Reason == whenDone)
        {
            // The checks show whether that is true.
            output.WriteLine($"  {refusal.Message}");
        }
    }

    private async Task InterruptAsync(Operation operation, Step step, Mishap mishap)
    {
        output.WriteLine($"seed {Seed}: {mishap} at {step}");
        await using OperatedCluster cluster = new(operation.FirstProgram);
        using WatchedDisk? disk = mishap == Mishap.PowerCut ? new(cluster.Root, Seed) : null;
        await cluster.StartAsync();
        await operation.Prepare(cluster);

        (int lost, PowerCut? cut) = await StrikeAsync(cluster, operation, step, disk);
        await (cut is null ? cluster.UntilLostAsync(lost) : cluster.RestartAsync(cut));
        if (mishap == Mishap.SiloIsLost && operation.NeedsThreeSilos)
        {
            await ExchangeAsync(cluster, lost);
            await cluster.UntilHealthyAsync();
        }
        else if (mishap == Mishap.SiloIsLost && operation.NeedsFreeSilo)
        {
            await cluster.AddAsync();
            await cluster.UntilListedAsync();
        }

        await cluster.Silos.UntilAsync(report => !operation.NeedsLeaders || report.GroupsWithoutLeader == 0, "all groups have leaders");
        await UnlessDoneAsync(operation.Command(cluster, CancellationToken.None), operation.WhenDone);
        await operation.Check(cluster);
        Assert.Equal(operation.Values, await cluster.Silos.ValuesAsync());
        if (mishap == Mishap.SiloIsLost && !operation.NeedsThreeSilos)
        {
            await ExchangeAsync(cluster, lost);
        }

        await cluster.UntilHealthyAsync();
        Assert.Equal(operation.Values, await cluster.Silos.ValuesAsync());
    }

    /// <summary>Cuts the power of the <paramref name="disk"/> of all silos, or without one kills a single silo.</summary>
    /// <returns>The silo that has taken the step, and what the power cut has left.</returns>
    private async Task<(int, PowerCut?)> StrikeAsync(OperatedCluster cluster, Operation operation, Step step, WatchedDisk? disk)
    {
        TaskCompletionSource<(int, PowerCut?)> struck = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int strikes = 0;
        using CancellationTokenSource stop = new();
        cluster.Steps.Begin(step, Strike);
        Task command = operation.Command(cluster, stop.Token);
        command.Ignore();
        if (await Task.WhenAny(command, struck.Task) == command && Volatile.Read(ref strikes) == 0)
        {
            output.WriteLine("  this run had fewer steps, so the mishap follows its end");
            await command;
            Strike(OperatedCluster.ChosenSilo);
        }

        // A step that this run has not reached must not interrupt the repeated command.
        cluster.Steps.Begin(step: null, static _ => { });
        await stop.CancelAsync();
        return await struck.Task;

        void Strike(int silo)
        {
            if (Interlocked.Increment(ref strikes) == 1)
            {
                int victim = operation.LosesChosen ? OperatedCluster.ChosenSilo : silo;
                PowerCut? cut = disk?.Cut(step.Name, share: 0.5);
                disk?.Dispose();
                cluster.Silos.Kill(cut is null ? [victim] : cluster.Silos.Silos);
                struck.SetResult((victim, cut));
            }
        }
    }
}

public sealed class InterruptedGroupTests(ITestOutputHelper output) : InterruptedOperationTests(output)
{
    [Theory]
    [InlineData("create")]
    [InlineData("delete")]
    [InlineData("backup")]
    [InlineData("import")]
    public Task The_same_command_finishes_an_interrupted_operation(string name) => InterruptAtDrawnStepsAsync(name);

    [Fact]
    [Tier(Tier.Gate)]
    public Task A_deletion_ends_without_the_silo_of_a_node() => LoseSiloAsync("delete", "before IRaftNodeGrain.Delete");
}

public sealed class InterruptedClusterTests(ITestOutputHelper output) : InterruptedOperationTests(output)
{
    [Theory]
    [InlineData("replace")]
    [InlineData("remove a silo")]
    [InlineData("upgrade")]
    public Task The_same_command_finishes_an_interrupted_operation(string name) => InterruptAtDrawnStepsAsync(name);

    [Fact]
    public async Task A_replacement_without_a_running_silo_changes_nothing_and_works_with_a_new_one()
    {
        Operation replace = Operation.All["replace"];
        await using OperatedCluster cluster = new(replace.FirstProgram);
        await cluster.StartAsync();
        cluster.Silos.Kill([OperatedCluster.ChosenSilo]);
        await cluster.UntilLostAsync(OperatedCluster.ChosenSilo);
        await cluster.Silos.UntilAsync(static report => report.GroupsWithoutLeader == 0, "all groups have leaders");

        LabException refusal = await Assert.ThrowsAsync<LabException>(() => replace.Command(cluster, CancellationToken.None));

        Assert.Contains("no other silo can take the node", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(cluster.Chosen, (await cluster.Groups.Group("sum").GetStatusAsync()).Nodes.Select(static node => node.Id));

        await cluster.AddAsync();
        await cluster.UntilListedAsync();
        await replace.Command(cluster, CancellationToken.None);
        await replace.Check(cluster);
        Assert.Equal(replace.Values, await cluster.Silos.ValuesAsync());
    }

    /// <summary>The seat moves at about this step.</summary>
    [Fact]
    public Task A_removal_ends_although_another_founder_is_lost() => LoseSiloAsync("remove a silo", "after IControlGrain.Repair", 4);
}

public sealed class InterruptedRestoreTests(ITestOutputHelper output) : InterruptedOperationTests(output)
{
    [Theory]
    [InlineData("restore with replace")]
    [InlineData("restore a group whose deletion was interrupted")]
    [InlineData("undo")]
    public Task The_same_command_finishes_an_interrupted_operation(string name) => InterruptAtDrawnStepsAsync(name);

    [Fact]
    [Tier(Tier.Gate)]
    public Task An_undo_ends_without_the_silo_of_its_seed() => LoseSiloAsync("undo", "before IBackupGrain.Seed");
}
