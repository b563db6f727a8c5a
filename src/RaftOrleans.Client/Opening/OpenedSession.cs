using System.Globalization;
using Spectre.Console;

namespace RaftOrleans.Client;

/// <summary>An opened run and its commands. The answer to a proposal or read comes when the run reaches it.</summary>
/// <param name="events">The last events, as text.</param>
/// <param name="terminal">Where to write.</param>
/// <param name="input">The file that the run comes from, which saving never overwrites.</param>
internal sealed partial class OpenedSession(OpenedRun run, TraceTail events, Terminal terminal, string input)
{
    private const int MaxSteps = 1_000_000;
    private readonly List<string> _answers = [];
    private readonly List<StepReportAnswer> _steps = [];
    private string _group = run.Groups.ContainsKey("default") ? "default"
        : run.Groups.Keys.Order(StringComparer.Ordinal).FirstOrDefault() ?? "";

    private int _violations;

    /// <summary>The words it knows, for the completion.</summary>
    public static IReadOnlyList<string> Known { get; } =
    [
        "pending", "deliver", "drop", "delay", "duplicate", "fire", "step", "until", "status", "log", "events", "set", "get", "crash",
        "restart", "pause", "resume",
        "isolate", "partition", "cut", "mend", "heal", "campaign", "stepdown", "snapshot", "group", "save", "help", "exit",
    ];

    /// <summary>Carries out a line and prints the result.</summary>
    /// <exception cref="CommandException">The line is not understood.</exception>
    /// <exception cref="LabException">It cannot be done.</exception>
    public void Do(string[] words)
    {
        words = words is [var command, .. var arguments] ? [KnownName(command), .. arguments] : words;
        switch (words)
        {
            case []:
                return;
            case ["pending"]:
                PendingTable.Print(terminal, PendingTable.Rows(run));
                return;
            case ["status"]:
                Status();
                return;
            case ["log", var node]:
                Log(Node(node));
                return;
            case ["events"]:
                Events(20);
                return;
            case ["events", var count]:
                Events(Number(count, 1_000));
                return;
            case ["group", var name]:
                run.Group(name);
                _group = name;
                return;
            case ["save", var path]:
                FileOutput.WriteText(path, file => file.Write(run.Recording.ToJson()), input);
                terminal.Line($"saved: {Terminal.Clean(path)}");
                return;
            case ["help"]:
                Help();
                return;
            default:
                _steps.Add(StepReportAnswer.Of(StepAccount.Of(Watch(words)), static _ => false));
                StepPrinter.Print(terminal, _steps[^1], _group);
                Tell();
                return;
        }
    }

    /// <summary>Where the run stands, in a line.</summary>
    public string Where() => $"{run.World.Now.TotalSeconds:F6} s, {run.World.Events} events, {run.World.Pending.Count} pending";

    public object Document() => new
    {
        run.Recording.Seed,
        NowMs = run.World.Now.TotalMilliseconds,
        run.World.Events,
        run.Recording.EventHash,
        Commands = run.Recording.Commands.Count,
        Answers = _answers,
        Steps = _steps,
        Groups = run.Groups.Values.Select(group => new
        {
            Name = group.Settings.Name,
            Nodes = run.Status(group.Settings.Name).Select(node => new
            {
                NodeId = node.Id.ToString(),
                Role = Word($"{node.Role}"),
                Health = Word($"{node.Health}"),
                node.Term,
                node.LastIndex,
                node.CommitIndex,
                node.LastApplied,
            }),
            Faults = FaultsOf(group.Settings.Name),
            Violations = group.Violations.Select(violation => violation.ToString()),
        }),
        Pending = PendingTable.Rows(run),
    };

    private static string KnownName(string command) => command.ToLowerInvariant() switch
    {
        "write" => "set",
        "read" => "get",
        var name => name,
    };

    private WatchedStep Watch(string[] words) => words switch
    {
        ["step"] => Step(1),
        ["step", var word] when word.IsWord("message") =>
            StepWatcher.Watch(
                run.World, () => Require(run.World.StepMessage(), "no message arrives: none is in flight, or its receiver is down")),

        // A bare number counts events, although it could name a node.
        ["step", var what] when !char.IsAsciiDigit(what.FirstOrDefault()) && NodeId.TryParse(what, out NodeId node) =>
            StepWatcher.Watch(run.World, () => Require(run.World.StepNode(run.Node(_group, node)), $"nothing happens to {node}")),
        ["step", var count] => Step(Number(count, MaxSteps)),
        ["until", var text] => Until(text),
        _ => StepWatcher.Watch(run.World, () => GoOn(words)),
    };

    private void GoOn(string[] words)
    {
        switch (words)
        {
            case ["deliver", .. { Length: > 0 } ids]:
                Each(ids, id => new WorldCommand.Deliver(GroupOf(id), id));
                break;
            case ["drop", .. { Length: > 0 } ids]:
                Each(ids, id => new WorldCommand.Drop(GroupOf(id), id));
                break;
            case ["delay", var id]:
                Each([id], each => new WorldCommand.Hold(GroupOf(each), each, IWorldStepping.LongestHold));
                break;
            case ["delay", var id, var by]:
                Each([id], each => new WorldCommand.Hold(GroupOf(each), each, HoldTime(by)));
                break;
            case ["duplicate", .. { Length: > 0 } ids]:
                Each(ids, id => new WorldCommand.Duplicate(GroupOf(id), id));
                break;
            case ["set", var key, var value]:
                Set(Leader(), key, value);
                break;
            case ["set", var key, var value, var node]:
                Set(Node(node), key, value);
                break;
            case ["get", var key]:
                Get(Leader(), key);
                break;
            case ["get", var key, var node]:
                Get(Node(node), key);
                break;
            default:
                run.Do(Command(words));
                break;
        }
    }

