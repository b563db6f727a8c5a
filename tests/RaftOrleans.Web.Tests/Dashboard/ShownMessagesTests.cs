using RaftOrleans.Consensus;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>The page of messages shows only the nodes and kinds that its address names.</summary>
public sealed class ShownMessagesTests
{
    private static readonly Flight Vote = new(1, Message("RV", 1, 2), default);
    private static readonly Flight Heartbeat = new(2, Message("AE", 1, 3) with { Count = 0 }, default);
    private static readonly Flight Lost = new(3, Message("AE", 2, 3) with { Count = 1, Previous = 4 }, default, Loss: "the link is cut");
    private static readonly Happening Commit = new(4, new TraceStep { Time = default, Node = NodeId.Of(1), Event = TraceEvents.Commit });
    private static readonly Happening Crash = new(5, new TraceStep { Time = default, Node = NodeId.Of(3), Event = TraceEvents.Crash });

    [Theory]
    [InlineData(null, null, "RV AE0 AE1 Commit Crash")]
    [InlineData("n2", null, "RV AE1")]
    [InlineData("n3,zzz", null, "AE0 AE1 Crash")]
    [InlineData(null, "votes", "RV Crash")]
    [InlineData(null, "entries", "AE1 Crash")]
    [InlineData(null, "lost,commits", "AE1 Commit Crash")]
    [InlineData("n1", "heartbeats,nonsense", "AE0")]
    public void Nodes_and_kinds_limit_what_is_shown(string? nodes, string? kinds, string expected)
    {
        ShownMessages filter = ShownMessages.From(name => name == "nodes" ? nodes : kinds);
        IEnumerable<string> flights = new[] { Vote, Heartbeat, Lost }.Where(filter.Shows).Select(static flight => $"{flight.Message.Type}{flight.Message.Count}");
        IEnumerable<string> happenings = new[] { Commit, Crash }.Where(filter.Shows).Select(static happening => happening.Step.Event);
        Assert.Equal(expected, string.Join(' ', flights.Concat(happenings)));
    }

    [Fact]
    public void The_address_keeps_the_choice()
    {
        ShownMessages filter = ShownMessages.None.Toggle(NodeId.Of(2)).Toggle(NodeId.Of(1)).Toggle("lost").Toggle("votes");
        Assert.Equal(["n1,n2", "votes,lost"], filter.ToParameters().Select(static parameter => parameter.Value));
        ShownMessages none = filter.Toggle(NodeId.Of(2)).Toggle(NodeId.Of(1)).Toggle("lost").Toggle("votes");
        Assert.All(none.ToParameters(), static parameter => Assert.Null(parameter.Value));
    }

    private static TraceMessage Message(string type, int from, int to) => new() { Type = type, From = NodeId.Of(from), To = NodeId.Of(to), Term = 1 };
}
