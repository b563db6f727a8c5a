using RaftOrleans.Lab;
using RaftOrleans.Lab.Dashboard;

namespace RaftOrleans.Dashboard.Tests;

/// <summary>The story of the first screen up to the writes on both sides of a split network, as a run for an address.</summary>
internal static class SplitRun
{
    public static string Make()
    {
        RunRecording? run = null;
        SimulatedLab.Run(StartWorld.Options, async lab =>
        {
            await lab.CreateGroupAsync(StartWorld.Group);
            StoryReader reader = new(lab, lab.Group(StartWorld.Group.Name));
            foreach (StartStep step in (StartStep[])[StartStep.Crash, StartStep.Write, StartStep.Restart, StartStep.Cut, StartStep.WriteOnBothSides])
            {
                await reader.UntilAsync($"{step}", scene => scene.Steps is [var next, ..] && next == step);
                await reader.DoAsync(step);
            }

            await reader.UntilAsync("the end", static scene => scene.Steps is [StartStep.Heal]);
            run = await lab.GetRecordingAsync();
        });
        return RunText.Write(run!);
    }
}
