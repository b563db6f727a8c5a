using System.Collections.Concurrent;
using RaftOrleans.Consensus;

namespace RaftOrleans.Lab.Tests;

/// <summary>A live world where the program has one thread, as in a browser.</summary>
[Tier(Tier.Gate)]
public sealed class TimedWorldTests
{
    [Fact]
    public void A_group_elects_leaders_and_serves_clients_while_a_page_works() => OnlyThread.Run(async () =>
    {
        await using SimulatedLab lab = StartLab();
        ILabGroup group = await StartGroupAsync(lab);
        NodeId first = (await group.GetStatusAsync()).Leader;
        Assert.Equal(ProposalOutcome.Applied, (await group.ProposeAsync(KeyValueCommand.Set("x", "1"), first)).Outcome);

        await group.CrashAsync(first);

        Assert.True(await lab.WaitUntilAsync(async () => (await group.GetStatusAsync()).Leader is { IsNone: false } next && next != first, Patience));
    });

    [Fact]
    public void A_world_that_runs_again_for_long_leaves_the_thread_to_the_page() => OnlyThread.Run(async () =>
    {
        await using SimulatedLab lab = StartLab();
        ILabGroup group = await StartGroupAsync(lab);
        await lab.Stepping.SeekAsync(TimeSpan.FromMinutes(20));
        int turns = 0;

        Task rewound = lab.Stepping.RewindAsync(TimeSpan.FromMinutes(19));
        Task<GroupStatus> asked = group.GetStatusAsync();
        while (!rewound.IsCompleted)
        {
            turns++;
            Assert.False(asked.IsCompleted, "a half-made world has answered");
            await Task.Yield();
        }

        Assert.True(turns > 3, $"the page had {turns} turns");
        Assert.Equal(TimeSpan.FromMinutes(19), (await asked).Time);
    });

    [Fact]
    public void A_world_that_has_ended_says_so() => OnlyThread.Run(async () =>
    {
        SimulatedLab lab = StartLab();
        await lab.DisposeAsync();
        Assert.Equal(LabFailure.Unavailable, (await Assert.ThrowsAsync<LabException>(() => lab.GetGroupsAsync())).Reason);
    });

    /// <summary>A page that leaves ends its world. Nothing may go on for it, and no caller may wait for ever.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_world_that_ends_while_it_runs_again_stops_and_tells_all_callers(bool hasOneThread) => OnlyThread.Run(async () =>
    {
        SimulatedLab lab = StartLab(hasOneThread);
        ILabGroup group = await StartGroupAsync(lab);
        await lab.Stepping.SeekAsync(TimeSpan.FromMinutes(8));

        Task[] waiting = [lab.Stepping.RewindAsync(TimeSpan.FromMinutes(7)), group.GetStatusAsync(), lab.Clock.PauseAsync()];
        await lab.DisposeAsync();

        foreach (Task one in waiting)
        {
            Assert.Equal(LabFailure.Unavailable, (await Assert.ThrowsAsync<LabException>(() => one.WaitAsync(Patience))).Reason);
        }
    });

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static SimulatedLab StartLab(bool hasOneThread = true) => SimulatedLab.Start(new SimulatedLabOptions { HasOneThread = hasOneThread });

    private static async Task<ILabGroup> StartGroupAsync(SimulatedLab lab)
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default" });
        ILabGroup group = lab.Group("default");
        Assert.True(await lab.WaitUntilAsync(async () => !(await group.GetStatusAsync()).Leader.IsNone, Patience));
        return group;
    }

    /// <summary>Does everything on the thread of the test.</summary>
    private sealed class OnlyThread : SynchronizationContext
    {
        private readonly BlockingCollection<(SendOrPostCallback Callback, object? State)> _posted = [];

        public static void Run(Func<Task> test)
        {
            SynchronizationContext? outer = Current;
            OnlyThread thread = new();
            SetSynchronizationContext(thread);
            try
            {
                Task task = test();
                _ = task.ContinueWith(_ => thread._posted.CompleteAdding(), TaskScheduler.Default);
                foreach ((SendOrPostCallback callback, object? state) in thread._posted.GetConsumingEnumerable())
                {
                    callback(state);
                }

                task.GetAwaiter().GetResult();
            }
            finally
            {
                SetSynchronizationContext(outer);
            }
        }

        public override void Post(SendOrPostCallback d, object? state)
        {
            // A timer may elapse after the end of the test.
            try
            {
                _posted.Add((d, state));
            }
            catch (InvalidOperationException)
            {
            }
        }
    }
}
