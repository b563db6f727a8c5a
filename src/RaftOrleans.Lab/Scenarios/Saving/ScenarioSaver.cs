using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>Turns the journal of a group into a scenario file.</summary>
internal static class ScenarioSaver
{
    private const int MaxExpectedValues = 10;
    private const int MaxExpectationLength = 130;

    /// <exception cref="LabException">The group is missing or too large, or there is nothing to save.</exception>
    public static async Task<SavedScenario> SaveAsync(ILab lab, string name, CancellationToken cancellation = default)
    {
        ILabGroup group = lab.Group(name);
        GroupStatus status = await group.GetStatusAsync(cancellation);
        IJournalOwner owner = group as IJournalOwner ?? throw new LabException(LabFailure.Conflict, "this world does not record actions");
        JournalContent journal = await owner.ReadJournalAsync(cancellation);
        WorldCommand[] recorded = await RecordedAsync(lab, name, cancellation);
        List<string> omitted = await Omissions.FindAsync(group, status, journal, recorded, cancellation);
        omitted.AddRange(lab is SimulatedLab { IsOpened: true } ? ["the actions of the run that was opened"] : []);
        ILookup<string?, GroupAction> byOmission = ActionMerger.Merge(journal.Actions)
            .Where(static action => action.Options is null || action.Options != action.OldOptions)
            .ToLookup(action => Omissions.Of(action, status.StateMachine));
        omitted.AddRange(byOmission.Where(static kind => kind.Key is not null).Select(static kind => $"{kind.Key} ({kind.Count()})"));
        GroupAction[] actions = [.. byOmission[null]];

        int size = status.Nodes.Count - actions.Count(static action => action.Kind == ActionKind.AddNode);
        if (size > Scenario.MaxNodes)
        {
            throw new LabException(LabFailure.Conflict, $"group '{name}' has {size} nodes; a scenario has at most {Scenario.MaxNodes}");
        }

        RaftOptions current = await group.GetOptionsAsync(cancellation);
        RaftOptions options = actions.Select(static action => action.OldOptions).OfType<RaftOptions>().FirstOrDefault(current);
        SavedSteps steps = new(size, options, actions, lab.Now, status.IsHeld);
        if (steps.ActionsOverLimit > 0)
        {
            omitted.Add($"the last actions ({steps.ActionsOverLimit}), because a file has at most {Scenario.MaxSteps} steps and 1 MB");
        }

        if (steps.Steps.Count == 0)
        {
            string missing = string.Concat(omitted.Select(static what => $". Not saved: {what}"));
            throw new LabException(LabFailure.Conflict, $"group '{name}' has no faults or writes to save{missing}");
        }

        bool isByHand = actions.Any(static action => action.Kind == ActionKind.ByHand);
        bool isWhole = !journal.IsFull && steps.ActionsOverLimit == 0;
        bool expectsValues = isWhole && !isByHand && CanRead(status, await group.GetNetworkAsync(cancellation));
        bool changesMembers = isWhole && actions.Any(static action => action.Kind == ActionKind.Members);
        string[] voters = changesMembers ? Voters(status, steps) : [];
        if (voters is [] && actions.Any(static action => action is { Kind: ActionKind.Members, Nodes: [[_, ..], ..] }))
        {
            omitted.Add("whether the new members have become voters, which a replay can check only with a leader at its end");
        }

        string[] lines =
        [
            .. omitted.Select(static what => $"# Not saved: {what}."),
            .. Header(name, size, options, recorded),
            .. isByHand ? ["byHand: true"] : (string[])[],
            "steps:",
            .. steps.Steps.Select(static step => $"  - {step}"),
            "expect:",
            "  - safety: holds",
            .. voters,
            .. Expectations(expectsValues ? steps.FinalWrites : []),
        ];
        return new SavedScenario(string.Join('\n', lines) + "\n", steps.Steps.Count, omitted, status.Variant);
    }

    private static IEnumerable<string> Header(string name, int size, RaftOptions options, WorldCommand[] recorded)
    {
        string[] changed = ChangedOptions(RaftOptions.Default, options);
        string? variant = options.Variant is { } chosen ? $"variant: {Text(chosen)}" : null;
        yield return $"title: Saved session of group {name}";
        yield return $"group: {Map($"nodes: {size}", variant, changed is [] ? null : $"options: {Map(changed)}")}";
        if (recorded is [WorldCommand.CreateGroup { Specification.BrokenRule: { } bug }, ..])
        {
            yield return $"rules: {{ broken: {BrokenRule.Find(bug)!.Name} }}";
        }
    }

    /// <summary>Whether a new member catches up can depend on the winner of an election, so a replay checks the result.</summary>
    private static string[] Voters(GroupStatus status, SavedSteps steps) =>
        !status.Leader.IsNone && status.Node(status.Leader) is { HasSettledMembership: true } leader
            ? [$"  - voters: {steps.NamesOf(leader.Membership!.Voters)}"]
            : [];

    private static IEnumerable<string> Expectations(IEnumerable<SavedWrite> writes) => writes
        .Select(static write => $"  - value: {Map($"key: {write.Key}", write.Value is null ? "absent: true" : $"is: {write.Value}")}")
        .Where(static line => line.Length <= MaxExpectationLength)
        .Take(MaxExpectedValues);

    /// <summary>Whether the replay will certainly answer reads at its end.</summary>
    private static bool CanRead(GroupStatus status, NetworkStatus network) =>
        network.Links.All(static link => link is { Blocked: MessageTypes.None, Faults.Drop: 0 })
        && status.Nodes.All(static node => node.Disk == DiskFaults.None)
        && !status.Leader.IsNone
        && QuorumLack.ForCalls(status) is null;

    /// <summary>The simulator's commands to a group since its creation; none if there is no recording.</summary>
    private static async Task<WorldCommand[]> RecordedAsync(ILab lab, string group, CancellationToken cancellation)
    {
        try
        {
            RunRecording run = await lab.Stepping.GetRecordingAsync(cancellation);
            WorldCommand[] commands = [.. run.Commands.Select(static one => one.Command).Where(command => command.Group == group)];
            return commands[(Array.FindLastIndex(commands, static command => command is WorldCommand.DeleteGroup) + 1)..];
        }
        catch (LabException)
        {
            return [];
        }
    }
}

/// <summary>The faults and writes of a group as a scenario.</summary>
/// <param name="Text">The scenario file.</param>
/// <param name="Steps">The number of its steps.</param>
/// <param name="NotSaved">What has happened to the group and is missing from the file.</param>
/// <param name="Variant">The variant of Raft that the file names; null for standard Raft.</param>
internal sealed record SavedScenario(string Text, int Steps, IReadOnlyList<string> NotSaved, string? Variant = null);
