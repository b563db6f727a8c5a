using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

[Tier(Tier.Gate)]
public sealed class RingLayoutTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    [InlineData(9)]
    [InlineData(30)]
    public void Nodes_neither_overlap_nor_leave_the_picture(int nodes)
    {
        NodeId[] ids = [.. Enumerable.Range(1, nodes).Select(NodeId.Of)];
        RingLayout layout = new([ids]);

        foreach (NodeId id in ids)
        {
            (double x, double y) = layout.Of(id);
            Assert.InRange(x, layout.NodeRadius, RingLayout.Size - layout.NodeRadius);
            Assert.InRange(y, layout.NodeRadius, RingLayout.Size - layout.NodeRadius);
            Assert.All(ids.Where(other => other != id), other =>
            {
                (double otherX, double otherY) = layout.Of(other);
                Assert.True(double.Hypot(x - otherX, y - otherY) > layout.NodeRadius * 2, $"{id} and {other} overlap");
            });
        }
    }

    [Fact]
    public void A_node_that_is_dragged_to_another_side_stands_where_it_was_dropped()
    {
        NodeId[][] sides = [[NodeId.Of(1), NodeId.Of(3)], [NodeId.Of(2)]];
        (double x, double y) = new RingLayout(sides, (NodeId.Of(2), 600, 600)).Of(NodeId.Of(2));

        Assert.Equal(x, y, precision: 6);
        Assert.True(x > RingLayout.Size / 2, $"it stands at {x}, {y}");
        Assert.Equal(new RingLayout([[.. sides.SelectMany(side => side)]]).Of(NodeId.Of(2)),
            new RingLayout([[.. sides.SelectMany(side => side)]], (NodeId.Of(2), 600, 600)).Of(NodeId.Of(2)));
    }

    [Fact]
    public void Sides_are_what_can_still_hear_of_each_other()
    {
        GroupStatus status = new("g", default, [.. Enumerable.Range(1, 4).Select(number => new NodeStatus { Id = NodeId.Of(number), Health = NodeHealth.Running })]);
        NetworkStatus network = new([.. Cut(1, 3), .. Cut(1, 4), .. Cut(2, 3), .. Cut(2, 4), .. Cut(1, 2).Take(1)]);

        Assert.Equal(["n1 n2", "n3 n4"], FaultsInForce.Sides(status, network).Select(side => string.Join(' ', side)));

        static IEnumerable<LinkStatus> Cut(int a, int b) =>
        [
            new(NodeId.Of(a), NodeId.Of(b), IsCut: true, LinkFaults.None),
            new(NodeId.Of(b), NodeId.Of(a), IsCut: true, LinkFaults.None),
        ];
    }
}
