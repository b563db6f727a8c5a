using System.Xml.Linq;
using static RaftOrleans.Lab.Tests.Studies.Measured;

namespace RaftOrleans.Lab.Tests.Studies;

/// <summary>What a study prints and draws beside its numbers, and what it refuses.</summary>
public sealed class StudyTextTests
{
    [Theory]
    [InlineData(0.99973, "0.99973")]
    [InlineData(0.999999, "0.999999")]
    [InlineData(0.26412, "0.264")]
    [InlineData(0.0000012, "0.0000012")]
    [InlineData(1, "1")]
    public void A_share_keeps_its_nines(double share, string text) => Assert.Equal(text, RunMeasure.Availability.Format(share));

    [Theory]
    [InlineData("", 260)]
    [InlineData("deadline: 50ms", 50)]
    public void All_variants_have_one_deadline(string workload, int deadline)
    {
        StudySummary study = Study(File($"workload: {{ {workload} }}", "wait: 1s"), runs: 1, "delay=5ms,40ms");

        Assert.All(study.Rows, row => Assert.Equal(deadline, row.Measures!.DeadlineMs));
        Assert.Single(study.Notes(), note => note.Contains($"is {deadline}ms", StringComparison.Ordinal));
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("linearizable", 1)]
    [InlineData("lease", 0)]
    public void A_value_without_effect_gets_a_hint(string consistency, int hints)
    {
        StudySummary study = Study(File($"workload: {{ consistency: {consistency} }}", "wait: 1s"), runs: 2, "leases=on,off", "nodes=3,5");

        Assert.Equal(hints, study.Notes().Count(static note => note.Contains("changes no row", StringComparison.Ordinal)));
    }

    [Fact]
    public void Each_hint_of_a_run_is_printed_once()
    {
        const string steps = "link: { from: n1, to: n2, delay: 30ms }, heal, isolate: n1, isolate: n2";

        string[] hints =
            [.. Study(File("seed: 1", steps), runs: 3).Notes().Where(note => note.StartsWith("hint", StringComparison.Ordinal))];

        Assert.Collection(hints, static one => Assert.Matches("heal.*delays", one), static one => Assert.Matches("add: true", one));
    }

    [Theory]
    [InlineData("network: { delay: 150us }", "wait: 1s", "so short a delay")]
    [InlineData("workload: { via: any }", "wait: 1s", "counts in no measure")]
    [InlineData("workload: { size: 1KB }", "wait: 1s", "no time for computing")]
    [InlineData("workload: { deadline: 2s }", "wait: 1s", "give up before the deadline")]
    [InlineData("seed: 1", "{ at: 10ms, pause: follower }", "later than its 'at'")]
    [InlineData("network: { delay: 2ms }, workload: { rate: 10 }", "{ at: 1s, pause: follower }", "^$")]
    public void A_set_up_that_distorts_the_numbers_gets_a_hint(string head, string steps, string hint) => Assert.Matches(
        hint, string.Concat(Study(File(head, steps), runs: 1).Notes().Where(note => note.StartsWith("hint", StringComparison.Ordinal))));

    [Fact]
    public void A_late_machine_is_named_beside_the_result()
    {
        StudySummary exact = Study(File("workload: { rate: 50 }", "wait: 1s"), runs: 2);
        StudyRow row = exact.Rows[1];

        StudySummary late =
            new(exact.Plan, [exact.Rows[0], row with { Measures = row.Measures! with { SendLagMs = 80, TimerLagMs = 15 } }]);

        Assert.Equal((true, false, "2 runs: 2 passed (1 late)"), (exact.IsClean, late.IsClean, late.Verdict));
        Assert.Matches("could not keep the rate.*80 ms.*timers fired at least 15.0 ms late", late.Notes().First());
    }

