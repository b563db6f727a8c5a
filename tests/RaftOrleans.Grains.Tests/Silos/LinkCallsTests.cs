using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Silos;

[Collection(nameof(ThreeSilos))]
public class LinkCallsTests(ThreeSilos silos)
{
    [Fact]
    public async Task Large_commands_answers_and_failures_travel_on_the_link()
    {
        await using TestGroup group = await TestGroup.CreateAsync(silos.Cluster.Lab, nodes: 1);
        NodeId leader = await group.LeaderAsync();
        IServiceProvider[] others = [.. silos.Cluster.Host.Silos.Select(static silo => silo.ServiceProvider)
            .Where(services => services.GetRequiredService<SiloNodes>().Find(group.Name, leader) is null)];
        IServiceProvider home = silos.Cluster.Host.Silos.Select(static silo => silo.ServiceProvider).Except(others).Single();
        SiloLink link = others[0].GetRequiredService<SiloLinks>().To(home.GetRequiredService<ILocalSiloDetails>().SiloAddress);
        await group.UntilAsync(_ => link is { IsPresent: true, Traffic.TakesFrames: true }, "the silos know each other");

        GroupLinks links = new(group.Name, others[0]);
        string value = new('x', 400_000);
        IRaftNodeGrain grain = others[0].GetRequiredService<IGrainFactory>().GetNode(group.Name, leader);
        ProposalReplies replies = await links.ProposeAsync(leader, grain, new ProposalBatch([KeyValueCommand.Set("large", $"\"{value}\"")]));
        Assert.Equal(ProposalOutcome.Applied, Assert.Single(replies.Replies).ToAnswer().Outcome);

        LinkCalls calls = others[0].GetRequiredService<LinkCalls>();
        ReadRequest read = new(KeyValueQuery.Get("large"), ReadConsistency.Linearizable);
        ReadReply reply = await calls.AnswerAsync<ReadReply>(calls.TryRead(link, GrainKeys.Of(group.Name, leader), read)!);
        Assert.Equal((await grain.Read(read.Query, read.Consistency, default, 0)).Result.ToArray(), reply.Result.ToArray());
        Assert.True(reply.Result.Length > value.Length);

        OrleansException failure = await Assert.ThrowsAsync<OrleansException>(
            () => calls.AnswerAsync<ReadReply>(calls.TryRead(link, "not the key of a node", read)!));
        Assert.StartsWith("node not the key of a node: ", failure.Message, StringComparison.Ordinal);
    }
}
