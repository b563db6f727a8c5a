using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;

namespace RaftOrleans.Grains.Tests.Links;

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
        await group.UntilAsync(_ => link.IsPresent, "the silos know each other");

        GroupLinks links = new(group.Name, others[0]);
        string value = new('x', 400_000);
        IRaftNodeGrain grain = others[0].GetRequiredService<IGrainFactory>().GetNode(group.Name, leader);
        await Repeated.UntilAsync(
            () => links.ProposeAsync(leader, grain, new ProposalBatch([KeyValueCommand.Set("large", $"\"{value}\"")])),
            static replies => Assert.Single(replies.Replies).Outcome == ProposalOutcome.Applied);

        LinkCalls calls = others[0].GetRequiredService<LinkCalls>();
        ReadRequest read = new(KeyValueQuery.Get("large"), ReadConsistency.Linearizable);
        ReadReply reply = await Repeated.UntilAsync(
            async () => CallCodec.DecodeReadReply(await calls.TryRead(link, GrainKeys.Of(group.Name, leader), read)!.Task),
            static reply => reply.Outcome == ReadOutcome.Answered);
        Assert.Equal($"\"{value}\"", KeyValueResult.Parse(reply.Result).Value);

        await Repeated.UntilFailsAsync<OrleansException>(
            () => calls.TryRead(link, "not the key of a node", read)!.Task,
            static message => message.StartsWith("node not the key of a node: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_call_without_an_answer_ends_at_the_timeout_or_with_its_silo()
    {
        ManualTime time = new();
        TimeSpan timeout = TimeSpan.FromSeconds(30);
        SiloLink link = new(SiloAddress.Zero, "other", new SiloRoute(Fake.Of<ISiloPost>(static (_, _) => Task.CompletedTask), SiloAddress.Zero), time);
        ReadRequest read = new(default, ReadConsistency.Stale);
        LinkCalls calls = new(null!, null!, null!, time);
        LinkCall late = calls.TryRead(link, "g/n1", read)!;
        time.Advance(timeout);
        link.ExpireCalls(timeout);
        Assert.False(late.Task.IsCompleted);
        time.Advance(TimeSpan.FromTicks(1));
        LinkCall lost = calls.TryRead(link, "g/n1", read)!;
        link.ExpireCalls(timeout);
        link.AbandonCalls();

        await Assert.ThrowsAsync<TimeoutException>(() => late.Task);
        await Assert.ThrowsAsync<SiloUnavailableException>(() => lost.Task);
        Assert.Empty(link.OpenCalls);
    }

    [Fact]
    public void Reads_and_answers_come_back_as_they_were()
    {
        byte[] bytes = [1, 2, 3];
        ReadRequest read = new(bytes, ReadConsistency.Bounded) { MaxAge = TimeSpan.MaxValue, MinIndex = 7 };
        ReadReply answer = new(ReadOutcome.Failed, 8, bytes, NodeId.Of(2).Pack(), NodeState.Paused);
        ProposalReply[] replies = [new(ProposalOutcome.Refused, 9, bytes, NodeId.Of(3).Pack(), NodeState.Running, "ü"), ProposalReply.Refused(NodeState.Absent)];

        ReadRequest readCopy = CallCodec.DecodeRead(CallCodec.Encode(read));
        ReadReply answerCopy = CallCodec.DecodeReadReply(CallCodec.Encode(answer));
        ProposalReply[] copies = CallCodec.DecodeProposalReplies(CallCodec.Encode(new ProposalReplies(replies))).Replies;

        Assert.Equal((read, answer), (readCopy with { Query = bytes }, answerCopy with { Result = bytes }));
        Assert.Equal((replies[0], replies[1]), (copies[0] with { Result = bytes }, copies[1] with { Result = default }));
        Assert.All([readCopy.Query, answerCopy.Result, copies[0].Result], copy => Assert.Equal(bytes, copy.ToArray()));
    }
}
