using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Contract;

/// <summary>A world as its tests see it.</summary>
/// <param name="RunAsync">Makes a lab, runs a test in it, and ends the lab.</param>
public sealed record WorldUnderTest(Func<Func<ILab, Task>, Task> RunAsync)
{
    /// <summary>How nodes behave. A world in real time on a busy machine needs patience.</summary>
    public RaftOptions Options { get; init; } = RaftOptions.Default;

    /// <summary>Whether it can be chosen what a crash leaves of what a disk has not synced.</summary>
    public bool CanChooseUnsyncedLoss { get; init; }

    /// <summary>Whether the lab is where nodes are, so that it can tell their steps.</summary>
    public bool AreStepsTold { get; init; } = true;

    /// <summary>Whether all nodes are where the lab is.</summary>
    public bool AreAllStepsTold { get; init; } = true;
}

/// <summary>
/// What every world must do, whatever it is made of: <see cref="GroupContract"/> is about what a group does for its clients,
/// <see cref="FaultContract"/> about what can be done to it. Each implementation of <see cref="ILab"/> derives a test class from both.
/// </summary>
/// <remarks>No test waits for a time to pass: every wait is for a condition, with a deadline and words that say what was awaited.</remarks>
public abstract class LabContract(WorldUnderTest world)
{
    private protected WorldUnderTest World => world;

    private protected RaftOptions Options => world.Options;

    private protected Task RunAsync(Func<ILab, Task> test) => world.RunAsync(test);

    /// <summary>Runs a test with a fresh group that has a leader.</summary>
    /// <param name="nodes">How many nodes it has.</param>
    /// <param name="test">The test.</param>
    /// <param name="options">How its nodes behave.</param>
    /// <param name="isPatient">Whether to wait for the first timeout; otherwise a node stands at once.</param>
    /// <param name="machine">What it replicates.</param>
    private protected Task WithGroupAsync(
        int nodes,
        Func<GroupUnderTest, Task> test,
        RaftOptions? options = null,
        bool isPatient = false,
        string machine = StateMachineRegistry.KeyValue) => RunAsync(async lab =>
    {
        string name = $"g{Guid.NewGuid():N}"[..12];
        await lab.CreateGroupAsync(new GroupSpecification { Name = name, Nodes = nodes, Options = options ?? Options, StateMachine = machine });
        GroupUnderTest group = new(lab, lab.Group(name));
        if (!isPatient)
        {
            await group.Group.CampaignAsync(NodeId.Of(1));
        }

        await group.LeaderAsync();
        await test(group);
        await lab.DeleteGroupAsync(name);
    });

    /// <summary>Runs a test that counts on one leader from its beginning to its end, which a stall of the machine must not depose.</summary>
    private protected Task WithSteadyGroupAsync(int nodes, Func<GroupUnderTest, Task> test) => WithGroupAsync(nodes, async group =>
    {
        await group.BePatientAsync(Options);
        await test(group);
    });

    private protected static async Task AssertFailsAsync(LabFailure reason, Func<Task> action)
    {
        LabException failure = await Assert.ThrowsAsync<LabException>(action);
        Assert.True(failure.Reason == reason, $"expected {reason}, got {failure.Reason}: {failure.Message}");
        Assert.NotEmpty(failure.Message);
    }
}
