using static RaftOrleans.Lab.SavedYaml;

namespace RaftOrleans.Lab;

/// <summary>Writes the part of a session in which its group stood still, and a user stepped it by hand.</summary>
internal sealed class HandStepWriter(SavedRoles roles)
{
    /// <summary>Less time does not change what a node decides.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(10);

    private TimeSpan? _time;

    /// <summary>Whether a step by hand follows an action, with no new hold in between.</summary>
    public static bool ContinuesAfter(IReadOnlyList<GroupAction> actions, int place) =>
        actions.Skip(place + 1)
            .FirstOrDefault(static later => later.Kind is ActionKind.Hold or ActionKind.ByHand)?.Kind == ActionKind.ByHand;

    public void Begin() => _time = null;

    /// <param name="options">Those in force. Some make a node look at its clock, and the time of the steps then has to pass for it.</param>
    public IEnumerable<string> Write(GroupAction action, RaftOptions options)
    {
        HandMove move = action.Move!;
        TimeSpan passed = move.Time - (_time ??= move.Time);
        if (passed >= Noticeable && (options.LeaderStickiness || options.CheckQuorum || options.Leases))
        {
            _time = move.Time;
            yield return $"clock: {Map("node: all", $"offset: {Math.Ceiling(passed.TotalMilliseconds)}ms")}\n    add: true";
        }

        string node = roles.Name(action.Nodes[0][0]);
        string? by = move.Verb == MessageVerb.Delay && move.By != IWorldStepping.LongestHold ? $"by: {Time(move.By)}" : null;
        yield return move.Kind switch
        {
            PendingKind.Message => MoveSteps.OfMessage(move.Verb, roles.Name(action.Nodes[1][0]), node, move.Type, move.Which, by),
            PendingKind.DiskSync => $"sync: {node}",
            _ => $"fire: {node}",
        };
    }

    /// <summary>The answer to a write comes with later steps, if at all.</summary>
    public string Write(GroupAction action, SavedWrite write)
    {
        NodeId via = action.Nodes is [[var asked]] ? asked : action.Leader;
        return $"{write.Verb}: {Map([.. write.Fields, via.IsNone ? null : $"via: {roles.Name(via)}", "background: true"])}";
    }
}
