using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Lab.Tests;

/// <summary>The simulated world as the tests of the contract use it.</summary>
internal static class SimulatedWorlds
{
    /// <summary>Driven by each test as fast as it goes.</summary>
    public static WorldUnderTest Driven { get; } = new(test =>
    {
        SimulatedLab.Run(new SimulatedLabOptions { Seed = 20_26, StateMachines = HighestMachine.Registry() }, lab => test(lab));
        return Task.CompletedTask;
    })
    {
        CanChooseUnsyncedLoss = true,
    };
}

public sealed class SimulatedGroupContractTests() : GroupContract(SimulatedWorlds.Driven);

public sealed class SimulatedFaultContractTests() : FaultContract(SimulatedWorlds.Driven);
