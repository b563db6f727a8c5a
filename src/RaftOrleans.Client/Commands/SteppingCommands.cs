using System.CommandLine;
using System.Text.Json;

namespace RaftOrleans.Client;

/// <summary>
/// What happens next in either world: <c>pending</c>, <c>deliver</c>, <c>drop</c>, <c>delay</c>, <c>duplicate</c>, <c>fire</c>,
/// <c>seek</c>, <c>rewind</c>, and <c>record</c>, its run as a file.
/// </summary>
internal sealed class SteppingCommands : ICommandGroup
{
    private readonly Argument<long> _event = new("event") { Description = "Its number in: raft pending" };
    private readonly Option<string?> _by = new("--by")
    {
        Description = "By how much: 50 or 50ms, 1s [default: 1h, which is until you deliver it]",
        HelpName = "time",
    };
    private readonly Argument<string> _node = new("node") { Description = "n1, or leader, follower, random", HelpName = "node" };
    private readonly Argument<string> _time = new("time") { Description = "The moment of virtual time, such as 1.2s", HelpName = "time" };
    private readonly Argument<string> _file = new("file") { Description = "The file of a recording" };

    public IEnumerable<Command> Create(CommandScope scope)
    {
        _node.CompletionSources.Add(_ => [.. scope.KnownNodes, .. NodeArgument.Words]);
        yield return scope.Handle(
            new Command("pending", "List pending events: messages in flight, timers, writes"), PendingAsync);
        yield return scope.Handle(
            new Command("deliver", "Deliver a message or complete a write now") { _event },
            (run, token) => StepAsync(run, "deliver", new PendingRequest(run.Get(_event)), "delivered ", token));
        yield return scope.Handle(
            new Command("drop", "Drop a message in flight") { _event },
            (run, token) => StepAsync(run, "drop", new PendingRequest(run.Get(_event)), "dropped ", token));
        yield return scope.Handle(
            new Command("delay", "Delay a message, so that others overtake it") { _event, _by },
            (run, token) => StepAsync(run, "hold", new HoldRequest(run.Get(_event), By(run).TotalMilliseconds), "delayed, now ", token));
        yield return scope.Handle(
            new Command("duplicate", "Duplicate a message in flight") { _event },
            (run, token) => StepAsync(run, "duplicate", new PendingRequest(run.Get(_event)), "duplicated as ", token));
        yield return scope.Handle(
            new Command("fire", "Fire a node's timer now; its clock jumps ahead") { _node },
            async (run, token) =>
            {
                FireRequest request = await NodeAsync(run, run.Get(_node), token);
                string name = run.Get(_node) is [>= '1' and <= '9', ..] ? NumberedNodes.InSentence(request.Node) : request.Node;
                return await StepAsync(run, "fire", request, $"the clock of {name} has jumped to its deadline", token);
            });
        yield return scope.Handle(
            new Command("seek", "Simulated world: go to a moment; going back replays the run and discards later commands")
            {
                _time,
            },
            (run, token) => GoAsync(run, "seek", token));
        yield return scope.Handle(
            new Command("rewind", "Simulated world: revisit a moment; later commands replay until you give a new one")
            {
                _time,
            },
            (run, token) => GoAsync(run, "rewind", token));
        var record = new Command("record", "Simulated world: save the run as a file for raft open");
        record.Add(scope.Handle(new Command("save", "Write the run of the host so far into a file") { _file }, SaveAsync));
        record.Add(scope.Handle(new Command("show", "Describe a recording; no server is needed") { _file }, ShowAsync));
        yield return record;
    }

    /// <summary>A route of the world. On grains it is about the chosen group.</summary>
    internal static string RouteOf(Invocation run, RaftConnection connection, string rest)
    {
        connection.NoteGroupUsed();
        return RouteOf(run, rest);
    }

    internal static string RouteOf(Invocation run, string rest)
    {
        string group = run.Settings.Group;
        return $"/api/world{rest}{(group == GroupSpecification.DefaultName ? "" : $"?group={Uri.EscapeDataString(group)}")}";
    }

    /// <summary>The node that a name or word means.</summary>
    internal static async Task<FireRequest> NodeAsync(Invocation run, string text, CancellationToken cancellation)
    {
        string name = NodeArgument.Parse(text);
        return new FireRequest(await NodeArgument.FindAsync(run, name, cancellation), run.Settings.Group);
    }

