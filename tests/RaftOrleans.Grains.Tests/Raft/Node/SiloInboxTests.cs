using NSubstitute;

namespace RaftOrleans.Grains.Tests.Links;

public class SiloInboxTests
{
    [Theory]
    [InlineData(SiloStatus.Active, 1)]
    [InlineData(SiloStatus.ShuttingDown, 0)]
    [InlineData(SiloStatus.Dead, 0)]
    public void Only_a_silo_that_stays_forwards_messages_for_a_node_that_it_lacks(SiloStatus status, int forwarded)
    {
        FakeNodeGrain node = new();
        ISiloStatusOracle silos = Substitute.For<ISiloStatusOracle>();
        silos.CurrentStatus.Returns(status);
        SiloInbox inbox = new(new SiloNodes(silos), calls: null!, Fake.Of<IGrainFactory>((_, _) => node), TimeProvider.System);

        inbox.Deliver(from: null!, [new LinkItem(NodeLane.Of(1, "g/n1"), [])]);

        Assert.Equal(forwarded, node.Envelopes.Count);
    }
}
