using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Hosting;

public class HandoverTests
{
    private readonly IRaftGroup _group = Substitute.For<IRaftGroup>();
    private readonly List<int> _asked = [];
    private Func<NodeId, ProposalAnswer> _answer = Applied;
    private NodeId _leader = NodeId.Of(1);

    public HandoverTests()
    {
        _group.GetStatusAsync().ReturnsForAnyArgs(_ => new GroupStatus("g", default, [.. Enumerable.Range(1, 4).Select(Node)]));
        _group.RequestAsync(default!).ReturnsForAnyArgs(call =>
        {
            NodeId target = call.Arg<TransferRequest>().Target;
            _asked.Add(target.Number);
            return _answer(target);
        });
    }

    [Fact]
    public async Task The_voter_with_the_longest_log_leads_next_and_no_learner()
    {
        await RunAsync("s1");

        Assert.Equal([3], _asked);
    }

    [Fact]
    public async Task Where_one_does_not_take_over_the_next_is_asked()
    {
        _answer = target => target.Number == 3 ? ProposalAnswer.Refused(_leader, "it is cut off") : Applied(target);

        await RunAsync("s1");

        Assert.Equal([3, 2], _asked);
    }

    [Fact]
    public async Task A_handover_without_a_successor_is_reported()
    {
        _answer = _ => ProposalAnswer.Refused(_leader, "it is cut off");

        LabException error = await Assert.ThrowsAsync<LabException>(() => RunAsync("s1"));

        Assert.Equal("n3, n2 did not take over", error.Message);
        Assert.Equal([3, 2], _asked);
    }

    [Fact]
    public async Task A_handover_ends_when_another_node_leads()
    {
        _answer = _ =>
        {
            _leader = NodeId.Of(2);
            return ProposalAnswer.Refused(_leader, "n2 leads now");
        };

        await RunAsync("s1");
        await RunAsync("s3");

        Assert.Equal([3], _asked);
    }

    private static ProposalAnswer Applied(NodeId target) => ProposalAnswer.Applied(0, default, target);

    private Task RunAsync(string silo) => Handover.RunAsync(_group, silo, TestGroup.Patience, default);

    /// <summary>Each node is on a silo of its own; the fourth is a learner with the longest log of all.</summary>
    private NodeStatus Node(int number) => new()
    {
        Id = NodeId.Of(number),
        Health = NodeHealth.Running,
        Role = _leader.Number == number ? Role.Leader : Role.Follower,
        Silo = $"s{number}",
        LastIndex = number,
        Membership = Membership.Of(NodeId.Of(1), NodeId.Of(2), NodeId.Of(3)) with { Learners = [NodeId.Of(4)] },
    };
}
