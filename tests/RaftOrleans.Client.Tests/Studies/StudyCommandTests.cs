using System.Text.Json;
using System.Xml.Linq;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class StudyCommandTests : IDisposable
{
    private const string Measures =
        "election_ms,outage_ms,availability,write_p50_ms,write_p99_ms,elections,messages,ops_per_s,failed,read_p50_ms,read_p99_ms";

    private const string Crash = "workload: { clients: 2 }\nsteps: [when: { leader: agreed }, crash: leader, wait: 1s]";

    private readonly TemporaryDirectory _directory = new();
    private RunOptions _options = new(Url: null);

    private string Csv => Path.Combine(_directory.Path, "runs.csv");

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_row_has_plain_numbers_replays_alone_and_does_not_depend_on_the_cores()
    {
        const string study =
            "--vary nodes=3,5 --vary loss=0,10% --vary ElectionTimeoutMax/delay=0.4s/5 --vary PreVote=off --runs 3 --seed 7";

        await RunAsync(Crash, $"{study} --csv CSV --cores 1");
        string[] rows = await File.ReadAllLinesAsync(Csv);
        Raft parallel = await RunAsync(Crash, $"{study} --csv CSV --cores 4 --json");
        Raft alone = await RunAsync(
            Crash, "--set nodes=5 --set loss=0.1 --set electionTimeoutMax=400ms --set delay=5ms --set preVote=false --seed 9 --json");

        Assert.Equal(rows, await File.ReadAllLinesAsync(Csv));
        Assert.Equal($"on,seed,nodes,loss,election_timeout_max_ms,delay_ms,pre_vote,result,{Measures}", rows[0]);
        Assert.Equal($"simulated,9,5,0.1,400,5,false,held,{ValuesOf(alone.Json.GetProperty("measures"))}", Assert.Single(rows[12..]));
        Assert.EndsWith(ValuesOf(parallel.Json.GetProperty("runs")[11]), rows[12], StringComparison.Ordinal);

        static string ValuesOf(JsonElement run) => string.Join(',', Measures.Split(',').Select(name => run.GetProperty(name)));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_table_has_the_medians_of_the_rows_and_counts_runs_without_a_leader()
    {
        Raft raft = await RunAsync(Crash, "--vary nodes=3,2 --runs 6 --csv CSV");

        string[][] rows = [.. File.ReadLines(Csv).Select(static row => row.Split(','))];
        double[] times = [.. rows.Where(static row => row[2] == "3").Select(static row => double.Parse(row[4], null)).Order()];
        Assert.Matches(
            $@"without a leader \(ms\) +3 +{(times[2] + times[3]) / 2:0} \({times[0]:0} to {times[5]:0}\)\n +2 +no end", raft.Out);
        Assert.Equal(["2", "no_leader", ""], rows[2][2..5]);
        Assert.Contains("12 runs: 6 passed, 6 no_leader", raft.Lines);
        raft.Says("simulated: 0 of 12 runs");
    }

    [Theory]
    [InlineData("\nexpect: [elections: { exactly: 1 }]", "--runs 2", "2 runs: 2 broken")]
    [InlineData("", "--vary loss=0,100%", "2 runs: 1 passed, 1 no_leader")]
    public async Task A_failed_run_fails_the_study_and_its_replay(string more, string options, string verdict)
    {
        Raft raft = await RunAsync(Crash + more, options, ExitCode.Failed);

        Assert.Contains(verdict, raft.Lines);
        string replay = raft.Lines[^1]["replay a run: raft ".Length..];
        (await Raft.RunAsync(_options, [.. LineTokenizer.Split(replay)])).EndsWith(ExitCode.Failed).Says("does not hold");
    }

    [Theory]
    [InlineData("--vary node=3,5", "did you mean nodes?")]
    [InlineData("--vary nodes=3,26", "it must be a whole number from 1 to 25")]
    [InlineData("--vary nodes=3,2", "with nodes=2, steps[1].crash is 'n3', but the group has only 2 nodes")]
    [InlineData("--vary electionTimeoutMin=200ms,1s", "with electionTimeoutMin=1s, group.options.electionTimeoutMax is 300 ms")]
    [InlineData("--vary loss=0,10", "did you mean 10%?")]
    [InlineData("--vary loss=10%,0.1", "twice")]
    [InlineData("--vary nodes=3 --vary Nodes=5", "varied twice")]
    [InlineData("--vary nodes=3 --set nodes=5", "both --set and --vary")]
    [InlineData("--vary nodes/loss=3", "needs 2 values")]
    [InlineData("--vary nodes", "for example nodes=3,5,7")]
    [InlineData("--vary nodes=3,5 --runs 50001", "the maximum is 100,000")]
    [InlineData("--vary keys=1,2,3,4,5,6 --vary clients=1,2,3,4,5,6 --vary delay=1,2,3,4,5,6", "the maximum is 200")]
    [InlineData("--runs 201", "virtual time; the maximum is 200")]
    [InlineData("--runs 13 --on simulated,host", "real time; the maximum is 12")]
    [InlineData("--on simulated,host --break copy-differs", "needs the simulator")]
    [InlineData("--vary rate=10,1000", "the maximum for a run is 1,000,000")]
    [InlineData("--set rate=250 --runs 150", "the maximum is 100,000,000")]
    [InlineData("--show average", "choose from median, mean")]
    [InlineData("--step", "needs a single run")]
    public async Task An_invalid_study_is_refused_before_it_touches_a_file(string options, string error)
    {
        (await RunAsync("steps: [crash: n3, wait: 1h]", $"{options} --csv CSV", ExitCode.Usage)).Says(error);

        Assert.False(File.Exists(Csv));
    }

    [Theory]
    [InlineData("--set electionTimeoutMin=1s --set electionTimeoutMax=2s", "on,seed,delay_ms,result", 4)]
    [InlineData("--vary delay=1s --vary network.delay=1,2,3 --runs 1", "on,seed,delay_ms,network_delay_ms,result", 3)]
    [InlineData("--set delay=1s --vary workload.think=5ms", "on,seed,think_ms,result", 2)]
    [InlineData("--set delay=1s --seed 2", "on,seed,result", 1)]
    public async Task The_command_line_changes_the_study_of_a_file(string options, string header, int runs)
    {
        const string text = "parameters: { delay: 1s }\nstudy: { vary: { delay: [1s, 2s] }, runs: 2 }\nsteps: [wait: $delay]";

        await RunAsync(text, $"{options} --csv CSV");

        Assert.Equal(($"{header},{Measures}", runs), (File.ReadLines(Csv).First(), File.ReadLines(Csv).Count() - 1));
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_report_has_charts_file_and_command_and_text_stays_text()
    {
        const string text =
            "title: <script>x</script>\nparameters: { seed: a }\nsteps: [when: { leader: any }, set: { key: x, value: $seed }]";

        await RunAsync(text, "--vary seed==1+1,<b>[red]\"& --csv CSV --report DIRECTORY");
        await RunAsync(text, "--runs 2 --report DIRECTORY");

        Assert.Equal(["parameter_seed", "'=1+1", "\"<b>[red]\"\"&\""], File.ReadLines(Csv).Select(static row => row.Split(',')[2]));
        XDocument page = XDocument.Parse(await File.ReadAllTextAsync(Path.Combine(_directory.Path, "mine.html")));
        Assert.DoesNotContain(page.Descendants(), static element => element.Name.LocalName is "script" or "b");
        Assert.Contains("--vary", page.Descendants("pre").First().Value, StringComparison.Ordinal);
        Assert.Equal(text, page.Descendants("pre").Last().Value);
        XElement link = page.Descendants("a").First();
        Assert.Equal(
            await File.ReadAllBytesAsync(Path.Combine(_directory.Path, link.Attribute("download")!.Value)),
            Convert.FromBase64String(link.Attribute("href")!.Value.Split(',')[1]));
        Assert.Equal(2, Directory.GetFiles(_directory.Path, "*.html").Length);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task An_interruption_keeps_the_finished_rows_and_leaves_no_group()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        using CancellationTokenSource interruption = new();
        _options = host.Options with { Cancellation = interruption.Token };
        const string text = "parameters: { time: 1s }\ngroup: { nodes: 1 }\nsteps: [wait: $time]";

        Task<Raft> study = RunAsync(text, "--vary time/nodes=1s/1,1h/2 --on host --csv CSV", ExitCode.Failed);
        Assert.True(await host.Lab.WaitUntilAsync(HasSecondRunAsync, TimeSpan.FromMinutes(20)));
        await interruption.CancelAsync();

        Assert.Contains("only 1 of 2 runs finished: 1 passed", (await study).Says("interrupted").Lines);
        Assert.StartsWith("host,1,1000,1,held,", File.ReadLines(Csv).Last(), StringComparison.Ordinal);
        Assert.Equal(["default"], await host.Lab.GetGroupsAsync());

        async Task<bool> HasSecondRunAsync() =>
            (await GroupPage.ReadAsync(host.Lab)).Groups.Any(static group => group.Nodes.Count == 2 && !group.Leader.IsNone);
    }

    [Fact]
    [Tier(Tier.Gate)]
    public async Task The_studies_of_two_consoles_take_turns_on_the_host()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        string file = Path.Combine(_directory.Path, "mine.yaml");
        await File.WriteAllTextAsync(file, "steps: [wait: 5s]");
        string[] command = ["scenario", "run", file, "--on", "host", "--runs", "2"];
        int most = 0;

        Task<Raft[]> both = Task.WhenAll(Raft.RunAsync(host.Options, command), Raft.RunAsync(host.Options, command));
        await host.Lab.WaitUntilAsync(CountGroupsAsync, TimeSpan.FromMinutes(20));

        Assert.All(await both, static raft => Assert.Contains("2 runs: 2 passed", raft.Lines));
        Assert.Equal(1, most);

        async Task<bool> CountGroupsAsync()
        {
            most = Math.Max(most, (await host.Lab.GetGroupsAsync()).Count(static group => group != "default"));
            return both.IsCompleted;
        }
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("election-timeout", "election_ms", 0, 2)]
    [InlineData("prevote-flapping", "elections", 1, 0)]
    [InlineData("commit-latency", "write_p50_ms", 2, 3)]
    public async Task An_example_shows_its_effect(string name, string measure, int lower, int higher)
    {
        JsonElement study = (await Raft.RunAsync(_options, "scenario", "run", name, "--runs", "6", "--json")).Json;

        Assert.True(study.GetProperty("held").GetBoolean());
        Assert.InRange(Median(higher) / Median(lower), 2, 10);

        double Median(int variant) => study.GetProperty("summary")[variant].GetProperty(measure).GetProperty("median").GetDouble();
    }

    [Theory]
    [InlineData("{ crash: leader, for: 10ms, steps: [set: { key: x, value: 1 }] }", "the fault lasts longer than its 10ms", true)]
    [InlineData("{ crash: leader, for: 2s, steps: [set: { key: x, value: 1 }] }", "the fault lasts longer", false)]
    [InlineData("wait: 1s, crash: leader", "the outage may be longer", true)]
    [InlineData("crash: leader, wait: 2s", "the outage may be longer", false)]
    [InlineData("{ disk: { node: all, latency: 2s }, for: 1s }", "requests that were refused or timed out", true)]
    public async Task A_study_says_when_its_numbers_are_not_what_the_file_suggests(string steps, string text, bool isPrinted)
    {
        Raft raft = await RunAsync($"workload: {{ clients: 2 }}\nsteps: [when: {{ leader: agreed }}, {steps}]", "--runs 1");

        Assert.True(raft.Out.Contains(text, StringComparison.Ordinal) == isPrinted, raft.Out);
    }

    [Theory]
    [InlineData("steps: [when: { leader: agreed }, partition: [others, [leader]], when: { elections: { exactly: 2 } }]")]
    [InlineData("steps: [when: { leader: agreed }, cut: { from: others, to: leader }, when: { elections: { exactly: 2 } }]")]
    [InlineData("steps:\n\u00A0\u00A0-\u00A0wait: 1s\n---\n")]
    [InlineData(
        "parameters: { v: a }\nstudy: { vary: { v: ['007'] } }\nsteps: [set: { key: x, value: $v }, get: { key: x, value: '007' }]")]
    public async Task A_file_means_what_its_author_expects(string text) =>
        Assert.Contains("1 run: 1 passed", (await RunAsync(text, "--runs 1")).Lines);

    [Fact]
    [Tier(Tier.Gate)]
    public async Task Mean_and_tail_stand_beside_the_median()
    {
        Raft raft = await RunAsync(Crash, "--runs 10 --show mean,p90 --csv CSV");

        double[] times = [.. File.ReadLines(Csv).Skip(1).Select(static row => double.Parse(row.Split(',')[3], null)).Order()];
        Assert.Matches($@"leader \(ms\), mean +{times.Average():0} \(.*\n.*leader \(ms\), p90 +{times[8]:0}\n", raft.Out);
    }

    [Fact]
    public async Task A_fence_from_Markdown_is_named() =>
        (await RunAsync("```yaml\nsteps: [wait: 1s]\n```", "--runs 1", ExitCode.Usage)).Says("remove the lines with ```");

    [Fact]
    public async Task A_row_shows_an_endless_election_even_if_a_step_has_failed()
    {
        await RunAsync("steps: [when: { leader: agreed }, crash: followers, set: { key: x, value: 1 }]", "--csv CSV", ExitCode.Failed);

        Assert.StartsWith("simulated,1,no_leader,,", File.ReadLines(Csv).Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_command_line_comes_first_and_drops_no_half_of_what_the_file_varies_together()
    {
        const string file = "study: { vary: { delay/jitter: [1ms/1ms, 2ms/2ms] } }\nsteps: [wait: 1s]";

        await RunAsync(file, "--vary nodes=3,5 --csv CSV");

        Assert.StartsWith("on,seed,nodes,delay_ms,jitter_ms,", File.ReadLines(Csv).First(), StringComparison.Ordinal);
        (await RunAsync(file, "--set delay=5ms", ExitCode.Usage)).Says("also give jitter");
        await RunAsync(file, "--set delay=5ms --set jitter=0ms");
    }

    private async Task<Raft> RunAsync(string text, string options, int exitCode = ExitCode.Done)
    {
        string file = Path.Combine(_directory.Path, "mine.yaml");
        await File.WriteAllTextAsync(file, text);
        IEnumerable<string> words =
            options.Split(' ').Select(word => word switch { "CSV" => Csv, "DIRECTORY" => _directory.Path, _ => word });
        Raft raft = await Raft.RunAsync(_options, ["scenario", "run", file, .. words]);
        Assert.True(raft.ExitCode == exitCode, raft.Out + raft.Error);
        return raft;
    }
}