    private WorldCommand Command(string[] words) => words switch
    {
        ["fire", var node] => new WorldCommand.Fire(_group, Node(node).Number),
        ["crash", var node] => Process(Node(node), ProcessAction.Crash),
        ["restart", var node] => Process(Node(node), ProcessAction.Restart),
        ["pause", var node] => Process(Node(node), ProcessAction.Pause),
        ["resume", var node] => Process(Node(node), ProcessAction.Resume),
        ["campaign", var node] => new WorldCommand.Campaign(_group, Node(node).Number, false),
        ["stepdown", var node] => new WorldCommand.StepDown(_group, Node(node).Number),
        ["snapshot", var node] => new WorldCommand.TakeSnapshot(_group, Node(node).Number),
        ["isolate", var node] => new WorldCommand.Isolate(_group, Node(node).Number),
        ["partition", .. { Length: > 0 } sides] =>
            new WorldCommand.Partition(_group, [.. sides.Select(side => side.Split(',').Select(node => Node(node).Number).ToArray())]),
        ["cut", var from, var to] => new WorldCommand.Cut(_group, Node(from).Number, Node(to).Number, false),
        ["mend", var from, var to] => new WorldCommand.Mend(_group, Node(from).Number, Node(to).Number, false),
        ["heal"] => new WorldCommand.Heal(_group),
        _ => throw CommandException.Usage($"'{string.Join(' ', words)}' is not a valid command here", "'help' lists the commands"),
    };

    private WorldCommand.Process Process(NodeId node, ProcessAction action) => new(_group, node.Number, action);

    private void Each(IEnumerable<string> ids, Func<long, WorldCommand> choice)
    {
        foreach (string text in ids)
        {
            long id = Number(text, long.MaxValue);
            PendingEvent? pending = run.World.FindPending(id);
            WorldCommand command = choice(id);
            run.Do(command);
            string done = command switch
            {
                WorldCommand.Drop => "lost",
                WorldCommand.Hold => "delayed",
                WorldCommand.Duplicate => "duplicated:",
                _ => "delivered",
            };
            terminal.Line($"{done} {text}: {Terminal.Clean(PendingStep.Of(pending!).What)}");
        }
    }

    private string GroupOf(long id) => run.World.FindPending(id)?.Group
        ?? throw new LabException(LabFailure.NotFound, $"event {id} is not pending");

    private static TimeSpan HoldTime(string text) =>
        DurationArgument.Parse(
            "the time", text, "ms", "above 0 and at most 1h, for example 50ms", DurationArgument.UpTo(IWorldStepping.LongestHold));

    private void Set(NodeId node, string key, string value)
    {
        RequireKeys();
        ReadOnlyMemory<byte> command = Made(() => KeyValueCommand.Set(key, ValueArgument.Parse(value).GetRawText()));
        run.Do(
            new WorldCommand.Propose(_group, node.Number, command.ToArray()),
            proposed: answer => _answers.Add($"set {key} at {node}: {answer.Outcome}{(answer.Index > 0 ? $", index {answer.Index}" : "")}"));
    }

    private void Get(NodeId node, string key)
    {
        RequireKeys();
        ReadOnlyMemory<byte> query = Made(() => KeyValueQuery.Get(key));
        run.Do(
            new WorldCommand.Read(_group, node.Number, query.ToArray(), ReadConsistency.Linearizable, default, 0),
            read: answer => _answers.Add($"get {key} at {node}: " + (answer.Outcome == ReadOutcome.Answered
                ? ResultWords(KeyValueResult.Parse(answer.Result))
                : $"{answer.Outcome}")));
    }

    /// <summary>Rejects groups that replicate another state machine, which would not understand the command.</summary>
    private void RequireKeys()
    {
        string machine = run.StateMachineOf(_group);
        if (machine != StateMachineRegistry.KeyValue)
        {
            throw new LabException(LabFailure.Conflict, $"group '{_group}' replicates '{machine}', which has no keys");
        }
    }

    private static string ResultWords(KeyValueResult result) =>
        result.Status == KeyValueStatus.Ok ? result.Value ?? "" : $"{result.Status}";

    private static ReadOnlyMemory<byte> Made(Func<ReadOnlyMemory<byte>> make)
    {
        try
        {
            return make();
        }
        catch (ArgumentException failure)
        {
            throw CommandException.Usage(failure.Message);
        }
    }

    private WatchedStep Step(long count) =>
        StepWatcher.Repeat(
            run.World, count, () => run.World.Step() ? true : throw new LabException(LabFailure.TimedOut, "no more events are pending"));

    private WatchedStep Until(string text)
    {
        if (!DurationArgument.TryParse(text, "s", out TimeSpan time) || time < run.World.Now)
        {
            throw CommandException.Usage(
                $"the time is '{text}'; it must be {run.World.Now.TotalSeconds:F6} s or later",
                "to go back, open the file again with --until");
        }

        StepWatcher watcher = new(run.World);
        run.World.RunUntil(time);
        return watcher.End(run.World);
    }

    private NodeId Node(string text) => text.IsWord(NodeArgument.Leader) ? Leader()
        : NodeId.TryParse(text, out NodeId node) ? run.Node(_group, node).Id
        : throw CommandException.Usage($"'{text}' is not a node", "a node is n1, n2, ..., or leader");

    private NodeId Leader() => run.Group(_group).Leader?.Id
        ?? throw new LabException(LabFailure.Unavailable, $"group '{_group}' has no leader just now");

    private static long Number(string text, long most) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) && number >= 1 && number <= most
            ? number
            : throw CommandException.Usage($"'{text}' is not a number from 1 to {most}");

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new LabException(LabFailure.TimedOut, otherwise);
        }
    }
}
