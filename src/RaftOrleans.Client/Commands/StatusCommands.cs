using System.CommandLine;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>How the group is: <c>status</c> and <c>watch</c>.</summary>
internal sealed class StatusCommands : ICommandGroup
{
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromMilliseconds(500);

    private readonly Option<string?> _interval = new("--interval")
    {
        Description = "Time between updates, in seconds or with a unit [default: 500ms]",
        HelpName = "time",
    };

    private readonly Option<int?> _count = new("--count")
    {
        Description = "Stop after this many updates [default: at Ctrl+C]",
        HelpName = "n",
    };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(new Command("status", "Show every node: role, term, status, log"), StatusAsync);
        yield return scope.Handle(new Command("watch", "Show the status live, until Ctrl+C") { _interval, _count }, WatchAsync);
    }

    private static async Task<int> StatusAsync(Invocation run, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        return run.Show(await connection.GetAsync<GroupStatusAnswer>("status", cancellation), status =>
        {
            run.Terminal.Wrapped(StatusTable.Headline(connection.Group, status));
            StatusTable.Print(run.Terminal, status);
        });
    }

    private async Task<int> WatchAsync(Invocation run, CancellationToken cancellation)
    {
        TimeSpan interval = run.Duration(_interval, "s", "from 0 to 24h, for example 1, 0.5s or 200ms") ?? DefaultInterval;
        int? count = run.InRange(_count, 1, int.MaxValue);

        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<GroupStatusAnswer> first = await connection.GetAsync<GroupStatusAnswer>("status", cancellation);
        try
        {
            if (run.Terminal.Screen is { } screen && !run.Json)
            {
                await screen.Live(Picture(run, connection, first.Value, null)).StartAsync(live =>
                    LookAsync(run, connection, first, interval, count, (status, trouble) =>
                    {
                        live.UpdateTarget(Picture(run, connection, status.Value, trouble));
                        live.Refresh();
                    }, cancellation));
            }
            else
            {
                await LookAsync(run, connection, first, interval, count,
                    (status, trouble) => Print(run, connection, status, trouble), cancellation);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl+C is how a watch ends.
        }

        return ExitCode.Done;
    }

    private static async Task LookAsync(
        Invocation run,
        RaftConnection connection,
        Answer<GroupStatusAnswer> status,
        TimeSpan interval,
        int? count,
        Action<Answer<GroupStatusAnswer>, RequestException?> show,
        CancellationToken cancellation)
    {
        RequestException? trouble = null;
        for (int looks = 1; ; looks++)
        {
            show(status, trouble);
            if (looks == count)
            {
                return;
            }

            await Task.Delay(interval, run.Time, cancellation);
            try
            {
                status = await connection.GetAsync<GroupStatusAnswer>("status", cancellation);
                trouble = null;
            }
            catch (RequestException error) when (error.Reason is RequestFailure.NoServer or RequestFailure.TimedOut)
            {
                // The host may restart, which the user wants to see too.
                trouble = error;
            }
        }
    }

    private static Rows Picture(Invocation run, RaftConnection connection, GroupStatusAnswer status, RequestException? trouble)
    {
        string now = run.Time.GetLocalNow().ToString("HH:mm:ss", System.Globalization.CultureInfo.InvariantCulture);
        return new Rows(
            new Text($"{StatusTable.Headline(connection.Group, status)}   {now}   Ctrl+C exits"),
            run.Terminal.Fit(StatusTable.Make(run.Terminal, status)),
            new Rows(FaultLines.Of(status.NetworkFaults).Select(static line => new Text(line, new Style(Color.Yellow)))),
            new Text(trouble is null ? "" : $"out of date: {Terminal.Clean(trouble.Message)}", new Style(Color.Red)));
    }

    private static void Print(Invocation run, RaftConnection connection, Answer<GroupStatusAnswer> status, RequestException? trouble)
    {
        if (trouble is not null)
        {
            run.Terminal.Complain(trouble.Message);
        }
        else if (run.Json)
        {
            run.Terminal.JsonLine(status.Document);
        }
        else
        {
            run.Terminal.Wrapped(StatusTable.Headline(connection.Group, status.Value));
            StatusTable.Print(run.Terminal, status.Value);
            run.Terminal.Line();
        }
    }
}
