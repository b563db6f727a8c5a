using RaftOrleans.Lab.Tests.Scenarios;

namespace RaftOrleans.Lab.Tests;

/// <summary>A scenario on a host that loses one of its silos.</summary>
[Tier(Tier.Gate)]
public sealed class LostSiloTests
{
    [Theory]
    [InlineData(true, LiveScenario.MaxRuns)]
    [InlineData(false, 1)]
    public async Task The_run_has_no_verdict_and_starts_again_only_if_its_group_can_be_deleted(bool canDelete, int runs)
    {
        Scenario scenario = ScenarioFile.Parse(
            "{ name: lost, title: t, lesson: l, steps: [{ expect: { process: { of: n1, is: crashed } }, within: 1ms }], expect: [{ safety: holds }] }", "lost.yaml");
        await using LosingLab lab = new(SimulatedLab.Start()) { DeletionFailure = canDelete ? null : new LabException(LabFailure.Unavailable, "a silo is not there") };

        ScenarioResult result = await new LiveScenario(lab, scenario with { Worlds = ["orleans", "tampered"] }, new ScenarioRunOptions()).RunAsync(default);

        Assert.Equal(("a silo was lost before step 1 failed", null, runs), (result.Undecided, result.StallMs, lab.Runs));
    }

    private sealed class LosingLab(ILab inner) : TamperedLab(inner), IRealTimeLab
    {
        public int Runs { get; private set; }

        public IGroupHold HoldOf(string group) => throw new NotSupportedException();

        public ExactLab Exactly(string group, long seed) => throw new NotSupportedException();

        public Task<IRunWatch> WatchRunAsync(string group, bool traces, CancellationToken cancellation)
        {
            Runs++;
            return Task.FromResult<IRunWatch>(new LosingWatch());
        }
    }

    private sealed class LosingWatch : IRunWatch
    {
        public string? Dashboard => null;

        public Task<IReadOnlyList<RunObservation>> ReadAsync() =>
            Task.FromResult<IReadOnlyList<RunObservation>>([new RunObservation([], [new Interruption(-TimeSpan.FromDays(1), TimeSpan.FromDays(2), IsLoss: true)])]);

        public Task HoldClocksAsync(bool areHeld) => Task.CompletedTask;

        public Task KeepGroupAsync() => Task.CompletedTask;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
