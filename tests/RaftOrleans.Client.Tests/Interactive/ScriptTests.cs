using System.IO.Pipelines;
using System.Text;

namespace RaftOrleans.Client.Tests;

[Tier(Tier.Gate)]
public sealed class ScriptTests
{
    [Fact]
    [Tier(Tier.Gate)]
    public async Task A_script_has_comments_blank_lines_and_the_options_of_its_command_line()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        const string script = """
            #!/usr/bin/env raft
            groups create other

            USE other
              raft set a #fff     # it's a "colour
            set b 'x # y' #
            set c {"d": " # "}
            get a
            get b
            get c
            exit
            nonsense
            """;

        Raft run = (await RunAsync(script, "--server", host.Options.Url!)).Succeeds();

        Assert.Matches("#fff.*\n.*x # y.*\n.*\" # \".*\n$", run.Out);
        Assert.Contains("#fff", (await host.RaftAsync("get a --group other")).Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_lines_of_a_script_share_a_connection()
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        (await RunAsync("set a 1\nset b 2\nuse default\nget a\nstatus", "--server", host.Options.Url!)).Succeeds();

        Assert.Equal(1, host.Connections);
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("get missing", 1)]
    [InlineData("get missing # fails, because it is not set; see above", 1)]
    [InlineData("crash n9", 2)]
    [InlineData("nonsense", 2)]
    [InlineData("set x 'open", 2)]
    [InlineData("use", 2)]
    [InlineData("wait soon", 2)]
    public async Task A_script_stops_at_the_first_error_with_its_line_and_code(string line, int exitCode)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();

        Raft run = await Raft.RunAsync(host.Options with { Input = $"set x 1\n\n{line}\nset x 2\n" });

        Assert.Equal(exitCode, run.Says($"the script stopped at line 3: {line}").ExitCode);
        Assert.Equal(["1"], (await host.RaftAsync("get x")).Lines);
    }

    [Theory]
    [InlineData("utf-8", 0)]
    [InlineData("utf-16", 0)]
    [InlineData("utf-16BE", 0)]
    [InlineData("latin1", 2)]
    public async Task A_file_from_Windows_is_read_exactly_or_rejected(string name, int exitCode)
    {
        await using SimulatedHost host = await SimulatedHost.StartAsync();
        var encoding = Encoding.GetEncoding(name);
        using TextReader input = Script.Decode(new MemoryStream([.. encoding.Preamble, .. encoding.GetBytes("set x Käse\r\nget x\r\n")]));

        Raft run = (await Raft.RunAsync(host.Options with { Reader = input })).EndsWith(exitCode);

        Assert.Equal(exitCode == 0, run.Out.Contains("Käse", StringComparison.Ordinal));
    }

    [Theory]
    [Tier(Tier.Gate)]
    [InlineData("menu")]
    [InlineData("scenario run leader-crash --step")]
    public async Task A_command_that_asks_does_not_read_the_script(string command) =>
        (await RunAsync($"{command}\nnonsense\n")).Says("stopped at line 2: nonsense");

    [Fact]
    public async Task The_failing_line_is_not_printed_with_its_token() =>
        Assert.EndsWith("stopped at line 1.\n", (await RunAsync("nonsense --token abc")).Error, StringComparison.Ordinal);

    [Fact]
    public async Task Json_applies_to_every_command() =>
        Assert.Equal(5, (await RunAsync("scenario show leader-crash", "--json")).Succeeds().Json.GetProperty("nodes").GetInt32());

    [Theory]
    [InlineData("")]
    [InlineData(" \r\n")]
    public async Task Empty_input_prints_the_help(string input) =>
        Assert.Contains("Usage:", (await RunAsync(input)).EndsWith(2).Out, StringComparison.Ordinal);

    [Fact]
    public async Task A_line_runs_before_the_input_ends_and_Ctrl_C_stops_the_whole_script()
    {
        Pipe pipe = new();
        StoppedClock clock = new();
        CancellationTokenSource? interrupt = null;
        using TextReader input = Script.Decode(pipe.Reader.AsStream());
        Task<Raft> run = Raft.RunAsync(new RunOptions(null) { Reader = input, Time = clock, OnInterrupt = source => interrupt = source });

        await pipe.Writer.WriteAsync("wait 90\nscenario list\n"u8.ToArray());
        Assert.Equal(TimeSpan.FromSeconds(90), await clock.Awaited.Task.WaitAsync(TimeSpan.FromMinutes(1)));
        await interrupt!.CancelAsync();

        Assert.Equal("", (await run).EndsWith(1).Says("interrupted", "line 1: wait 90").Out);
    }

    private static Task<Raft> RunAsync(string script, params string[] options) =>
        Raft.RunAsync(new RunOptions(null) { Input = script }, options);

    private sealed class StoppedClock : TimeProvider
    {
        public TaskCompletionSource<TimeSpan> Awaited { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Awaited.SetResult(dueTime);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }
}
