namespace RaftOrleans.Lab;

/// <summary>Turns the calls in a journal back into the commands that users gave.</summary>
internal static class ActionMerger
{
    public static List<GroupAction> Merge(IEnumerable<GroupAction> calls) =>
    [
        .. calls.OrderBy(static call => call.Start).Index()
            .GroupBy(static call => call.Item.Request.Length > 0 ? call.Item.Request : $"#{call.Index}", static call => call.Item)
            .SelectMany(static request => MergeRequest([.. request]))
            .OrderBy(static action => action.Start),
    ];

    private static IEnumerable<GroupAction> MergeRequest(GroupAction[] calls)
    {
        GroupAction first = calls[0] with { End = calls[^1].End };
        if (Array.Find(calls, static call => call.Kind == ActionKind.Replace) is { } replacement)
        {
            return SplitReplacement(replacement with { End = first.End });
        }

        bool areAlike = calls.All(call => (SavedYaml.Key(call), call.Outcome) == (SavedYaml.Key(first), first.Outcome)
            && SavedYaml.Fields(call).SequenceEqual(SavedYaml.Fields(first)));
        return first switch
        {
            { Kind: ActionKind.Write } => [MergeAttempts(calls)],
            _ when !areAlike => calls,
            { Fault: LinkFault } => MergeLinks(first, [.. calls.Select(static call => (call.Nodes[0][0], call.Nodes[1][0]))]),
            { Fault: ProcessFault.Wipe } => calls,
            { Kind: ActionKind.Snapshot } or { Fault: MachineFault or NetworkFault.Isolate or ProcessFault { Result: not null } } =>
                [first with { Nodes = [[.. calls.Select(static call => call.Nodes[0][0])]] }],
            _ => calls,
        };
    }

    private static GroupAction MergeAttempts(GroupAction[] attempts)
    {
        if (Array.Find(attempts, static attempt => attempt.Outcome == ProposalOutcome.Applied) is { } applied)
        {
            return applied;
        }

        GroupAction failed = Array.Find(attempts, static attempt => attempt.Outcome == ProposalOutcome.Unknown) ?? attempts[0];
        return failed with { End = attempts[^1].End };
    }

    /// <summary>On a host, the control grain may have changed the members before the caller did.</summary>
    private static GroupAction[] SplitReplacement(GroupAction replace)
    {
        NodeId next = replace.Nodes[0].Concat(replace.Nodes[1]).Single();
        NodeId wiped = replace.Fault!.Nodes.Single();
        return
        [
            replace with { Kind = ActionKind.Fault, Fault = new ProcessFault.Wipe(wiped), Nodes = [[wiped]] },
            replace with { Kind = ActionKind.Fault, Fault = new ProcessFault.Restart(next), Nodes = [[next]], Leader = NodeId.None },
            replace with { Kind = ActionKind.Members, Fault = null, Leader = NodeId.None },
        ];
    }

    /// <summary>One action if the links are all those between two sets of nodes; otherwise one for each sender.</summary>
    private static IEnumerable<GroupAction> MergeLinks(GroupAction action, HashSet<(NodeId From, NodeId To)> links)
    {
        NodeId[] from = [.. links.Select(static link => link.From).Distinct()];
        NodeId[] to = [.. links.Select(static link => link.To).Distinct()];
        NodeId[] both = [.. from.Union(to)];
        if (links.Count > 1 && AreAllChanged(both, both))
        {
            return [action with { Nodes = [both, both] }];
        }

        return AreAllChanged(from, to)
            ? [action with { Nodes = [from, to] }]
            : links.GroupBy(link => link.From, link => link.To).Select(sender => action with { Nodes = [[sender.Key], [.. sender]] });

        bool AreAllChanged(NodeId[] senders, NodeId[] receivers) => senders.All(one => receivers.All(
            other => one == other || links.Contains((one, other))
                || (action.Fault is LinkFault { Link.OneWay: false } && links.Contains((other, one)))));
    }
}
