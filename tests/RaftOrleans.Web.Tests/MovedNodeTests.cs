using System.Net;
using System.Text.Json;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>The API of a group whose n2 has moved and become n4.</summary>
public sealed class MovedNodeTests : ApiTest
{
    [Fact]
    public async Task Status_and_logs_show_the_nodes_that_are_there()
    {
        Move();

        JsonElement status = await Host.GetAsync("/api/status");
        JsonElement logs = (await Host.GetAsync("/api/logs")).GetProperty("logs");

        Assert.Equal(3, status.GetProperty("cluster_size").GetInt32());
        Assert.Equal(["n1", "n3", "n4"], status.GetProperty("nodes").EnumerateArray().Select(static node => node.GetProperty("node_id").GetString()));
        Assert.Equal("134", string.Concat(logs.EnumerateObject().Select(static log => log.Name[^1])));
        await Host.GetAsync("/api/nodes/n4/status");
        await Host.GetAsync("/api/nodes/n2/status", HttpStatusCode.NotFound);
    }

    [Fact]
    public async Task All_links_are_released_by_the_numbers_of_their_nodes()
    {
        Move();
        Lab.Default.Links = [Clogged(1, 2), Clogged(3, 4)];

        await Host.SendAsync("/api/control/release", """{"all": true}""");

        Assert.Equal(["release n3 n4 one way"], Lab.Default.Calls);

        static LinkStatus Clogged(int from, int to) => new(NodeId.Of(from), NodeId.Of(to), IsCut: false, LinkFaults.None) { IsClogged = true };
    }

    private void Move()
    {
        Lab.Default.Nodes.Add(Lab.Default.Nodes[1] with { Id = NodeId.Of(4) });
        Lab.Default.Nodes.RemoveAt(1);
    }
}
