namespace RaftOrleans.Lab;

/// <summary>Events as sentences, the same in the dashboard and in the console.</summary>
public static class StorySentences
{
    /// <param name="members">The group's members, which decide whether a side of the network is a majority.</param>
    public static string Of(LabEvent line, Membership members) => (line.Kind, line.Name) switch
    {
        (LabEventKind.Network, "Cut") => $"The link {line.Details} is cut",
        (LabEventKind.Network, "Mended") => $"The link {line.Details} works again",
        (LabEventKind.Network, "Clogged") => $"Messages are held back on the link {line.Details}",
        (LabEventKind.Network, "Released") => $"The link {line.Details} is released, and its held-back messages arrive",
        (LabEventKind.Network, "LinkSet") => $"The link {line.Details}",
        (LabEventKind.Network, "Healed") => $"The network is healed, and {line.Details}",
        (LabEventKind.Network, "Partitioned") when line.Details.EndsWith(" isolated", StringComparison.Ordinal) =>
            line.Details.Replace(" isolated", " is isolated from the other nodes", StringComparison.Ordinal),
        (LabEventKind.Network, "Partitioned") =>
            $"The network is split: {string.Join(" | ", line.Details.Split(" | ").Select(side => Side(side, members)))}",
        (LabEventKind.Group, "Deleted") => "The group was deleted",
        (LabEventKind.Group, "Created") => $"The group begins with {(line.Details == "1 nodes" ? "1 node" : line.Details)}",
        (LabEventKind.Node, nameof(TraceKind.VoteGranted) or nameof(TraceKind.VoteReceived)) =>
            line.Details.Replace(": PreVote", " (pre-vote)", StringComparison.Ordinal),
        (LabEventKind.Node, nameof(TraceKind.RoleChanged) or nameof(TraceKind.TermChanged) or nameof(TraceKind.TransferEnded)
            or nameof(TraceKind.ElectionStarted) or nameof(TraceKind.AppendRefused) or nameof(TraceKind.VoteRefused))
            when line.Details.Split(": ", 2) is [var what, var why] => WithReason(line.Name, what, why),
        (LabEventKind.Process, "Started" or "Restarted") => line.Details.Split([": ", ", "], 3, StringSplitOptions.None) switch
        {
            [var what, "restart 1", var how] => $"{what} {how}",
            [var what, var count, var how] when count.Split(' ') is ["restart", var times] =>
                $"{what} {how}; it has now restarted {(times == "2" ? "twice" : $"{times} times")}",
            [var what, var count, var how] => $"{what} {how} ({count})",
            var parts => string.Join(' ', parts),
        },
        _ => line.Details,
    };

    private static string WithReason(string eventName, string what, string why)
    {
        // A candidate gives what it does next as its reason, which is no cause.
        if (why.Split(' ', 3) is ["it", "starts" or "asks", _])
        {
            return $"{what} and {why["it ".Length..]}";
        }

        // The names come from the text, because a numbered node is written "node 1" there.
        string node = what.Split(' ') is ["node", var number, ..] ? $"node {number}" : what.Split(' ')[0];
        string peer = what.Split(" vote for ") is [_, var candidate] ? candidate : "an old leader";
        if (why.Split(' ', 2) is ["PreVote", var reason])
        {
            (what, why) = ($"{what} (pre-vote)", reason);
        }

        string cause = NodeReasons.Reword(why, eventName, node, peer) ?? why;
        return cause.StartsWith($"{node} ", StringComparison.Ordinal)
            ? $"{what}, because it{cause[node.Length..]}"
            : $"{what}, because {cause}";
    }

    /// <summary>A side of the network, marked if it is a majority, which can elect a leader and commit.</summary>
    private static string Side(string side, Membership members)
    {
        // The side may be a text about the shape of the partition. A numbered node is written "node 1".
        string[] names = side.Split(',', StringSplitOptions.TrimEntries);
        NodeId[] nodes =
        [
            .. names.Select(static name => name.Replace("node ", "", StringComparison.Ordinal))
                .Select(static name => NodeId.TryParse(name, out NodeId node) ? node : NodeId.None),
        ];
        return nodes.Contains(NodeId.None) ? side
            : $"{string.Join(", ", names)}{(GroupMembers.IsMajority(members, nodes) ? " (a majority)" : nodes.Length == 1 ? " (alone)" : "")}";
    }
}
