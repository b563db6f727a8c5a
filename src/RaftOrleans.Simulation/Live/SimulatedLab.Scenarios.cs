namespace RaftOrleans.Lab;

/// <content>Which groups a scenario is moving. That changes no event, so a recording does not have it.</content>
public sealed partial class SimulatedLab
{
    private readonly SortedSet<string> _kept = new(StringComparer.Ordinal);

    /// <summary>Leaves the group of a scenario that has ended to the user.</summary>
    internal Task KeepGroupAsync(string group) => InTurnAsync(() => { _kept.Add(group); });

    /// <summary>Only in a turn. No scenario moves the groups of an opened run any more.</summary>
    internal (bool NumberedNodes, bool IsOfScenario) FlagsOf(string group) =>
        (_runner.HasNumberedNodes(group), _runner.IsTemporary(group) && !IsOpened && !_kept.Contains(group));
}
