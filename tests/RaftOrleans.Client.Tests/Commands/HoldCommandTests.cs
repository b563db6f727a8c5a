using RaftOrleans.Consensus;
using RaftOrleans.Lab;

namespace RaftOrleans.Client.Tests;

[CollectionDefinition(nameof(HoldCommandTests), DisableParallelization = true)]
public sealed class HoldCommandDefinition;

/// <summary>The console holds, steps and aims at a group of grains.</summary>
/// <remarks>They run alone, because an error gives its look at the group only a moment.</remarks>
[Collection(nameof(HoldCommandTests))]
[Tier(Tier.Gate)]
public sealed class HoldCommandTests(GrainHost host) : IClassFixture<GrainHost>
{
    [Fact]
    public async Task An_election_is_stepped_by_hand()
    {
        ILabGroup group = await host.NewGroupAsync();
        Assert.Contains("is held at 0.000000 s", await host.DoAsync(group, "pause-world"));
        Assert.Contains("sends PreVote", await host.DoAsync(group, "crash n1; cut n1 all --one-way; restart n3; fire n2"));

        await host.DoAsync(group, $"drop {await NumberAsync(group, "PreVote n2->n1")}");
        Assert.DoesNotContain("PreVote n2->n1", await host.DoAsync(group, "pending"));
        string request = await NumberAsync(group, "PreVote n2->n3");
        Assert.Contains("n3 receives", await host.DoAsync(group, $"duplicate {request}; deliver {request}"));
        Assert.NotEqual(request, await NumberAsync(group, "PreVote n2->n3"));
        Assert.Equal(NodeId.None, (await group.GetStatusAsync()).Leader);

        Assert.Contains("leader n2 in term 2", await host.DoAsync(group, "step 30; status"));
        Assert.Contains("committed", await host.DoAsync(group, "resume-world; set x 1"));
        SavedScenario saved = await ScenarioSaver.SaveAsync(host.Lab, group.Name);
        ScenarioResult replay = ScenarioRunner.RunSimulated(ScenarioFile.Parse(saved.Text, "saved.yaml"));
        Assert.Empty(saved.NotSaved);
        Assert.Matches("(?s)- fire: .*- drop: [^\n]*PreVote.*- duplicate: .*- deliver: .*- sync: ", saved.Text);
        Assert.True(replay.Held, saved.Text);
        Assert.Contains(replay.Timeline, static step => step.Report?.Effect?.Contains("becomes leader") == true);
    }

    [Theory]
    [InlineData("set x 1")]
    [InlineData("get x")]
    [InlineData("force n2 leader")]
    [InlineData("replace n2")]
    public async Task A_call_that_waits_names_the_hold_and_other_groups_serve(string command)
    {
        (ILabGroup held, ILabGroup other) = (await host.NewGroupAsync(), await host.NewGroupAsync());

        Assert.Contains("fault: the group is held", await host.DoAsync(held, "pause-world; status"));

        (await host.RunAsync($"{command} --group {held.Name} --timeout 2")).Says("group is held");
        Assert.All((await held.GetStatusAsync()).Nodes, static node => Assert.Equal(1, node.Term));
        Assert.DoesNotContain("held", await host.DoAsync(other, $"set x 0; {command}; status"));
        (await host.RunAsync($"rewind 0s --group {held.Name}")).EndsWith(1).Says("--world simulated");
    }

    [Theory]
    [InlineData("crash leader")]
    [InlineData("fire leader")]
    public async Task A_command_that_names_a_missing_leader_is_told_of_the_hold_without_a_wait(string command)
    {
        ILabGroup group = await host.NewGroupAsync();
        await host.DoAsync(group, "pause-world; crash leader");

        (await host.RunAsync($"{command} --group {group.Name} --timeout 1h")).EndsWith(3).Says("group is held");
    }

    [Fact]
    public async Task The_status_shows_a_filter_and_a_wrong_name_is_refused()
    {
        ILabGroup group = await host.NewGroupAsync();

        Assert.Contains("for AppendEntries", await host.DoAsync(group, "cut leader n2 --one-way --messages AppendEntries; status"));
        Assert.Contains("for Entries", await host.DoAsync(group, "mend n1 n2 --messages heartbeat; status"));
        (await host.RunAsync($"cut leader n1 --group {group.Name}")).EndsWith(1).Says("n1 is named twice");
        (await host.RunAsync($"cut n1 n2 --messages Append --group {group.Name}")).EndsWith(2).Says("AppendEntriesReply");
    }

    [Theory]
    [InlineData("--off")]
    [InlineData("--break commit-earlier-term")]
    public async Task A_planted_bug_is_named_and_its_group_cannot_be_kept(string option)
    {
        Raft run = (await host.RunAsync($"scenario run figure-8 --on host {option}")).EndsWith(1);
        Assert.Matches("(?s)LeaderCompleteness is violated.*of virtual time", run.Out);
        (await host.RunAsync($"scenario run figure-8 --on host {option} --keep")).Says("bug");

        Assert.DoesNotContain(await host.Lab.GetGroupsAsync(), static name => name.Contains("figure-8", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_hold_of_a_kept_group_ends_with_its_scenario()
    {
        Raft run = (await host.RunAsync("scenario run figure-7 --on host --keep --json")).EndsWith(0);

        Assert.Contains("committed", await host.DoAsync(host.Lab.Group(run.Json.GetProperty("kept_group").GetString()!), "set x 1"));
    }

    private async Task<string> NumberAsync(ILabGroup group, string message) => (await host.DoAsync(group, "pending"))
        .Split('\n', StringSplitOptions.TrimEntries).Single(line => line.Contains(message, StringComparison.Ordinal)).Split(' ')[0];
}
