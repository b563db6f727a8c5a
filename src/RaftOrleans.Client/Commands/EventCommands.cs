using System.CommandLine;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>What happened: <c>events</c>.</summary>
internal sealed class EventCommands : ICommandGroup
{
    /// <summary>How long <c>--follow</c> collects events before it prints them: longer than an election and the nodes' reports take.</summary>
    private static readonly TimeSpan Collecting = TimeSpan.FromMilliseconds(300);

    private readonly Option<bool> _all = new("--all") { Description = "List every event with its number, in the order in which nodes reported it" };
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "Wait for new events, until Ctrl+C" };
    private readonly Option<long> _after = new("--after") { Description = "Only events with a higher number", HelpName = "number" };
    private readonly Option<int?> _count = new("--count") { Description = "Stop after this many lines", HelpName = "n" };
    private readonly Option<string?> _node = new("--node") { Description = "Only this node, with each step of its elections", HelpName = "node" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        yield return scope.Handle(
            new Command("events", "Show what happened: elections, faults, dropped entries") { _all, _follow, _node, _after, _count },
            EventsAsync);
    }

    private async Task<int> EventsAsync(Invocation run, CancellationToken cancellation)
    {
        bool follow = run.Get(_follow);
        long after = run.InRange(_after, 0, long.MaxValue);
        int? count = run.InRange(_count, 1, int.MaxValue);
        string? name = run.Get(_node) is { } text ? NodeArgument.Parse(text) : null;

        RaftConnection connection = await run.ConnectAsync(cancellation);
        IAsyncEnumerable<Answer<EventRow>> events = connection.EventsAsync(after, follow, cancellation);
        if (name is not null)
        {
            NodeId node = await FindAsync(run, connection, name, cancellation);
            events = events.Where(happened => happened.Value.ToEvent().Concerns(node));
        }

        if (!run.Get(_all) && !run.Json)
        {
            await TellAsync(run, events, follow, new StoryPrinter(run.Terminal, count, foldsElections: name is null), cancellation);
            return ExitCode.Done;
        }

        List<JsonElement> kept = [];
        int seen = 0;
        try
        {
            await foreach (Answer<EventRow> happened in events)
            {
                Show(run, follow, happened, kept);
                if (++seen == count)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (follow && cancellation.IsCancellationRequested)
        {
            // Ctrl+C is how following ends.
        }

        if (run.Json && !follow)
        {
            run.Terminal.Json(new { events = kept });
        }

        return ExitCode.Done;
    }

    private static async Task<NodeId> FindAsync(
        Invocation run, RaftConnection connection, string nameOrWord, CancellationToken cancellation)
    {
        string name = await NodeArgument.FindAsync(run, nameOrWord, cancellation);
        string[] known = [.. (await connection.GetStatusAsync(cancellation)).Nodes.Select(static row => row.NodeId)];
        return known.Any(other => NodeArgument.IsSameServer(name, other)) && NodeId.TryParse(name, out NodeId node)
            ? node
            : throw CommandException.Failed($"group '{connection.Group}' has no node {name}; it has {string.Join(", ", known)}");
    }

    private static async Task TellAsync(
        Invocation run, IAsyncEnumerable<Answer<EventRow>> stream, bool follow, StoryPrinter story, CancellationToken cancellation)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using IAsyncEnumerator<Answer<EventRow>> events = stream.GetAsyncEnumerator(end.Token);
        Task<bool> next = events.MoveNextAsync().AsTask();
        Task? collected = null;
        try
        {
            while (!story.IsFull)
            {
                if (collected is not null && await Task.WhenAny(collected, next) == collected)
                {
                    story.Flush();
                    collected = null;
                }
                else if (await next)
                {
                    story.Add(events.Current.Value.ToEvent());
                    collected ??= follow ? Task.Delay(Collecting, run.Time, end.Token) : null;
                    next = events.MoveNextAsync().AsTask();
                }
                else
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (follow && cancellation.IsCancellationRequested)
        {
            // Ctrl+C is how following ends.
        }
        finally
        {
            story.Flush();

            // The enumerator must not be disposed of while it moves.
            await end.CancelAsync();
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static void Show(Invocation run, bool follow, Answer<EventRow> happened, List<JsonElement> kept)
    {
        if (!run.Json)
        {
            Print(run.Terminal, happened.Value);
        }
        else if (follow)
        {
            run.Terminal.JsonLine(happened.Document);
        }
        else
        {
            kept.Add(happened.Document);
        }
    }

    private static void Print(Terminal terminal, EventRow happened)
    {
        string node = string.IsNullOrEmpty(happened.Node) ? "-" : Terminal.Clean(happened.Node);
        string term = happened.Term > 0 ? $"t{happened.Term}" : "";
        string name = Terminal.Clean(happened.Name);
        string time = EventTimeColumn.InWords(happened.TimeMs);
        terminal.Wrapped(Terminal.Clean(happened.Details), $"{happened.Number,6} {time,12}  {node,-4} {term,-5} {name,-16} ");
    }
}
