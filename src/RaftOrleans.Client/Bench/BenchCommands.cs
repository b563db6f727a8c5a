using System.CommandLine;
using System.Globalization;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>Throughput and latency of the running host: <c>bench</c>.</summary>
internal sealed class BenchCommands : ICommandGroup
{
    private const int MaxCallers = 10_000;
    private const int MaxPayloadBytes = 1_000_000;
    private static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    private readonly Option<string> _callers = new("--callers")
    {
        Description = "Numbers of concurrent callers, one after the other",
        DefaultValueFactory = _ => "1,16,64,256",
        HelpName = "n,n,...",
    };

    private readonly Option<string> _seconds = new("--seconds")
    {
        Description = "How long each number of callers is measured, in seconds or with a unit",
        DefaultValueFactory = _ => "3",
        HelpName = "time",
    };

    private readonly Option<int> _payload = new("--payload")
    {
        Description = "Bytes of each value",
        DefaultValueFactory = _ => 64,
        HelpName = "bytes",
    };

    private readonly Option<bool> _overHttp = new("--over-http")
    {
        Description = "Generate the load here and measure over HTTP; otherwise the host generates it in its own process",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("bench", "Measure committed writes per second and their latency")
                { _callers, _seconds, _payload, _overHttp },
                BenchAsync);
    }

    private async Task<int> BenchAsync(Invocation run, CancellationToken cancellation)
    {
        List<int> callers = Callers(run.Get(_callers)!);
        TimeSpan duration = DurationArgument.Parse(
            _seconds.Name, run.Get(_seconds)!, "s", "above 0 and at most 1h, for example 3 or 500ms", DurationArgument.UpTo(MaxDuration));
        int payload = run.InRange(_payload, 1, MaxPayloadBytes);

        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<BenchAnswer> answer = run.Get(_overHttp)
            ? await OverHttpAsync(run, connection, callers, duration, payload, cancellation)
            : await InHostAsync(run, connection, new Web.BenchRequest(callers, duration.TotalSeconds, payload), cancellation);
        run.Show(answer, bench =>
        {
            string where = !run.Get(_overHttp) ? "inside the host" : run.Settings.Gateway is null ? "over HTTP" : "through the gateway";
            run.Terminal.Line(
                $"{bench.World} world, group {connection.Group}, {payload} byte values, "
                + $"{DurationArgument.Format(duration)} each, measured {where}");
            Print(run.Terminal, bench.Rows);
        });
        IReadOnlyList<Web.BenchRow> rows = answer.Value.Rows;
        Web.BenchRow? idle = rows.FirstOrDefault(row => row.Writes == 0);
        return rows.Count == 0 || idle is not null
            ? throw CommandException.Failed(
                $"no write was committed with {Plural.Of(idle?.Callers ?? callers[0], "caller")}", "check the group with `raft status`")
            : ExitCode.Done;
    }

    private static Task<Answer<BenchAnswer>> InHostAsync(
        Invocation run, RaftConnection connection, Web.BenchRequest request, CancellationToken cancellation)
    {
        if (run.Settings.Gateway is not null)
        {
            throw new RequestException(
                RequestFailure.Unsupported,
                "bench measures inside the host, and only the host's REST API starts it",
                $"leave --gateway out to use the REST API at {run.Settings.Server}");
        }

        TimeSpan within = (request.Callers.Count * LabBenchmark.Duration(TimeSpan.FromSeconds(request.Seconds))) + connection.Timeout;
        return connection.PostAsync<BenchAnswer>($"/api/groups/{Uri.EscapeDataString(run.Group)}/bench", request, within, cancellation);
    }

    private static async Task<Answer<BenchAnswer>> OverHttpAsync(
        Invocation run,
        RaftConnection connection,
        IReadOnlyList<int> callers,
        TimeSpan duration,
        int payload,
        CancellationToken cancellation)
    {
        string world = (await connection.GetAsync<WorldAnswer>("/api/world", cancellation)).Value.World;
        HttpLoad load = new(connection, run.Time, duration, payload);
        List<Web.BenchRow> rows = [];
        foreach (int count in callers)
        {
            rows.Add(await load.RunAsync(count, cancellation));
        }

        BenchAnswer answer = new(world, rows);
        return new Answer<BenchAnswer>(answer, JsonSerializer.SerializeToElement(answer, WireJson.Compact));
    }

    private static List<int> Callers(string text)
    {
        var callers = new List<int>();
        foreach (string part in text.Split(','))
        {
            if (!int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out int count) || count is < 1 or > MaxCallers)
            {
                throw CommandException.Usage(
                    $"--callers is '{text}'; it must be a comma-separated list of numbers from 1 to {MaxCallers}",
                    "try `--callers 1,16,64`");
            }

            callers.Add(count);
        }

        return callers;
    }

    private static void Print(Terminal terminal, IReadOnlyList<Web.BenchRow> rows)
    {
        bool grains = rows.Any(row => row.GrainCallsPerSecond is not null);
        bool disk = rows.Any(row => row.DiskSyncP50Us is not null);
        bool failures = rows.Any(row => row.Failed > 0);
        terminal.Table(
            [
                Column.Right("callers"), Column.Right("writes"), Column.Right("writes/s"),
                Column.Right("p50"), Column.Right("p90"), Column.Right("p99"), Column.Right("max"),
                Column.Right("grain calls/s").OnlyIf(grains), Column.Right("ratio").OnlyIf(grains),
                Column.Right("disk sync p50").OnlyIf(disk), Column.Right("p50 / sync").OnlyIf(disk),
                Column.Right("failed").OnlyIf(failures),
            ],
            rows,
            static row =>
            [
                Number(row.Callers), Number(row.Writes), Number(row.WritesPerSecond),
                Latency(row.P50Us), Latency(row.P90Us), Latency(row.P99Us), Latency(row.MaxUs),
                row.GrainCallsPerSecond is { } calls ? Number(calls) : "-", row.Ratio?.ToString("0.00", CultureInfo.InvariantCulture) ?? "-",
                Latency(row.DiskSyncP50Us), (row.P50Us / row.DiskSyncP50Us)?.ToString("0.0", CultureInfo.InvariantCulture) ?? "-",
                Number(row.Failed),
            ]);
    }

    private static string Number(double number) => number.ToString("#,0", CultureInfo.InvariantCulture);

    private static string Latency(double? microseconds) => microseconds switch
    {
        null => "-",
        < 1_000 => microseconds.Value.ToString("0 'us'", CultureInfo.InvariantCulture),
        < 1_000_000 => (microseconds.Value / 1_000).ToString("0.0 'ms'", CultureInfo.InvariantCulture),
        _ => (microseconds.Value / 1_000_000).ToString("0.00 's'", CultureInfo.InvariantCulture),
    };
}
