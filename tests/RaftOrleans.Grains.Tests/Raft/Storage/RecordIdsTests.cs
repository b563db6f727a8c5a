using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Storage;

/// <summary>Many providers find a record by the type and the key of its grain, so these never change.</summary>
public sealed class RecordIdsTests
{
    [Fact]
    public void Records_belong_to_the_ids_under_which_earlier_versions_have_stored_them()
    {
        Assert.Equal("groupdirectory/groups", GrainKeys.RecordsOfDirectory.ToString());
        Assert.Equal("control/group/default", GrainKeys.RecordsOfControl("default").ToString());
        Assert.Equal("raftnode/default/n1", GrainKeys.RecordsOfNode("default", NodeId.Of(1)).ToString());
        Assert.Equal("raftnode/default/n1", GrainKeys.RecordsOfNode("default", new NodeId(1, 2)).ToString());
    }
}