    [Fact]
    [Tier(Tier.Gate)]
    public void A_report_leads_with_what_differs_and_marks_a_variant_that_never_elects()
    {
        Scenario file = File("group: { nodes: 3 }, workload: {}", "measure, wait: 1s");
        StudySummary delays = Study(file, runs: 6, "delay=2ms,50ms", "preVote=on,off");
        StudySummary sizes = Study(File("workload: {}", "crash: leader, wait: 1s"), runs: 1, "nodes=2,3");

        XDocument page = XDocument.Parse(StudyReport.Html(delays, file, "", "test"));
        Chart latency = new StudyCharts(delays).Main(RunMeasure.WriteP50).Single().Chart;

        string[] leading = [.. page.Descendants("table").First().Descendants().Select(static cell => cell.Value)];
        Assert.Contains("write latency (ms)", leading);
        Assert.DoesNotContain("availability", leading);
        Assert.Contains("delay 50ms, without preVote", leading);
        Assert.Equal(("delay (logarithmic)", true), (latency.X.Title, latency.Y.IsLogarithmic));
        Assert.Equal((2, "never elected"), new StudyCharts(sizes).All().First().Chart.Marks.Select(mark => (mark.At, mark.Label)).Single());
        Assert.Contains(",Inf,", StudyReport.CsvLine(sizes.Rows[0].Values(sizes.Plan)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_report_of_a_run_has_the_election_time_of_the_console()
    {
        Scenario file = File("seed: 1", "isolate: leader, wait: 2s");
        ScenarioResult run = ScenarioRunner.RunSimulated(file, new() { RecordsAll = true });

        XDocument page = XDocument.Parse(new RunReport(RunEvidence.Of(run, file, [])).ToHtml());

        XElement leaders = page.Descendants("table").Single(table => table.Value.Contains("without a leader", StringComparison.Ordinal));
        Assert.Equal($"{run.Measures!.ElectionMs / 1_000:0.000}", leaders.Descendants("td").Last().Value);
    }

    [Fact]
    public void Each_seed_draws_its_wait_from_the_range()
    {
        Scenario file = ScenarioFile.Parse("steps: [wait: 1s .. 2s]", "test.yaml");

        double[] times = [.. Enumerable.Range(1, 40).Select(seed => ScenarioRunner.RunSimulated(file, new() { Seed = seed }).DurationMs)];

        Assert.InRange(times.Min(), 1_000, 1_200);
        Assert.InRange(times.Max(), 1_800, 2_000);
    }

    [Theory]
    [InlineData("workload: { rate: 100001 }", "wait: 1s", "from 1 to 100000")]
    [InlineData("workload: { rate: 1000 }", "wait: 1s..1001s", "the maximum for a run is 1,000,000")]
    [InlineData("workload: { rate: 1000 }", "wait: 1s..1000s", null)]
    [InlineData("workload: { rate: 1000, size: 256KiB }", "wait: 2s", "of this size is 1,024")]
    [InlineData("workload: { clients: 64, think: 1ms }", "wait: 1m", null)]
    [InlineData("workload: { rate: 10, via: any }", "wait: 1s", "find the leader themselves")]
    [InlineData("workload: { region: eu }", "wait: 1s", "list the region of each node")]
    [InlineData("network: { regions: [us, eu] }", "wait: 1s", "lacks the pair us and eu")]
    [InlineData("network: { regions: [us, eu], delays: { us: { eu: 1 }, eu: { us: 2 } } }", "wait: 1s", null)]
    [InlineData("network: { regions: [us, eu], delays: { us: { eu: 1, us: 0, far: 9 }, eu: { us: 1 } } }", "wait: 1s", null)]
    [InlineData("network: { bandwidth: 100 }", "wait: 1s", "such as 100Mbit")]
    [InlineData("network: { bandwidth: 1 Gbit/s }", "wait: 1s", null)]
    [InlineData("seed: 1", "wait: 1s-2s", "did you mean 1s..2s?")]
    [InlineData("seed: 1", "wait: 2s..1s", "a range such as")]
    [InlineData("seed: 1", "measure, measure", "more than once")]
    public void A_file_past_a_limit_is_refused_and_one_like_it_is_not(string head, string steps, string? error) => Assert.Contains(
        error ?? "accepted", Record.Exception(() => File(head, steps))?.Message ?? "accepted", StringComparison.Ordinal);
}
