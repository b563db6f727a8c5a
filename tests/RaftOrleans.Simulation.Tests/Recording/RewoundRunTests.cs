using RaftOrleans.Consensus;
using RaftOrleans.Lab.Contract;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

/// <summary>A run that is looked at again, and left for another one.</summary>
[Tier(Tier.Gate)]
public sealed class RewoundRunTests
{
    private static readonly TimeSpan Early = TimeSpan.FromSeconds(1.5);

    [Fact]
    public async Task Commands_after_a_moment_are_repeated_until_a_user_gives_another_one()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        (RunRecording run, NodeId crashed) = await MakeRunAsync(lab);

        await lab.Stepping.RewindAsync(Early);
        ClockStatus clock = await lab.Clock.GetStatusAsync();
        Assert.Equal((Early, run.Time, true), (clock.Now, clock.End, clock.IsPaused));
        Assert.Equal(NodeHealth.Running, (await lab.Group("default").GetStatusAsync()).Node(crashed).Health);
        Assert.Equal(run.ToJson(), (await lab.Stepping.GetKnownRunAsync()).ToJson());

        // Back and forth, and on to the end: the same run, event for event.
        await lab.Stepping.RewindAsync(TimeSpan.FromSeconds(3));
        Assert.Equal(NodeHealth.Crashed, (await lab.Group("default").GetStatusAsync()).Node(crashed).Health);
        await lab.Stepping.RewindAsync(TimeSpan.Zero);
        await lab.Stepping.RewindAsync(run.Time);
        Assert.Equal(run.ToJson(), (await lab.GetRecordingAsync()).ToJson());

        // Another way: the node is not crashed any more.
        await lab.Stepping.RewindAsync(Early);
        await lab.Group("default").PauseAsync(crashed);
        Assert.Equal(Early, (await lab.Clock.GetStatusAsync()).End);
        await lab.Stepping.RewindAsync(run.Time);
        Assert.Equal(NodeHealth.Paused, (await lab.Group("default").GetStatusAsync()).Node(crashed).Health);
    }

    [Fact]
    public async Task Repeated_commands_are_reported_again_if_the_group_did_not_exist()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        await lab.Clock.PauseAsync();
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(1));
        (RunRecording run, NodeId crashed) = await MakeRunAsync(lab);
        await lab.Stepping.RewindAsync(TimeSpan.Zero);
        Assert.Empty(await lab.GetGroupsAsync());

        await lab.Stepping.RewindAsync(run.Time);
        Assert.Equal(crashed, Assert.Single(await CrashesAsync(lab)).Node);
    }

    [Fact]
    public async Task A_run_that_is_opened_tells_what_was_done_before_the_moment_and_going_back_does_not_tell_it_twice()
    {
        (RunRecording run, NodeId crashed) = await MakeSavedRunAsync();

        await using SimulatedLab opened = await SimulatedLab.OpenAsync(run, TimeSpan.FromSeconds(3));
        LabEvent crash = Assert.Single(await CrashesAsync(opened));
        Assert.Equal((crashed, TimeSpan.FromSeconds(2)), (crash.Node, crash.Time));
        await opened.Stepping.RewindAsync(TimeSpan.FromSeconds(2.5));
        Assert.Single(await CrashesAsync(opened));
    }

    [Fact]
    public async Task A_permanent_rewind_forgets_later_commands()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        (RunRecording run, NodeId crashed) = await MakeRunAsync(lab);
        await lab.Stepping.RewindAsync(Early);
        Assert.Equal(run.Time, (await lab.Clock.GetStatusAsync()).End);
        await lab.Stepping.SeekAsync(Early);
        Assert.Equal(Early, (await lab.Clock.GetStatusAsync()).End);
        await lab.Stepping.SeekAsync(run.Time);
        Assert.Equal(NodeHealth.Running, (await lab.Group("default").GetStatusAsync()).Node(crashed).Health);
    }

    [Fact]
    public async Task Time_that_goes_on_comes_to_what_was_done_later()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        (_, NodeId crashed) = await MakeRunAsync(lab);
        await lab.Stepping.RewindAsync(Early);
        await lab.Clock.SetSpeedAsync(100);
        await lab.Clock.ResumeAsync();
        Assert.True(
            await lab.WaitUntilAsync(
                async () => (await lab.Group("default").GetStatusAsync()).Node(crashed).Health == NodeHealth.Crashed, TimeSpan.FromSeconds(60)),
            $"{crashed} was not crashed again");
    }

    [Fact]
    public async Task A_saved_run_can_be_opened_as_a_world_at_any_moment()
    {
        (RunRecording run, NodeId crashed) = await MakeSavedRunAsync();

        await using SimulatedLab opened = await SimulatedLab.OpenAsync(RunRecording.Parse(run.ToJson()), Early);
        Assert.Equal(Early, opened.Now);
        Assert.Equal(NodeHealth.Running, (await opened.Group("default").GetStatusAsync()).Node(crashed).Health);
        await opened.Stepping.RewindAsync(run.Time);
        Assert.Equal(run.ToJson(), (await opened.GetRecordingAsync()).ToJson());

        LabException failure = await Assert.ThrowsAsync<LabException>(() => SimulatedLab.OpenAsync(run with { Seed = 43 }));
        Assert.Equal(LabFailure.Invalid, failure.Reason);
    }

    [Fact]
    public async Task A_group_that_was_deleted_and_made_again_does_not_keep_the_world_from_going_back()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        await lab.Clock.PauseAsync();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(1));
        await lab.DeleteGroupAsync("default");
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 5 });
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(2));
        await lab.Stepping.RewindAsync(TimeSpan.FromSeconds(1.5));
        Assert.Equal(5, (await lab.Group("default").GetStatusAsync()).Nodes.Count);
    }

    private static async Task<List<LabEvent>> CrashesAsync(SimulatedLab lab)
    {
        List<LabEvent> crashes = [];
        await foreach (LabEvent happened in lab.Group("default").EventsAsync(follow: false))
        {
            if (happened is { Kind: LabEventKind.Process, Name: "Crashed" })
            {
                crashes.Add(happened);
            }
        }

        return crashes;
    }

    /// <summary>The run alone: its world has ended.</summary>
    private static async Task<(RunRecording Run, NodeId Crashed)> MakeSavedRunAsync()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        return await MakeRunAsync(lab);
    }

    /// <summary>A leader is crashed after 2 s of virtual time, and 4 s are over.</summary>
    private static async Task<(RunRecording Run, NodeId Crashed)> MakeRunAsync(SimulatedLab lab)
    {
        await lab.Clock.PauseAsync();
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(2));
        GroupUnderTest group = new(lab, lab.Group("default"));
        NodeStatus leader = await group.LeaderAsync();
        await lab.Group("default").CrashAsync(leader.Id);
        await lab.Stepping.SeekAsync(TimeSpan.FromSeconds(4));
        return (await lab.GetRecordingAsync(), leader.Id);
    }
}
