using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>How a group is made.</summary>
public sealed record GroupSpecification
{
    /// <summary>The name of the group that is meant where none is named.</summary>
    public const string DefaultName = "default";

    /// <summary>Most nodes a group may have.</summary>
    public const int MaxNodes = 99;

    /// <summary>Most characters of a group's name.</summary>
    public const int MaxNameLength = 64;

    /// <summary>Most entries of a log with which a node begins.</summary>
    public const int MaxLogEntries = 1_000_000;

    /// <summary>Its name: 1 to 64 letters (a-z, A-Z), digits, <c>-</c>, <c>_</c> or <c>.</c>, a letter or digit first.</summary>
    public required string Name { get; init; }

    /// <summary>How many nodes; 1 to 99, default 3.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>How its nodes behave.</summary>
    public RaftOptions Options { get; init; } = RaftOptions.Default;

    /// <summary>The state machine it replicates: a name of <see cref="StateMachineRegistry"/>. Default the key-value store.</summary>
    public string StateMachine { get; init; } = StateMachineRegistry.KeyValue;

    /// <summary>Whether the REST API, the console and the dashboard call its nodes 1, 2, 3 instead of n1, n2, n3. Default false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NumberedNodes { get; init; }

    /// <summary>A known bug of its nodes or hosts: number or name of a <see cref="Simulation.BrokenRule"/>.</summary>
    /// <remarks>Grains have it only in a scenario or test.</remarks>
    public string? BrokenRule { get; init; }

    /// <summary>
    /// Initial logs by node number from 1, as the term of each entry. Terms never fall along a log, equal positions hold equal entries, and
    /// every node begins in the highest term of all logs. Grains have them only in a scenario or test.
    /// </summary>
    public IReadOnlyDictionary<int, IReadOnlyList<long>>? Logs { get; init; }

    /// <summary>Names a setting that only the simulated world supports outside scenarios and tests, or null.</summary>
    public string? SimulatedOnly => BrokenRule is not null ? "break a rule" : Logs is not null ? "begin with a log" : null;

    /// <summary>How the name of a scenario's group begins. A group that was kept has it too.</summary>
    internal const string ScenarioPrefix = "scenario-";

    /// <summary>Whether the group belongs to the run of a scenario, and is deleted when its <see cref="IRunWatch"/> falls silent.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsTemporary { get; init; }

    /// <summary>Set for a group of grains that is held from its start. Only such a group can have initial logs or a bug.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal long? ExactSeed { get; init; }

    /// <summary>Stands for the quorums that its variant had at its creation. A rebuilt class may keep its name and have others.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ulong? QuorumsMark { get; init; }

    /// <summary>The bug that its grains have, or null.</summary>
    internal BrokenRule? PlantedBug => ExactSeed is null || BrokenRule is null ? null : Simulation.BrokenRule.Find(BrokenRule);

    /// <summary>Completes "only the simulator can"; null if grains can be such a group.</summary>
    internal string? BeyondGrains =>
        BrokenRule is not null && Simulation.BrokenRule.Find(BrokenRule) is { NeedsSimulator: true } bug ? $"plant {bug.Name}" : null;

    /// <summary>The loss, delay and jitter of all links of a scenario's group. Faults come on top, and a heal leaves it as it is.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal LinkFaults? Network { get; init; }

    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal NetworkLayout? Layout { get; init; }

    /// <summary>Whether simulated nodes with initial logs may vote at once. In the saved runs of earlier releases they wait.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool BeginsWithoutPromises { get; init; }

    /// <summary>Checks every part.</summary>
    /// <returns>One line per invalid part: its name, its value, the allowed range. Empty when all is valid.</returns>
    public IReadOnlyList<string> Validate()
    {
        List<string> errors = [];
        if (!IsName(Name))
        {
            errors.Add(
                $"group name is '{Name}'; it must be 1 to {MaxNameLength} letters, digits, '-', '_' or '.', "
                + "and begin with a letter or digit");
        }

        if (Nodes is < 1 or > MaxNodes)
        {
            errors.Add($"the number of nodes is {Nodes}; it must be 1 to {MaxNodes}");
        }

        errors.AddRange(Options.Validate());
        errors.AddRange(Network?.Validate() ?? []);
        if (BrokenRule is not null && Simulation.BrokenRule.Find(BrokenRule) is null)
        {
            errors.Add(
                $"broken rule is '{BrokenRule}'; it must be a number from 1 to {Simulation.BrokenRule.All.Count} or a name: "
                + string.Join(", ", Simulation.BrokenRule.All.Select(rule => rule.Name)));
        }

        foreach ((int node, IReadOnlyList<long> terms) in Logs ?? new Dictionary<int, IReadOnlyList<long>>())
        {
            CheckLog(node, terms, errors);
        }

        return errors;
    }

    /// <param name="typed">The name of a variant as a user has typed it, or null.</param>
    internal GroupSpecification WithVariant(string? typed) => this with { Options = Options with { Variant = KnownVariants.Read(typed) } };

    /// <summary>Why its nodes must not start with the variants of this process; null if they may.</summary>
    internal string? WhyNotVariant() => KnownVariants.Find(Options.Variant) switch
    {
        null => KnownVariants.WhyNot(Options.Variant),
        var variant when QuorumsMark is null || QuorumsMark == variant.Mark() => null,
        _ => $"the variant '{Options.Variant}' has other quorums than when the group was created, which could lose committed entries; "
            + "load the earlier build, or delete the group",
    };

    private void CheckLog(int node, IReadOnlyList<long>? terms, List<string> errors)
    {
        if (node < 1 || node > Nodes)
        {
            errors.Add($"there is a log for node {node}; the node must be 1 to {Nodes}");
        }

        if (terms is null)
        {
            errors.Add($"the log of node {node} is missing");
            return;
        }

        if (terms.Count > MaxLogEntries)
        {
            errors.Add($"the log of node {node} has {terms.Count} entries; the maximum is {MaxLogEntries}");
        }

        for (int i = 0; i < terms.Count; i++)
        {
            long least = i == 0 ? 1 : terms[i - 1];
            if (terms[i] < least)
            {
                errors.Add($"entry {i + 1} in the log of node {node} has term {terms[i]}; the term must be {least} or more");
            }
        }
    }

    private static bool IsName(string? name) =>
        name is { Length: > 0 and <= MaxNameLength } && char.IsAsciiLetterOrDigit(name[0])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');
}
