using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.SystemTests;

/// <summary>The simulated world as a host runs it.</summary>
internal static class SimulatedWorlds
{
    /// <summary>Live on a thread of its own, three times as fast as the wall clock: patience is in virtual time, and a busy machine needs some.</summary>
    public static WorldUnderTest Paced { get; } = new(async test =>
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 7, StateMachines = HighestMachine.Registry() });
        await lab.Clock.SetSpeedAsync(3);
        await test(lab);
    })
    {
        CanChooseUnsyncedLoss = true,
    };
}

[Tier(Tier.Long)]
public sealed class PacedGroupContractTests() : GroupContract(SimulatedWorlds.Paced);

[Tier(Tier.Long)]
public sealed class PacedFaultContractTests() : FaultContract(SimulatedWorlds.Paced);
