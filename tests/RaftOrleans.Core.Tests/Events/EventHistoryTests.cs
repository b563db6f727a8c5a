using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Core.Tests.Events;

public class EventHistoryTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(16)]
    [InlineData(40)]
    [InlineData(100)]
    public void It_keeps_the_latest_events_with_their_numbers(int capacity)
    {
        EventHistory history = new("g", capacity);
        for (int added = 1; added <= 100; added++)
        {
            history.Add(Event(added));
            long first = Math.Max(1, added - capacity + 1);
            IReadOnlyList<LabEvent> events = history.Read(first - 1, 1_000);
            Assert.Equal(added, history.LastNumber);
            Assert.Equal(Enumerable.Range((int)first, added - (int)first + 1), events.Select(happened => (int)happened.Number));
            Assert.All(events, happened => Assert.Equal($"{happened.Number}", happened.Name));
        }
    }

    [Fact]
    public void A_reader_that_is_too_slow_is_told_how_many_it_missed()
    {
        EventHistory history = new("g", 10);
        for (int i = 1; i <= 25; i++)
        {
            history.Add(Event(i));
        }

        IReadOnlyList<LabEvent> events = history.Read(after: 3, max: 5);

        Assert.Equal(LabEventKind.Lost, events[0].Kind);
        Assert.Equal(15, events[0].Number);
        Assert.Contains("12 events", events[0].Details, StringComparison.Ordinal);
        Assert.Equal([16L, 17, 18, 19], events.Skip(1).Select(happened => happened.Number));
    }

    [Fact]
    public void A_reader_of_a_feed_that_has_begun_again_is_told_and_gets_all()
    {
        EventHistory history = new("g", 10);
        Assert.True(LabEvents.IsBegunAgain(Assert.Single(history.Read(after: 500, max: 5))));
        history.Add(Event(1));
        history.Add(Event(2));

        IReadOnlyList<LabEvent> events = history.Read(after: 500, max: 5);

        Assert.True(LabEvents.IsBegunAgain(events[0]));
        Assert.Equal([0L, 1, 2], events.Select(happened => happened.Number));
    }

    [Fact]
    public void A_reader_that_has_everything_gets_nothing()
    {
        EventHistory history = new("g", 10);
        Assert.Empty(history.Read(0, 5));
        history.Add(Event(1));
        Assert.Empty(history.Read(1, 5));
    }

    [Fact]
    public void Important_events_stay_while_an_isolated_node_asks_for_votes()
    {
        EventHistory history = new("g", 100);
        history.Add(LabEvents.Network(TimeSpan.Zero, "PartitionSet", "n3 is cut off"));
        history.Add(LabEvents.Process(TimeSpan.Zero, NodeId.Of(2), "Crashed"));
        history.Add(Trace(TraceKind.RoleChanged, Role.Leader));
        for (int i = 0; i < 5_000; i++)
        {
            history.Add(Trace(TraceKind.RoleChanged, Role.PreCandidate));
        }

        IReadOnlyList<LabEvent> events = history.Read(0, 1_000);

        Assert.Equal([1L, 2, 3, 4_903], events.Take(4).Select(happened => happened.Number));
        Assert.Equal(("PartitionSet", "Crashed"), (events[0].Name, events[1].Name));
        Assert.True(LabEvents.IsElection(events[2]));
        Assert.Equal((LabEventKind.Lost, "the history has discarded 4900 events"), (events[3].Kind, events[3].Details));
        Assert.Equal(104, events.Count);
    }

    [Fact]
    public void A_node_that_fails_again_and_again_does_not_push_out_what_else_matters()
    {
        EventHistory history = new("g", 10 * EventHistory.MaxAlike);
        history.Add(LabEvents.Network(TimeSpan.Zero, "PartitionSet", "n3 is cut off"));
        for (int i = 0; i < 20 * EventHistory.MaxAlike; i++)
        {
            history.Add(LabEvents.Process(TimeSpan.Zero, NodeId.Of(2), "Failed"));
        }

        IReadOnlyList<LabEvent> events = history.Read(0, int.MaxValue);

        Assert.Equal("PartitionSet", events[0].Name);
        Assert.Equal(1 + (11 * EventHistory.MaxAlike), events.Count(happened => happened.Kind != LabEventKind.Lost));
    }

    [Fact]
    public void A_reader_that_takes_few_events_at_a_time_gets_the_same_ones()
    {
        EventHistory history = new("g", 10);
        for (int i = 0; i < 60; i++)
        {
            history.Add(i % 7 == 0 ? LabEvents.Network(TimeSpan.Zero, "Healed", "") : Event(i));
        }

        List<LabEvent> read = [];
        while (history.Read(read.LastOrDefault()?.Number ?? 0, 2) is { Count: > 0 } some)
        {
            read.AddRange(some);
        }

        Assert.Equal(history.Read(0, int.MaxValue), read);
    }

    [Fact]
    public void Details_have_an_end()
    {
        EventHistory history = new("g", 10);
        history.Add(LabEvents.Network(TimeSpan.Zero, "PartitionSet", new string('x', 1_000_000)));
        Assert.Equal(EventHistory.MaxDetails + 3, history.Read(0, 1)[0].Details.Length);
    }

    private static LabEvent Trace(TraceKind kind, Role role) =>
        LabEvents.Of(new TraceEvent(kind, TimeSpan.Zero, NodeId.Of(3), 1, role, NodeId.None, 0, ""));

    private static LabEvent Event(int number) =>
        new(0, TimeSpan.FromSeconds(number), "g", LabEventKind.Node, $"{number}", NodeId.Of(1), 1, "");
}
