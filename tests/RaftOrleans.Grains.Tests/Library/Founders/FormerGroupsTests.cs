namespace RaftOrleans.Grains.Tests.Founders;

[Tier(Tier.Gate)]
public sealed class FormerGroupsTests
{
    [Fact]
    public async Task A_silo_that_was_alone_keeps_a_group_that_the_cluster_has_too_and_does_not_start()
    {
        using TemporaryDirectory directory = new();
        using WriteAheadLog ownLog = WriteAheadLog.Open(directory.At("own"));
        using WriteAheadLog sharedLog = WriteAheadLog.Open(directory.At("shared"));
        (LogDocuments own, LogDocuments shared) = (new(ownLog), new(sharedLog));
        await own.WriteAsync("group/0", 0, "harmless"u8.ToArray());
        await own.WriteAsync("group/a", 0, "own"u8.ToArray());
        await shared.WriteAsync("group/a", 0, "other"u8.ToArray());

        Exception refusal = await Assert.ThrowsAsync<OrleansConfigurationException>(() => FormerGroups.HandOverAsync(own, shared));

        Assert.Contains("groups that the cluster has too ('group/a'); save them", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("harmless"u8.ToArray(), (await own.ReadAsync("group/0")).Bytes.ToArray());
        Assert.Equal("own"u8.ToArray(), (await own.ReadAsync("group/a")).Bytes.ToArray());
        Assert.Equal("other"u8.ToArray(), (await shared.ReadAsync("group/a")).Bytes.ToArray());
    }
}
