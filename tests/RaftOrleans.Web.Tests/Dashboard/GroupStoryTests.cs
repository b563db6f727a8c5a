using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>What happened is told in the order in which it happened, and only what has happened.</summary>
public sealed class GroupStoryTests
{
    private readonly GroupStory _story = new();
    private long _last;

    private IEnumerable<string> Told => _story.Past.Select(static line => line.Details);

    [Fact]
    public void Events_that_come_node_by_node_are_told_in_order_of_time()
    {
        Add(1, "n1 wants an election");
        Add(3, "n1 is the leader in term 1");
        Add(2, "n2 votes for n1");
        Add(3, "n2 follows n1");
        Assert.Equal(["n1 wants an election", "n2 votes for n1", "n1 is the leader in term 1", "n2 follows n1"], Told);
    }

    [Fact]
    public void The_latest_are_kept_whoever_they_are_of()
    {
        Add(2 * GroupStory.Limit, "the latest");
        for (int i = 0; i < GroupStory.Limit; i++)
        {
            Add(i, $"n2, {i}");
        }

        Assert.Equal("the latest", Told.Last());
        Assert.Equal(GroupStory.Limit, Told.Count());
    }

    [Fact]
    public void What_is_said_again_is_told_again_only_when_something_else_has_happened()
    {
        Add(1, "n1 wants an election");
        Add(2, "n1 wants an election");
        _story.Add(LabEvents.Process(TimeSpan.FromSeconds(3), NodeId.Of(2), "Crashed"));
        Add(4, "n1 wants an election");
        Assert.Equal(["n1 wants an election", "n2 crashed", "n1 wants an election"], Told);
    }

    [Fact]
    public void What_was_told_of_later_moments_has_not_happened_when_the_world_is_taken_back()
    {
        Add(1, "a");
        Add(5, "b");
        Add(7, "c");
        _story.Add(LabEvents.Group(TimeSpan.FromSeconds(4), LabEvents.TakenBack, "back"));
        Assert.Equal(["a"], Told);
        Assert.Equal(["b", "c"], Later(4, 8));
        Assert.Empty(Later(4, 4));

        // It goes on, b happens again, and it is taken back once more.
        Add(5, "b");
        Assert.Equal(["a", "b"], Told);
        Assert.Equal(["c"], Later(6, 8));
        _story.Add(LabEvents.Group(TimeSpan.FromSeconds(2), LabEvents.TakenBack, "back"));
        Assert.Equal(["a"], Told);
        Assert.Equal(["b", "c"], Later(2, 8));

        IEnumerable<string> Later(int now, int end) =>
            _story.Later(TimeSpan.FromSeconds(now), TimeSpan.FromSeconds(end)).Select(static line => line.Details);
    }

    private void Add(int seconds, string words) => _story.Add(new LabEvent(
        ++_last, TimeSpan.FromSeconds(seconds), "default", LabEventKind.Node, nameof(TraceKind.RoleChanged), NodeId.Of(1), 1, words));
}
