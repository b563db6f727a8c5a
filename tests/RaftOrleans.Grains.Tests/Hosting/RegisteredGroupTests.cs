using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

[Tier(Tier.Gate)]
public sealed class RegisteredGroupTests
{
    private static readonly GroupSpecification Notes = new()
    {
        Name = "notes",
        Options = TestGroup.Options,
        StateMachine = StateMachineRegistry.Documents,
    };

    [Fact]
    public async Task A_registered_group_is_made_when_its_silos_are_there_and_holds_documents()
    {
        await using RaftCluster cluster = await RaftCluster.StartAsync(
            1, options => options.Silos = 2, silo => silo.Services.AddRaftGroup(Notes));
        Assert.Empty(await cluster.Lab.GetGroupsAsync());

        await cluster.Host.StartAdditionalSiloAsync();
        await cluster.Host.Silos[0].ServiceProvider.GetRequiredService<StartStages>().WhenCreated("notes").WaitAsync(TimeSpan.FromSeconds(30));

        GroupDocuments documents = new(TestGroup.ClientOf(cluster.Lab.Group("notes")));
        long? first = await documents.WriteAsync("a", 0, "one"u8.ToArray());
        Assert.NotNull(first);
        Assert.Null(await documents.WriteAsync("a", 0, "two"u8.ToArray()));
        Assert.Equal("one"u8.ToArray(), (await documents.ReadAsync("a")).Bytes.ToArray());
        Assert.True(await documents.RemoveAsync("a", first.Value));
        Assert.Equal(0, (await documents.ReadAsync("a")).Version);
    }
}
