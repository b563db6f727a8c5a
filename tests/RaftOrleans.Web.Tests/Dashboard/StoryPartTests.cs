using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>The story shows an election as one line, so that its cause stays in sight.</summary>
public sealed class StoryPartTests
{
    private readonly List<LabEvent> _story = [];

    [Fact]
    public void An_election_is_one_line_with_its_result_after_the_crash_that_caused_it()
    {
        _story.Add(LabEvents.Process(TimeSpan.FromSeconds(1), NodeId.Of(1), "Crashed"));
        Add(TraceKind.ElectionStarted, "n2 wants an election");
        Add(TraceKind.VoteReceived, "n2 has the vote of n3");
        Add(TraceKind.RoleChanged, "n2 is the leader in term 2: 2 of 3 voted for it", Role.Leader);
        Add(TraceKind.LeaderChanged, "n3 follows n2 in term 2");
        IReadOnlyList<StoryPart> parts = StoryPart.Of(_story);
        Assert.Equal(["n1 crashed", "n2 is the leader in term 2: 2 of 3 voted for it"], parts.Select(static part => part.Headline.Details));
        Assert.Equal((false, true, 4), (parts[0].IsElection, parts[1].IsElection, parts[1].Steps.Count));
        Assert.True(parts[1].IsOver);
    }

    [Fact]
    public void An_election_without_a_leader_yet_goes_on_and_the_next_one_is_a_line_of_its_own()
    {
        Add(TraceKind.ElectionStarted, "n2 wants an election");
        Add(TraceKind.RoleChanged, "n2 is the leader in term 2: 2 of 3 voted for it", Role.Leader);
        Add(TraceKind.ElectionStarted, "n2 wants an election again");
        Add(TraceKind.VoteRefused, "n3 does not vote for n2");
        IReadOnlyList<StoryPart> parts = StoryPart.Of(_story);
        Assert.Equal([true, false], parts.Select(static part => part.IsOver));
        Assert.Equal("n2 wants an election again", parts[1].Headline.Details);
    }

    [Fact]
    public void Refused_entries_split_no_election_but_have_their_own_line_before_and_after_it()
    {
        Add(TraceKind.AppendRefused, "n2 refuses entries at 1");
        Add(TraceKind.ElectionStarted, "n2 wants an election");
        Add(TraceKind.AppendRefused, "n2 refuses entries at 2");
        Add(TraceKind.RoleChanged, "n2 is the leader in term 2: 2 of 3 voted for it", Role.Leader);
        Add(TraceKind.AppendRefused, "n3 refuses entries at 3");

        Assert.Equal([_story[0], _story[3], _story[4]], StoryPart.Of(_story).Select(static part => part.Headline));
    }

    [Fact]
    public void Both_winners_of_overlapping_elections_have_a_line()
    {
        Add(TraceKind.ElectionStarted, "n3 starts an election");
        Add(TraceKind.ElectionStarted, "n2 starts an election");
        Add(TraceKind.RoleChanged, "n2 is the leader in term 2: 2 of 3 voted for it", Role.Leader);
        Add(TraceKind.RoleChanged, "n3 is the leader in term 1: 2 of 3 voted for it", Role.Leader);

        Assert.Equal([_story[2], _story[3]], StoryPart.Of(_story).Select(static part => part.Headline));
    }

    private void Add(TraceKind kind, string details, Role role = Role.Follower)
    {
        TraceEvent step = new(kind, TimeSpan.FromSeconds(_story.Count), NodeId.Of(2), 2, role, NodeId.None, 0, "");
        _story.Add(LabEvents.Of(step) with { Number = _story.Count, Group = "default", Details = details });
    }
}
