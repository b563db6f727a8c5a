using System.Text.Json;
using RaftOrleans.Storage;

namespace RaftOrleans.Client;

/// <summary>A group as the disks in a data directory show it, without a host.</summary>
internal sealed class StoredGroup
{
    private static readonly StateMachineRegistry Machines = new();

    private readonly Dictionary<NodeId, PersistentState> _disks;
    private readonly IReadOnlyDictionary<NodeId, long>? _committed;
    private readonly string _machine;
    private readonly bool _isNumbered;

    private StoredGroup(string name, IReadOnlyDictionary<NodeId, StoredNode> nodes, GroupSpecification? specification, string? machine)
    {
        Name = name;
        Nodes = nodes;
        _isNumbered = specification?.NumberedNodes == true;
        _machine = machine ?? specification?.StateMachine ?? StateMachineRegistry.KeyValue;
        _disks = nodes.Where(node => node.Value.State is not null).ToDictionary(node => node.Key, node => node.Value.State!);
        Membership? first = specification is null ? null : Membership.Of(Enumerable.Range(1, specification.Nodes).Select(NodeId.Of));
        _committed = CommittedOnDisk.Find(_disks, first);
    }

    public string Name { get; }

    /// <summary>Its nodes that have a disk in the directory, in order.</summary>
    public IReadOnlyDictionary<NodeId, StoredNode> Nodes { get; }

    /// <summary>Whether the commit index is known, which takes the disks of all voters.</summary>
    public bool IsCommitKnown => _committed is not null;

    /// <summary>Finds the groups of a directory.</summary>
    /// <param name="found">The contents of the directory.</param>
    /// <param name="machine">The state machine of the groups, or null for the one that the directory names.</param>
    public static IReadOnlyList<StoredGroup> AllOf(LogInspection found, string? machine)
    {
        if (machine is not null)
        {
            machine = Machines.Names.FirstOrDefault(machine.IsWord)
                ?? throw CommandException.Usage($"--machine is '{machine}'; it must be one of {string.Join(", ", Machines.Names)}");
        }

        if (found.Nodes.FirstOrDefault(static node => !IsOfNode(node.Name)) is { } other)
        {
            throw CommandException.Usage($"{found.Path} holds a log named '{other.Name}'; this command reads only those of nodes, such as default/n1");
        }

        List<GroupSpecification> specifications = [.. found.Documents.Values.Select(SpecificationIn).OfType<GroupSpecification>()];
        return
        [
            .. found.Nodes.GroupBy(node => node.Name[..node.Name.LastIndexOf('/')], StringComparer.Ordinal).Select(group => new StoredGroup(
                group.Key,
                new SortedDictionary<NodeId, StoredNode>(group.ToDictionary(IdOf)),
                specifications.Find(specification => specification.Name == group.Key),
                machine)),
        ];
    }

    public string NameOf(NodeId node) => _isNumbered ? NumberedNodes.Member(node.ToString()) : node.ToString();

    /// <summary>The commit index of a node, or null where it is not known.</summary>
    public long? CommitIndexOf(NodeId node) => _committed is not null && _committed.TryGetValue(node, out long index) ? index : null;

    /// <summary>The entries of a node's log, in order.</summary>
    public IEnumerable<LogFileEntry> LogOf(NodeId node)
    {
        IStateMachine words = Machines.Create(_machine);
        long? committed = CommitIndexOf(node);
        return _disks[node].Entries.Select(entry =>
            LogFileEntry.From(LogLines.Of(entry, words, entry.Index <= committed)) with { Committed = committed is null ? null : entry.Index <= committed });
    }

    /// <summary>A node's log with its term, vote and state. Where the commit index is not known, all entries count as committed.</summary>
    /// <exception cref="CommandException">The state is not one of this state machine.</exception>
    public async Task<LogFile> FileOfAsync(NodeId node)
    {
        PersistentState disk = _disks[node];
        IStateMachine machine = Machines.Create(_machine);
        try
        {
            StateReplay.Run(disk, CommitIndexOf(node) ?? disk.LastIndex, machine);
        }
        catch (Exception failure) when (failure is InvalidDataException or FormatException)
        {
            throw CommandException.Failed(
                Diagnostic.Because($"the snapshot of {Name}/{node} does not belong to '{_machine}'", failure.Message),
                "--machine names what the group replicates");
        }

        return new LogFile
        {
            NodeId = node.ToString(),
            CurrentTerm = disk.HardState.Term,
            VotedFor = disk.HardState.VotedFor.IsNone ? null : disk.HardState.VotedFor.ToString(),
            CommitIndex = CommitIndexOf(node),
            Log = [.. LogOf(node)],
            StateMachine = await WholeState.ReadAsync(
                new StateMachineCatalog(Machines), _machine, query => Task.FromResult(machine.Query(query))) ?? new Dictionary<string, JsonElement>(),
        };
    }

    private static bool IsOfNode(string name) => name.LastIndexOf('/') is >= 0 and var slash
        && NodeId.TryParse(name[(slash + 1)..], out NodeId id) && $"{id}" == name[(slash + 1)..] && id.Incarnation == 0;

    private static NodeId IdOf(StoredNode node) =>
        NodeId.Parse(node.Name[(node.Name.LastIndexOf('/') + 1)..]) with { Incarnation = node.Owner };

    /// <summary>The specification of a group, or null: a silo that is alone keeps it in a document beside the disks.</summary>
    private static GroupSpecification? SpecificationIn(ReadOnlyMemory<byte> document)
    {
        try
        {
            JsonUnicode.Check(document.Span);
            return JsonDocument.Parse(document).RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("Group", out JsonElement group)
                && group.Deserialize<GroupSpecification>() is { Nodes: >= 1 and <= GroupSpecification.MaxNodes } specification
                ? specification
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
