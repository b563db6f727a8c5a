using System.Collections.Concurrent;
using RaftOrleans.Consensus;
using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Contract;

/// <content>What happens next, by hand.</content>
public abstract partial class FaultContract
{
    [Fact]
    public Task The_next_event_can_be_chosen_in_virtual_time_only() => WithGroupAsync(3, async group =>
    {
        IWorldStepping stepping = group.Lab.Stepping;
        string name = group.Group.Name;
        NodeStatus leader = await group.LeaderAsync();
        if (!group.Lab.Capabilities.VirtualTime)
        {
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.GetPendingAsync());
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.DeliverAsync(1));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.DropAsync(1));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.HoldAsync(1, TimeSpan.FromSeconds(1)));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.DuplicateAsync(1));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.FireAsync(name, leader.Id));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.StepMessageAsync());
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.StepNodeAsync(name, leader.Id));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.SeekAsync(TimeSpan.Zero));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.RewindAsync(TimeSpan.Zero));
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.GetRecordingAsync());
            await AssertFailsAsync(LabFailure.Unsupported, () => stepping.GetKnownRunAsync());
            return;
        }

        await stepping.StepMessageAsync();
        await stepping.FireAsync(name, leader.Id);
        PendingStep[] pending = [.. (await stepping.GetPendingAsync()).Where(step => step.Group == name)];
        Assert.Equal(3, pending.Count(step => step.Kind == "timer"));
        Assert.Equal(pending.OrderBy(step => step.At).Select(step => step.Id), pending.Select(step => step.Id));
        PendingStep[] heartbeats = [.. pending.Where(step => step.Kind == "message" && step.From == leader.Id)];
        Assert.True(heartbeats.Length >= 2, $"a leader whose timer has fired has sent {heartbeats.Length} messages");

        Assert.Equal(heartbeats[1], await stepping.DeliverAsync(heartbeats[1].Id));
        Assert.Equal(heartbeats[0], await stepping.DropAsync(heartbeats[0].Id));
        IReadOnlyList<PendingStep> after = await stepping.GetPendingAsync();
        Assert.DoesNotContain(after, step => step.Id == heartbeats[0].Id || step.Id == heartbeats[1].Id);
        Assert.Contains(after, step => step.Kind == "message" && step.From == heartbeats[1].Node && step.Node == leader.Id);

        PendingStep reply = after.First(step => step.Kind == "message" && step.Node == leader.Id);
        PendingStep held = await stepping.HoldAsync(reply.Id, TimeSpan.FromSeconds(3));
        Assert.Equal(held, Assert.Single(await stepping.GetPendingAsync(), step => step.What == reply.What));
        Assert.Equal(reply.At + TimeSpan.FromSeconds(3), held.At);
        PendingStep copy = await stepping.DuplicateAsync(held.Id);
        Assert.Equal([held, held with { Id = copy.Id }], (await stepping.GetPendingAsync()).Where(step => step.What == reply.What));
        await stepping.DropAsync(copy.Id);

        await AssertFailsAsync(LabFailure.Invalid, () => stepping.HoldAsync(held.Id, TimeSpan.Zero));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.HoldAsync(reply.Id, TimeSpan.FromSeconds(1)));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.DuplicateAsync(reply.Id));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.DropAsync(heartbeats[0].Id));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.DeliverAsync(long.MaxValue));
        long timer = after.First(step => step.Kind == "timer").Id;
        await AssertFailsAsync(LabFailure.Conflict, () => stepping.DeliverAsync(timer));
        await AssertFailsAsync(LabFailure.Conflict, () => stepping.DropAsync(timer));
        await AssertFailsAsync(LabFailure.Conflict, () => stepping.DuplicateAsync(timer));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.FireAsync(name, NodeId.Of(9)));
        await AssertFailsAsync(LabFailure.NotFound, () => stepping.FireAsync("nobody", NodeId.Of(1)));
        await group.Group.CrashAsync(heartbeats[0].Node);
        await AssertFailsAsync(LabFailure.Conflict, () => stepping.FireAsync(name, heartbeats[0].Node));
        await stepping.StepNodeAsync(name, leader.Id);
        RunRecording recording = await stepping.GetRecordingAsync();
        Assert.Contains(recording.Commands, recorded => recorded.Command is WorldCommand.Drop);
        await LetTimeRunAsync(group.Lab);
    });

    [Fact]
    public Task A_follower_of_the_trace_gets_the_steps_of_a_running_group_until_it_leaves() => WithSteadyGroupAsync(3, async group =>
    {
        ConcurrentQueue<TraceStep> steps = new();
        NodeStatus leader = await group.LeaderAsync();
        ITracingLab lab = Assert.IsType<ITracingLab>(group.Lab, exactMatch: false);
        if (!World.AreStepsTold)
        {
            LabException refusal = await Assert.ThrowsAsync<LabException>(() => lab.FollowAsync(group.Group.Name, steps.Enqueue));
            Assert.Equal(LabFailure.Unsupported, refusal.Reason);
            return;
        }

        IDisposable following = await lab.FollowAsync(group.Group.Name, steps.Enqueue);
        await group.SetAsync("x", 1);
        Assert.True(await group.Lab.WaitUntilAsync(() => Task.FromResult(AreThere()), GroupUnderTest.Patience), "no entries were seen to arrive and be committed");
        following.Dispose();

        // What was on its way to him may still come; what happens from now on does not.
        await group.SetAsync("x", 2);
        int told = steps.Count;
        await group.SetAsync("x", 3);
        Assert.Equal(told, steps.Count);

        // Of nodes in other processes nothing is told, so there it is enough that something is.
        bool AreThere() => World.AreAllStepsTold
            ? steps.Any(step => step.Event == TraceEvents.Commit && step.Node != leader.Id)
                && steps.Any(step => step is { Event: TraceEvents.Recv, Message: { Type: "AE", Count: > 0 } }
                    && steps.Any(sent => sent.Event == TraceEvents.Send && sent.Message == step.Message))
            : !steps.IsEmpty;
    });

    /// <summary>Steps have stopped time, unless a script drives it; other tests may share the lab.</summary>
    private static async Task LetTimeRunAsync(ILab lab)
    {
        try
        {
            await lab.Clock.ResumeAsync();
        }
        catch (LabException failure) when (failure.Reason == LabFailure.Unsupported)
        {
        }
    }
}
