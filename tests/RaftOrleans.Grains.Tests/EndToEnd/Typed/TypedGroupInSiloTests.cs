using RaftOrleans.Lab;
using RaftOrleans.Lab.Contract;

namespace RaftOrleans.Grains.Tests.Typed;

[Collection(nameof(SiloOfApplication))]
[Tier(Tier.Gate)]
public sealed class TypedGroupInSiloTests(SiloOfApplication silo) : TypedGroupContract
{
    protected override async Task RunAsync(Func<IRaftGroup<Till>, ILabGroup, ILab, Task> test)
    {
        await using TestGroup group = await TestGroup.CreateAsync(silo.Cluster.Lab, machine: nameof(Till));

        // Through a gateway, so that commands and answers are serialized.
        await test(new TypedGroup<Till>(TestGroup.ClientOf(silo.Cluster.ClientLab.Group(group.Name))), group.Lab, silo.Cluster.Lab).WaitAsync(TestGroup.Patience * 2);
    }
}
