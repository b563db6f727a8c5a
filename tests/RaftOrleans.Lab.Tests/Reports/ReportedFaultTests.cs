using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.Lab.Tests.Reports;

public sealed class ReportedFaultTests
{
    private static readonly Consensus.NodeId N1 = new(1), N2 = new(2), N3 = new(3);

    [Fact]
    public void Overlapping_faults_of_links_keep_their_own_times() => Assert.Equal(
        ["1-6 drop 0.05 on all links", "2-4 cut n1 -> n2", "3-5 clogged n1 -> n2", "5-6 cut n1 -> n3"],
        Faults(
            group => group.Links.ToList().ForEach(link => link.Faults = new LinkFaults(Drop: 0.05)),
            group => group.Link(N1, N2).Cut(),
            group => group.Link(N1, N2).Clog(),
            group => group.Link(N1, N2).Restore(),
            group =>
            {
                group.Link(N1, N2).Release();
                group.Link(N1, N3).Cut();
            },
            group => group.Heal()));

    [Fact]
    public void A_partition_ends_the_previous_one() => Assert.Equal(
        ["1-2 partition n1 | n2,n3", "2-3 partition n1,n3 | n2"],
        Faults(group => group.Partition([[N1]]), group => group.Partition([[N2]])));

    [Fact]
    public void A_crash_ends_a_pause_but_not_slowness() => Assert.Equal(
        ["1-5 n1 process takes 2ms per input", "2-3 n1 paused", "3-4 n1 down", "6-6 n2 down"],
        Faults(
            group => group.SetStepTime(N1, TimeSpan.FromMilliseconds(2)),
            group => group.Pause(N1),
            group => group.Crash(N1),
            group => group.Restart(N1),
            group => group.SetStepTime(N1, TimeSpan.Zero),
            group => group.Restart(N2)));

    [Fact]
    public void A_stall_ends_by_itself_and_a_wipe_ends_the_other_faults_of_a_disk() => Assert.Equal(
        ["1-2.5 n1 disk stalls", "2-3 n1 disk takes 4 times as long", "3-4 n1 down", "3-4 n1 disk wiped"],
        Faults(
            group => group.StallDisk(N1, TimeSpan.FromSeconds(1.5)),
            group => group.SlowDisk(N1, 4),
            group => group.Wipe(N1),
            group => group.Restart(N1)));

    [Fact]
    public void A_clock_stays_ahead_when_its_drift_ends() => Assert.Equal(
        [$"1-3 n1 clock {new ClockFaults(Drift: 0.1).Describe()}", "2-4 n1 clock 2s ahead"],
        Faults(
            group => group.SetClockDrift(N1, 100_000),
            group => group.SetClockForward(N1, TimeSpan.FromSeconds(2)),
            group => group.SetClockDrift(N1, 0)));

    [Fact]
    public void A_trace_of_an_earlier_release_still_has_its_faults() => Assert.Equal(
        ["1-2 isolate n1"],
        Lines(Story("""
            {"t":1,"n":"-","e":"Network","why":"isolate n1","faulty":true}
            {"t":2,"n":"-","e":"Network","why":"heal","faulty":false}
            """, 3).Faults));

    [Fact]
    public void Charts_join_the_links_that_a_host_changes_one_by_one()
    {
        TraceStory story = Story("""
            {"t":1,"n":"-","e":"Network","faults":"n1>n2: drop 0.1"}
            {"t":1.01,"n":"-","e":"Network","faults":"n2>n1: drop 0.1"}
            """, 3);

        Assert.Equal(["1-3 drop 0.1 on n1 -> n2", "1.01-3 drop 0.1 on n2 -> n1"], Lines(story.Faults));
        Assert.Equal(["1-3 drop 0.1 on all links"], Lines(story.ChartFaults));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void In_runs_of_the_search_a_network_fault_is_listed_exactly_while_the_network_has_one()
    {
        int compared = 0;
        foreach (SearchPlan plan in Enumerable.Range(1, 12).Select(seed => SearchPlan.Draw(seed)))
        {
            List<TraceStep> trace = [];
            SearchResult run = SearchRun.Execute(plan, null, new SearchObserver { Steps = trace.Add }, new KeyValueWorkload());
            TraceStory story = TraceStory.Of(trace, run.SimulatedTime + TimeSpan.FromSeconds(1));
            foreach (var at in trace.Where(step => step.Event == TraceEvents.Network).GroupBy(step => step.Time))
            {
                Assert.Equal(at.Last().IsFaulty, story.Faults.Any(fault => fault.Node.IsNone && fault.From <= at.Key && at.Key < fault.To));
                compared++;
            }

            Assert.Equal(SearchRun.Execute(plan, (BrokenRule?)null).EventHash, run.EventHash);
        }

        Assert.InRange(compared, 20, int.MaxValue);
    }

    /// <summary>Takes one action a second, from second 1 on, and reads the faults from the written trace.</summary>
    private static string[] Faults(params Action<SimulatedGroup>[] actions)
    {
        World world = new(seed: 1);
        List<TraceStep> trace = [];
        SimulatedGroup group = world.CreateGroup(new SimulatedGroupSettings { Nodes = 3 }, created => created.Steps = trace.Add);
        foreach (Action<SimulatedGroup> action in actions)
        {
            world.RunUntil(world.Now + TimeSpan.FromSeconds(1));
            action(group);
        }

        using StringWriter text = new();
        TraceWriter.Write(trace, text);
        return Lines(Story(text.ToString(), actions.Length + 1).Faults);
    }

    private static TraceStory Story(string trace, int seconds) =>
        TraceStory.Of(TraceReader.Read(new StringReader(trace)), TimeSpan.FromSeconds(seconds));

    private static string[] Lines(IEnumerable<FaultBand> faults) =>
        [.. faults.Select(fault => $"{fault.From.TotalSeconds}-{fault.To.TotalSeconds} {RunCharts.Words(fault)}")];
}
