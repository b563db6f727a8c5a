using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Labs;

[Collection(nameof(ThreeSilos))]
[Tier(Tier.Gate)]
public class RecreationTests(ThreeSilos silos)
{
    [Fact]
    public async Task A_message_of_the_earlier_group_that_was_still_on_its_way_is_dropped()
    {
        OrleansLab lab = silos.Cluster.Lab;
        NodeId node = NodeId.Of(1);
        await using TestGroup group = await TestGroup.CreateAsync(lab, nodes: 2);
        long earlier = await IdentityAsync();
        await lab.DeleteGroupAsync(group.Name);
        await lab.CreateGroupAsync(new GroupSpecification { Name = group.Name, Nodes = 2, Options = TestGroup.Options });
        long later = await IdentityAsync();

        // The later message has the lower term, so it shows whether the first one was taken. A node that is still starting drops both.
        GroupStatus reached = await group.UntilAsync(
            status =>
            {
                Deliver(earlier, term: 2_000);
                Deliver(later, term: 1_000);
                return status.Node(node).Term >= 1_000;
            },
            "a message has arrived");

        Assert.InRange(reached.Node(node).Term, 1_000, 1_999);

        async Task<long> IdentityAsync() => (await silos.Cluster.Grains.GetControl(group.Name).GetConfiguration(node))!.Identity;

        void Deliver(long identity, long term)
        {
            IServiceProvider? silo = silos.Cluster.Host.Silos.Select(static one => one.ServiceProvider)
                .FirstOrDefault(services => services.GetRequiredService<SiloNodes>().Find(GrainKeys.Of(group.Name, node)) is not null);
            Message heartbeat = new AppendEntries(NodeId.Of(2), node, term, NodeId.Of(2), LogPosition.Start, default, 0, 0);
            silo?.GetRequiredService<ILinkReceiver>().Deliver(null!, [new LinkItem(NodeLane.Of(identity, GrainKeys.Of(group.Name, node)), [heartbeat])]);
        }
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_group_is_created_again_while_callers_keep_asking_for_it()
    {
        OrleansLab lab = silos.Cluster.Lab;
        await using TestGroup group = await TestGroup.CreateAsync(lab);
        using CancellationTokenSource stop = new();
        Task[] callers = [.. silos.Cluster.Host.Silos.Select(silo => Task.Run(() => AskAsync(silo.ServiceProvider.GetRequiredService<IGrainFactory>())))];
        try
        {
            for (int round = 0; round < LongTests.Count(3, 5, 50); round++)
            {
                await lab.DeleteGroupAsync(group.Name);
                await lab.CreateGroupAsync(new GroupSpecification { Name = group.Name, Nodes = 3, Options = TestGroup.Options });
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(callers);
        }

        await group.SetAsync("key", 1);

        async Task AskAsync(IGrainFactory grains)
        {
            for (int turn = 0; !stop.IsCancellationRequested; turn++)
            {
                Task asking = Task.WhenAll(grains.GetControl(group.Name).GetSpecification(), grains.GetNode(group.Name, NodeId.Of((turn % 3) + 1)).Probe(NodeId.None));
                await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
