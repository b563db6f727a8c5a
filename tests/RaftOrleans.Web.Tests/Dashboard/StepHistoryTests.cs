using RaftOrleans.Consensus;
using RaftOrleans.Verification;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Web.Tests;

/// <summary>What is remembered of a group's steps: enough to see what happened, and never more than a browser draws.</summary>
public sealed class StepHistoryTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public void A_busy_group_drowns_nobody_and_its_elections_are_not_lost()
    {
        StepHistory history = new();
        Send(history, 1, TimeSpan.Zero, new TraceMessage { Type = "RV", From = NodeId.Of(1), To = NodeId.Of(2), Term = 1, Id = 1 });
        const int heartbeats = 300_000;
        for (int i = 2; i < heartbeats; i++)
        {
            Send(history, i, TimeSpan.FromMicroseconds(i), new TraceMessage
            {
                Type = "AE",
                From = NodeId.Of(1),
                To = NodeId.Of(2),
                Term = 1,
                Id = i,
                Previous = 0,
                Count = 0,
                Commit = 0,
            });
        }

        SpaceTimeWindow all = history.Show(TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Assert.InRange(all.Flights.Count, SpaceTimeWindow.MostFlights / 4, SpaceTimeWindow.MostFlights);
        Assert.InRange(all.FlightCount, all.Flights.Count + 1, StepHistory.FlightLimit);
        Assert.Equal("RV", all.Flights[0].Message.Type);

        // The latest is complete.
        SpaceTimeWindow latest = history.Show(TimeSpan.FromMicroseconds(heartbeats - 100), TimeSpan.FromSeconds(1));
        Assert.Equal(latest.FlightCount, latest.Flights.Count);
        Assert.InRange(latest.FlightCount, 100, 110);
    }

    /// <summary>The world tells its steps on its own thread, so an exception here would end it.</summary>
    [Fact]
    [Tier(Tier.Gate)]
    public void A_group_that_is_written_to_for_hours_can_be_remembered_all_the_time()
    {
        StepHistory history = new();
        for (int i = 1; i < 150_000; i++)
        {
            Send(history, i, TimeSpan.FromMilliseconds(i), new TraceMessage
            {
                Type = "AE",
                From = NodeId.Of(1),
                To = NodeId.Of(2),
                Term = 1,
                Previous = i,
                Count = i % 100 == 0 ? 0 : 1,
                Commit = 0,
            });
        }

        Assert.True(history.Show(TimeSpan.Zero, TimeSpan.FromHours(1)).FlightCount > StepHistory.FlightLimit / 2);
    }

    [Fact]
    public void A_message_is_told_with_its_end()
    {
        StepHistory history = new();
        TraceMessage arrived = new() { Type = "RV", From = NodeId.Of(1), To = NodeId.Of(2), Term = 1, Id = 1 };
        TraceMessage lost = arrived with { To = NodeId.Of(3), Id = 2 };
        TraceMessage underWay = arrived with { To = NodeId.Of(4), Id = 3 };
        Take(history, TraceEvents.Send, 0, arrived);
        Take(history, TraceEvents.Send, 0, lost);
        Take(history, TraceEvents.Send, 0, underWay);
        Take(history, TraceEvents.Dup, 0, arrived);
        Take(history, TraceEvents.Recv, 2, arrived);
        Take(history, TraceEvents.Drop, 3, lost, "the link lost it");
        Take(history, TraceEvents.Recv, 4, arrived);

        Assert.Equal(
            [(2, 2, null), (3, 3, "the link lost it"), (4, null, null), (2, 4, null)],
            history.Show(TimeSpan.Zero, TimeSpan.FromSeconds(1)).Flights
                .Select(flight => (flight.Message.To.Number, (int?)flight.Ended?.TotalMilliseconds, flight.Loss)));
    }

    [Fact]
    public void A_node_is_one_thing_at_a_time()
    {
        StepHistory history = new();
        foreach ((Role role, int time) in new[] { (Role.Follower, 0), (Role.Candidate, 0), (Role.Leader, 3) })
        {
            history.Take(new TraceStep
            {
                Time = TimeSpan.FromMilliseconds(time),
                Node = NodeId.Of(1),
                Event = TraceEvents.Role,
                State = new TraceState(1, role, NodeId.None, 0, 0, 0),
            });
        }

        IReadOnlyList<LaneSpan> spans = history.Show(TimeSpan.Zero, TimeSpan.FromSeconds(1)).Spans;
        Assert.Equal(["candidate", "leader"], spans.Select(static span => span.Class));
        Assert.True(spans[0].IsNewTerm);
    }

    [Fact]
    public void A_world_that_was_taken_back_tells_everything_anew()
    {
        StepHistory history = new();
        Send(history, 1, TimeSpan.FromSeconds(5), new TraceMessage { Type = "RV", From = NodeId.Of(1), To = NodeId.Of(2), Term = 1, Id = 1 });
        Send(history, 2, TimeSpan.FromSeconds(1), new TraceMessage { Type = "RV", From = NodeId.Of(2), To = NodeId.Of(1), Term = 1, Id = 2 });

        Assert.Equal(2, Assert.Single(history.Show(TimeSpan.Zero, TimeSpan.FromSeconds(9)).Flights).Message.From.Number);
    }

    private static void Send(StepHistory history, int id, TimeSpan time, TraceMessage message)
    {
        history.Take(new TraceStep { Time = time, Node = message.From, Event = TraceEvents.Send, Message = message with { Id = id } });
        history.Take(new TraceStep { Time = time, Node = message.To, Event = TraceEvents.Recv, Message = message with { Id = id } });
    }

    private static void Take(StepHistory history, string happened, int milliseconds, TraceMessage message, string? why = null) =>
        history.Take(new TraceStep
        {
            Time = TimeSpan.FromMilliseconds(milliseconds),
            Node = happened == TraceEvents.Recv ? message.To : message.From,
            Event = happened,
            Message = message,
            Why = why,
        });
}