    /// <summary>Does a step and prints what happened and where the world stands.</summary>
    /// <param name="step">The last part of its route.</param>
    /// <param name="done">What was done, in words; the event that was stepped follows them.</param>
    internal static async Task<int> StepAsync(Invocation run, string step, object request, string done, CancellationToken cancellation)
    {
        RaftConnection connection = await run.ConnectAsync(cancellation);
        Answer<StepAnswer> answer = await connection.PostAsync<StepAnswer>(RouteOf(run, connection, $"/{step}"), request, cancellation);
        (double now, _, long events, PendingRow? stepped, StepReportAnswer? report) = answer.Value;
        string what = stepped is null ? "" : $"{stepped.Id}: {Terminal.Clean(stepped.What)}";
        string begin = done.Length == 0 ? "" : $"{done}{what}; ";
        return run.Show(answer, _ =>
        {
            StepPrinter.Print(run.Terminal, report, run.Settings.Group);
            string state = answer.Value.Group is { } group ? $"group '{Terminal.Clean(group)}' is held" : "the world is paused";
            run.Terminal.Line(begin + $"{state} at {now / 1000:0.000000} s, {Plural.Of(events, "event")} so far");
        });
    }

    private TimeSpan By(Invocation run) =>
        run.Duration(_by, "ms", "above 0 and at most 1h, for example 50ms or 1.5s", DurationArgument.UpTo(IWorldStepping.LongestHold))
        ?? IWorldStepping.LongestHold;

    private static async Task<int> PendingAsync(Invocation run, CancellationToken cancellation) => await run.ShowAsync<PendingAnswer>(
        RouteOf(run, await run.ConnectAsync(cancellation), "/pending"),
        answer => PendingTable.Print(run.Terminal, answer.Pending),
        cancellation);

    private Task<int> GoAsync(Invocation run, string step, CancellationToken cancellation)
    {
        TimeSpan time = DurationArgument.Parse("the time", run.Get(_time), "s", "from 0 to 24h, for example 1.2s or 350ms");
        return StepAsync(run, step, new SeekRequest(time.TotalMilliseconds), "", cancellation);
    }

    private async Task<int> SaveAsync(Invocation run, CancellationToken cancellation)
    {
        string path = run.Get(_file);
        RaftConnection connection = await run.ConnectAsync(cancellation);
        JsonElement document = (await connection.GetAsync<JsonElement>("/api/world/recording", cancellation)).Document;
        RunRecording recording = CommandException.AsUsage(() => RunRecording.Parse(document.GetRawText()), path);
        FileOutput.WriteText(path, file => file.Write(recording.ToJson()));
        return run.Done(Describe(recording) + $": {Terminal.Clean(path)}", new { file = path, recording.Events, recording.EventHash });
    }

    private Task<int> ShowAsync(Invocation run, CancellationToken cancellation)
    {
        string path = run.Get(_file);
        RunRecording recording = CommandException.AsUsage(() => RunRecording.Parse(FileInput.ReadText(path)), path);
        if (run.Json)
        {
            run.Terminal.Json(new
            {
                recording.Seed,
                Search = recording.Search?.Plan.Seed,
                recording.Search?.Broken,
                NowMs = recording.Time.TotalMilliseconds,
                recording.Events,
                recording.EventHash,
                Commands = recording.Commands.Select(recorded => new
                {
                    recorded.AfterEvents,
                    AtMs = recorded.At.TotalMilliseconds,
                    What = RecordedCommandText.Of(recorded.Command, recording),
                }),
            });
            return Task.FromResult(ExitCode.Done);
        }

        run.Terminal.Line(Describe(recording));
        run.Terminal.Table(
            [Column.Right("after events"), Column.Right("time"), "command"],
            recording.Commands,
            recorded => [$"{recorded.AfterEvents}", $"{recorded.At.TotalSeconds:F6} s", RecordedCommandText.Of(recorded.Command, recording)]);
        return Task.FromResult(ExitCode.Done);
    }

    private static IEnumerable<string> VariantsOf(RunRecording recording) => recording.Commands
        .Select(static recorded => (recorded.Command as WorldCommand.CreateGroup)?.Specification.Options.Variant)
        .Prepend(recording.Search?.Plan.Options.Variant).OfType<string>().Distinct();

    private static string Describe(RunRecording recording) => (recording.Search is null ? "" : "a continued run of the search; ")
        + string.Concat(VariantsOf(recording).Select(static variant => $"variant '{Terminal.Clean(variant)}', "))
        + $"seed {recording.Seed}, {recording.Time.TotalSeconds:0.######} s, "
        + $"{Plural.Of(recording.Events, "event")}, {Plural.Of(recording.Commands.Count, "command")}, event log hash {recording.EventHash}";
}
