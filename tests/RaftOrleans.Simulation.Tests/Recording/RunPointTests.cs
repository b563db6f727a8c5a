using RaftOrleans.Consensus;
using RaftOrleans.Simulation;

namespace RaftOrleans.Lab.Tests;

/// <summary>Points of a run that have the same virtual time.</summary>
public sealed class RunPointTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Commands_of_one_time_are_visited_one_by_one_forwards_and_backwards()
    {
        await using SimulatedLab lab = SimulatedLab.Start(new SimulatedLabOptions { Seed = 42 });
        await lab.CreateGroupAsync(new GroupSpecification { Name = "default", Nodes = 3 });
        await lab.Clock.PauseAsync();
        await lab.Stepping.SeekAsync(Moment);
        List<RunPoint> points = [await PointAsync(lab)];
        foreach (int node in new[] { 1, 2, 3 })
        {
            await lab.Group("default").CrashAsync(NodeId.Of(node));
            points.Add(await PointAsync(lab));
        }

        await lab.Stepping.SeekAsync(Moment * 2);
        RunRecording run = await lab.GetRecordingAsync();
        Assert.All(points, static point => Assert.Equal(Moment, point.Time));
        foreach (int crashed in new[] { 2, 0, 1, 2, 3, 1 })
        {
            await lab.VisitAsync(points[crashed]);
            Assert.Equal(crashed, (await lab.Group("default").GetStatusAsync()).Nodes.Count(static node => node.Health == NodeHealth.Crashed));
            Assert.Equal(points[crashed], await PointAsync(lab));
            Assert.Equal(run.ToJson(), (await lab.Stepping.GetKnownRunAsync()).ToJson());
        }
    }

    private static async Task<RunPoint> PointAsync(SimulatedLab lab)
    {
        RunRecording run = await lab.GetRecordingAsync();
        return new RunPoint(run.Events, run.Commands.Count, run.Time);
    }
}
