using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Simulation;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>Messages as the Cluster page shows them while time is stopped.</summary>
public sealed class WaitingMessageTests
{
    private static readonly RequestVote Request = new(NodeId.Of(1), NodeId.Of(2), 4, NodeId.Of(1), new LogPosition(2, 3), false, false);

    [Fact]
    public void A_message_has_the_words_of_the_paper_before_and_after_it_arrives()
    {
        const string expected = "RequestVote (term 4, lastLogIndex 2, lastLogTerm 3) from n1 to n2";
        LatestMessages latest = new();
        Assert.Empty(latest.To(Request.To, TimeSpan.Zero));

        latest.Note(Request, TimeSpan.Zero);

        Assert.Equal(expected, TimeTexts.What(Waiting(Request), null));
        Assert.Equal(expected, Assert.Single(latest.To(Request.To, TimeSpan.Zero)).What);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_waiting_refusal_is_not_drawn_as_a_vote(bool isGranted)
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "g" });
        ILabGroup group = lab.Group("g");
        GroupSample sample = new(1, await group.GetStatusAsync(), await group.GetNetworkAsync(), null, [], [])
        {
            UnderWay = [Waiting(new RequestVoteReply(Request.To, Request.From, 4, isPreVote: false, isGranted))],
        };

        Assert.Equal(!isGranted, RingFrame.Of(sample).Messages.Single(static message => message.Id > 0).Refusal);
    }

    private static PendingStep Waiting(Message message) =>
        PendingStep.Of(new PendingEvent(1, TimeSpan.Zero, PendingKind.Message, "g", message.To, message, false));
}
