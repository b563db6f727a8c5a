using NSubstitute;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Typed;

public sealed class GroupClientTests
{
    [Fact]
    public async Task A_command_is_sent_again_when_the_silo_that_knew_the_group_is_lost()
    {
        int sent = 0;
        IRaftGroup group = Substitute.For<IRaftGroup>();
        group.RequestAsync(default!).ReturnsForAnyArgs(call => call.Arg<LeaderRequest>() is OpenSessionRequest
            ? Task.FromResult(ProposalAnswer.Applied(1, default, NodeId.Of(1)))
            : ++sent == 1
                ? Task.FromException<ProposalAnswer>(new LabException(LabFailure.Unavailable, "the control of the group cannot be reached"))
                : Task.FromResult(ProposalAnswer.Applied(2, "done"u8.ToArray(), NodeId.Of(1))));

        ReadOnlyMemory<byte> answer = await new GroupClient(group, TestGroup.Patience).SendAsync("x"u8.ToArray(), CancellationToken.None);

        Assert.Equal("done"u8.ToArray(), answer.ToArray());
        Assert.Equal(2, sent);
    }
}
