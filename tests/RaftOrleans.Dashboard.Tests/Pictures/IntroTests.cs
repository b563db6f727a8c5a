using System.Runtime.CompilerServices;
using RaftOrleans.Consensus;
using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The static site plays a run as a picture until its program is loaded.</summary>
[Tier(Tier.Gate)]
public sealed class IntroTests
{
    [Fact]
    public void The_picture_shows_a_run_of_this_program()
    {
        string drawn = Draw();
        if (Environment.GetEnvironmentVariable("RAFT_PICTURES") is not null)
        {
            File.WriteAllText(PathOfPicture(), drawn);
        }

        Assert.Equal(drawn, File.ReadAllText(PathOfPicture()).ReplaceLineEndings("\n"));
    }

    /// <summary>The first election of the first screen's world, and some heartbeats.</summary>
    private static string Draw()
    {
        RunRecording run = SavedRun();
        StepHistory history = new();
        run.Trace(GroupSpecification.DefaultName, history.Take);
        NodeId[] nodes = [.. Enumerable.Range(1, StartWorld.Group.Nodes).Select(NodeId.Of)];
        return RunAnimation.Draw(history.Show(TimeSpan.Zero, run.Time), nodes, names: default);
    }

    private static RunRecording SavedRun()
    {
        RunRecording? run = null;
        SimulatedLab.Run(StartWorld.Options, async lab =>
        {
            await lab.CreateGroupAsync(StartWorld.Group);
            await lab.WaitUntilAsync(async () => !(await lab.Group(StartWorld.Group.Name).GetStatusAsync()).Leader.IsNone, TimeSpan.FromMinutes(1));
            await lab.DelayAsync(TimeSpan.FromMilliseconds(120));
            run = await lab.GetRecordingAsync();
        });
        return run!;
    }

    private static string PathOfPicture([CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "../../../src/RaftOrleans.Browser/wwwroot/intro.svg");
}
