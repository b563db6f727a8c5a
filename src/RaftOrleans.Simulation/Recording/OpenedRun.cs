using System.Text.Json;

namespace RaftOrleans.Lab;

/// <summary>A saved run that a user continues by hand. Time stands still between commands, and all of them are recorded.</summary>
public sealed class OpenedRun
{
    private readonly RunRecording _origin;
    private readonly CommandRunner _runner;
    private readonly List<RecordedCommand> _commands;

    private OpenedRun(RunRecording origin, TimeSpan? until, StateMachineRegistry machines, TextWriter? text)
    {
        _origin = origin;
        _commands = [.. origin.Commands.Where(command => until is null || command.At <= until)];
        (World, _runner) = origin.Begin(machines, text, null);
        Breaks.None.Finish(breaks => RunRecording.ReplayAsync(World, _runner, _commands, breaks));
        if (until is { } time && time < origin.Time)
        {
            World.RunUntil(time);
            return;
        }

        // A recording may end between two events of one time.
        Breaks.None.Finish(breaks => RunRecording.AdvanceAsync(World, origin.Events, origin.Time, breaks));
        if (until is { } later)
        {
            World.RunUntil(later);
        }
    }

    /// <summary>The world.</summary>
    public World World { get; }

    /// <summary>Its groups by name.</summary>
    public IReadOnlyDictionary<string, SimulatedGroup> Groups => _runner.Groups;

    /// <summary>The recording of the run so far.</summary>
    public RunRecording Recording => _origin with
    {
        Commands = [.. _commands],
        Events = World.Events,
        Time = World.Now,
        EventHash = FailingRun.HashText(World.Log.Hash),
    };

    /// <summary>Opens a recording.</summary>
    /// <param name="until">The moment; null for the end.</param>
    /// <param name="machines">The state machines that its groups were made with; null for those of this project.</param>
    /// <param name="text">Receives a line per event, or null.</param>
    /// <exception cref="LabException">The recording does not fit.</exception>
    public static OpenedRun Open(
        RunRecording recording, TimeSpan? until = null, StateMachineRegistry? machines = null, TextWriter? text = null) =>
        new OpenedRun(recording, until, machines ?? new StateMachineRegistry(), text);

    /// <summary>Opens a run of the search. Its clients and faults go on, and it is healed at the end of its faults.</summary>
    /// <param name="until">The moment; null for that of its violation, or the end of its faults where it has none.</param>
    public static OpenedRun Open(FailingRun run, TimeSpan? until = null, TextWriter? text = null) =>
        Open(RunRecording.Of(run), until ?? run.End, null, text);

    /// <summary>Opens a file: a recording, or a run of the search.</summary>
    /// <param name="until">The moment, or null.</param>
    /// <exception cref="LabException">It is neither.</exception>
    public static OpenedRun Open(string json, TimeSpan? until = null, TextWriter? text = null) => IsOfSearch(json)
        ? Open(FailingRun.Parse(json), until, text)
        : Open(RunRecording.Parse(json), until, null, text);

    /// <summary>A group.</summary>
    /// <exception cref="LabException">There is no such group.</exception>
    public SimulatedGroup Group(string name) => Groups.TryGetValue(name, out SimulatedGroup? group)
        ? group
        : throw new LabException(LabFailure.NotFound, $"there is no group '{name}'");

    /// <summary>The name of what a group replicates.</summary>
    /// <exception cref="LabException">There is no such group.</exception>
    public string StateMachineOf(string group) => _runner.MachineOf(Group(group).Settings.Name);

    /// <summary>A node.</summary>
    /// <exception cref="LabException">There is no such node.</exception>
    public SimulatedNode Node(string group, NodeId node) => SimulatedLabGroup.FindNode(Group(group), node);

    /// <summary>The status of a group.</summary>
    /// <exception cref="LabException">There is no such group.</exception>
    public IReadOnlyList<NodeStatus> Status(string group) => [.. Group(group).Nodes.Select(node => SimulatedStatus.Of(node, World.Now))];

    /// <summary>The log of a node, as far as it is kept.</summary>
    /// <exception cref="LabException">There is no such node.</exception>
    public IReadOnlyList<LogLine> Log(string group, NodeId node) =>
        SimulatedStatus.LogOf(Node(group, node), Group(group).Settings.StateMachine(), 1, int.MaxValue);

    /// <summary>Does something and records it.</summary>
    /// <param name="command">What; its group and nodes must exist.</param>
    /// <exception cref="LabException">It cannot be done; nothing has happened.</exception>
    public void Do(WorldCommand command, Action<ProposalAnswer>? proposed = null, Action<ReadAnswer>? read = null)
    {
        RecordedCommand recorded = new(World.Events, World.Now, command);
        SimulatedStepping.Check(World, Groups, command);
        try
        {
            _runner.Run(command, proposed, read);
        }
        catch (Exception e) when (e is ArgumentException or KeyNotFoundException)
        {
            throw new LabException(LabFailure.Invalid, MachineFailures.ReasonOf(e), e);
        }

        _commands.Add(recorded);
    }

    private static bool IsOfSearch(string json)
    {
        try
        {
            JsonUnicode.Check(json);
            using JsonDocument document = JsonDocument.Parse(
                json, new JsonDocumentOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            return document.RootElement.ValueKind == JsonValueKind.Object
                && document.RootElement.TryGetProperty(nameof(FailingRun.Plan), out _);
        }
        catch (JsonException e)
        {
            throw new LabException(LabFailure.Invalid, $"neither a recording nor a run of the search: {JsonProblem.Describe(e, json)}", e);
        }
    }
}
