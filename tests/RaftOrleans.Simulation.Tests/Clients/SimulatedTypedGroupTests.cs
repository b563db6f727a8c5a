using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Simulation.Tests;

[Tier(Tier.Gate)]
public sealed class SimulatedTypedGroupTests : TypedGroupContract
{
    protected override Task RunAsync(Func<IRaftGroup<Till>, ILabGroup, ILab, Task> test)
    {
        RaftSimulation.Run(LongTests.Count(2, 5, 100), world => test(world.Group<Till>("till"), world.Lab.Group("till"), world.Lab), FaultKinds.None);
        return Task.CompletedTask;
    }
}
