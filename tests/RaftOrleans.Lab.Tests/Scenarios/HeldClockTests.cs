namespace RaftOrleans.Lab.Tests.Scenarios;

/// <summary>When a run in real time holds the clocks of its nodes for a user who steps through it.</summary>
public sealed class HeldClockTests
{
    [Theory]
    [InlineData("{ crash: n1, stop: a }, { wait: 1ms, stop: b }", "hold with 0 down, stop, stop, release with 1 down")]
    [InlineData("{ crash: n1 }, { wait: 1ms, stop: b }", "hold with 0 down, stop, release with 1 down")]
    [InlineData("{ crash: n1 }, { crash: n2 }, { wait: 1ms, stop: b }", "hold with 0 down, stop, release with 2 down")]
    [InlineData("{ crash: n1 }, { wait: 1ms }, { wait: 1ms, stop: b }", "hold with 1 down, stop, release with 1 down")]
    public async Task The_clocks_are_held_from_before_a_crash_that_a_stop_follows(string steps, string expected)
    {
        string text = $"steps: [{steps.Replace("stop:", "say: Look., stop:", StringComparison.Ordinal)}]";
        Scenario scenario = ScenarioFile.Parse(text, "held.yaml") with { Worlds = ["orleans", "tampered"] };
        await using WatchedLab lab = new(SimulatedLab.Start());
        ScenarioRunOptions options = new() { AtStop = (_, _) => lab.NoteAsync() };

        await new LiveScenario(lab, scenario, options).RunAsync(default);

        Assert.Equal(expected, string.Join(", ", lab.Calls));
        Assert.True(lab.IsOfScenario);
    }

    [Fact]
    public async Task A_kept_group_of_the_simulator_belongs_to_its_scenario_only_during_the_run()
    {
        await using SimulatedLab lab = SimulatedLab.Start();
        Scenario scenario = ScenarioFile.Parse("steps: [{ wait: 1ms, say: Look., stop: a }]", "kept.yaml");
        List<bool> seen = [];
        ScenarioRunOptions options = new() { KeepGroup = true, AtStop = (_, _) => LookAsync() };

        await new LiveScenario(lab, scenario, options).RunAsync(default);
        await LookAsync();

        Assert.Equal([true, false], seen);

        async Task LookAsync() => seen.Add((await lab.Group((await lab.GetGroupsAsync()).Single()).GetStatusAsync()).IsOfScenario);
    }

    private sealed class WatchedLab(ILab inner) : TamperedLab(inner), IRealTimeLab, IRunWatch
    {
        private string _group = "";

        public List<string> Calls { get; } = [];

        public bool IsOfScenario { get; private set; }

        public string? Dashboard => null;

        public async Task NoteAsync()
        {
            Calls.Add("stop");
            IsOfScenario = (await Group(_group).GetStatusAsync()).IsOfScenario;
        }

        public IGroupHold HoldOf(string group) => throw new NotSupportedException();

        public ExactLab Exactly(string group, long seed) => throw new NotSupportedException();

        public Task<IRunWatch> WatchRunAsync(string group, bool traces, CancellationToken cancellation)
        {
            _group = group;
            return Task.FromResult<IRunWatch>(this);
        }

        public Task<IReadOnlyList<RunObservation>> ReadAsync() => Task.FromResult<IReadOnlyList<RunObservation>>([]);

        public async Task HoldClocksAsync(bool areHeld)
        {
            int down = (await Group(_group).GetStatusAsync()).Nodes.Count(static node => node.Health == NodeHealth.Crashed);
            Calls.Add($"{(areHeld ? "hold" : "release")} with {down} down");
        }

        public Task KeepGroupAsync() => Task.CompletedTask;

        /// <summary>The run disposes its watch, which must not end the world.</summary>
        ValueTask IAsyncDisposable.DisposeAsync() => ValueTask.CompletedTask;
    }
}
