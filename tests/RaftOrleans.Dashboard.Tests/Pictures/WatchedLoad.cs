using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>
/// Clients of a group whose leader crashes, in virtual time and as fast as it goes. Live clients would be answered at other moments each time;
/// these are not.
/// </summary>
internal static class WatchedLoad
{
    private static readonly TimeSpan Shown = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan BeforeCrash = TimeSpan.FromMilliseconds(130);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(2);

    /// <summary>Draws what they saw, as the dashboard does.</summary>
    public static TimelinePicture Draw()
    {
        TimelinePicture? picture = null;
        SimulatedLab.Run(new SimulatedLabOptions(), async lab => picture = await DrawAsync(lab));
        return picture!;
    }

    private static async Task<TimelinePicture> DrawAsync(SimulatedLab lab)
    {
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 5 });
        ILabGroup group = lab.Group("default");
        LiveClients clients = new(lab, group);
        List<GroupSample> samples = [];
        Assert.True(await lab.WaitUntilAsync(async () => !(await group.GetStatusAsync()).Leader.IsNone, TimeSpan.FromSeconds(5)));
        await clients.StartLoadAsync(new LoadOptions { Clients = 6, Think = TimeSpan.FromMilliseconds(8) });

        // The beginning is not shown: all clients begin at once.
        await WatchAsync(Shown);
        TimeSpan begun = lab.Now;
        await WatchAsync(BeforeCrash);
        await group.CrashAsync((await group.GetStatusAsync()).Leader);
        await WatchAsync(begun + Shown - lab.Now);
        ActivityReport report = new() { Number = 1, Time = lab.Now, Clients = await clients.JudgeAsync() };
        return TimelinePicture.Draw(report, GroupPast.Of(samples), Shown, moment: null, isVirtual: true);

        async Task WatchAsync(TimeSpan time)
        {
            for (TimeSpan end = lab.Now + time; lab.Now < end; await lab.DelayAsync(Period))
            {
                samples.Add(new GroupSample(samples.Count + 1, await group.GetStatusAsync(), await group.GetNetworkAsync(), null, [], []));
            }
        }
    }
}
