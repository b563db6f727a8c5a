using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Events;

public class ShortHistoryTests
{
    [Fact]
    public void A_history_that_has_overflowed_keeps_all_further_events_when_it_is_enlarged()
    {
        EventHistory history = new("g", capacity: 16);
        for (int number = 1; number <= 200; number++)
        {
            history.Enlarge(number > 75 ? 1_000 : 16);
            history.Add(LabEvents.Group(TimeSpan.Zero, "Counted", $"{number}"));
        }

        Assert.Equal(LabEventKind.Lost, history.Read(0, 1)[0].Kind);
        Assert.Equal(Enumerable.Range(60, 141).Select(static number => $"{number}"), history.Read(59, 500).Select(static kept => kept.Details));
    }
}
