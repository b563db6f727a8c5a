namespace RaftOrleans.Simulation;

/// <summary>
/// Tries the real node with what a search has skipped (<see cref="MessageEffects"/>). The skipping is right only for a node that follows
/// Raft's rules, and whether it does is the question of the search.
/// </summary>
/// <remarks>
/// It works on the states of single nodes, which are far fewer than those of the group. So it also tries combinations that no order of
/// events brings about. That is on the safe side, because a doubt only makes the search repeat without skipping.
/// </remarks>
internal sealed class DetourAudit(ExploredNodes nodes, StepGraph graph, CancellationToken cancellation)
{
    /// <summary>A step that shows that skipping is wrong for this node, or null.</summary>
    public string? FindDoubt() => graph.Steps.Select(WhyUntrue).FirstOrDefault(static doubt => doubt is not null)
        ?? TryOmittedMessages()
        ?? TryLateNews();

    /// <summary>
    /// The answers to skipped messages are never delivered. That is harmless only if they claim nothing but what the disk holds.
    /// </summary>
    private static string? WhyUntrue(NodeStep step)
    {
        if (step.To is not { } node)
        {
            return $"{step.From.Id} fails when it {step.Input}";
        }

        KnownMessage? untrue = Array.Find(step.Sent, sent => !IsTrue(sent.Message, node, step.Input.Message));
        return untrue is null ? null : $"{node.Id} {step.Input}, and sends {untrue.Message} without a reason";
    }

    private static bool IsTrue(Message sent, ExploredNode node, Message? taken) => sent.Term == node.Term && sent switch
    {
        RequestVote => node.Disk.HardState.VotedFor == node.Id,
        RequestVoteReply { IsGranted: true } => node.Disk.HardState.VotedFor == sent.To,
        AppendEntries append => node.Role == Role.Leader && append.LeaderCommit <= node.CommitIndex
            && ExploredDisk.Holds(node.Disk.Entries, EndOf(append)),
        AppendEntriesReply { IsSuccess: true } reply => taken is AppendEntries append && append.Term == reply.Term
            && reply.Index <= EndOf(append).Index && ExploredDisk.Holds(node.Disk.Entries, EndOf(append)),
        _ => true,
    };

    private static LogPosition EndOf(AppendEntries append) => append.Entries.IsEmpty ? append.Previous : append.Entries.Span[^1].Position;

    /// <summary>Whether a state has nothing that is not in one of two others.</summary>
    private static bool AddsNothing(ExploredNode state, ExploredNode one, ExploredNode other) =>
        (state.HasRoleOf(one) || state.HasRoleOf(other)) && (state.HasLogOf(one) || state.HasLogOf(other))
        && (state.KnowsNoMoreThan(one) || state.KnowsNoMoreThan(other));

    /// <summary>Whether an input can come after an omission. Two entries of one leader never conflict, as the search has checked.</summary>
    private static bool MayFollow(Omission omission, NodeInput input)
    {
        if (omission.Message.Message is not AppendEntries omitted || input.Message is not AppendEntries { Entries.Length: > 0 } next)
        {
            return omission.MayCrash || !input.IsStart;
        }

        IReadOnlyList<LogEntry> log = omission.Node.Disk.Entries;
        return next.Term != omitted.Term || !ExploredDisk.Holds(log, EndOf(omitted))
            || EndOf(next).Index > EndOf(omitted).Index || ExploredDisk.Holds(log, EndOf(next));
    }

    /// <summary>A log that holds an entry of a leader also holds its earlier ones, as the search has checked.</summary>
    private static bool IsPossible(Omission omission)
    {
        IReadOnlyList<LogEntry> log = omission.Node.Disk.Entries;
        return omission is not { Message.Message: AppendEntries omitted, Substitute.Message: AppendEntries earlier }
            || !ExploredDisk.Holds(log, EndOf(omitted))
            || (ExploredDisk.Holds(log, earlier.Previous) && ExploredDisk.Holds(log, EndOf(earlier)));
    }

    /// <summary>An omitted message could arrive in any later state. There it must do no more than its substitute.</summary>
    private string? TryOmittedMessages()
    {
        HashSet<(int, int, int, bool)> known = [.. nodes.Omissions.Select(static omission => omission.Key)];
        Queue<Omission> waiting = new(nodes.Omissions);
        while (!cancellation.IsCancellationRequested && waiting.TryDequeue(out Omission omission))
        {
            if (!IsPossible(omission))
            {
                continue;
            }

            ExploredNode node = omission.Node;
            NodeStep step = nodes.Receive(node, omission.Message);
            if (WhyUntrue(step) is { } doubt)
            {
                return doubt;
            }

            ExploredNode instead = omission.Substitute is null ? node : nodes.Receive(node, omission.Substitute).To ?? node;
            if (!AddsNothing(step.To!, node, instead))
            {
                return $"{node.Id} changes when it {step.Input} as {node.Role} in term {node.Term}";
            }

            foreach (NodeStep next in graph.ChangesOf(node))
            {
                Omission later = omission with { Node = next.To! };
                if (MayFollow(omission, next.Input) && known.Add(later.Key))
                {
                    waiting.Enqueue(later);
                }
            }
        }

        return null;
    }

    /// <summary>News arrives at once. Without it, every later input must lead to the same role, vote and log.</summary>
    private string? TryLateNews()
    {
        HashSet<(int State, int Step)> known = [];
        Queue<NodeStep> waiting = new(graph.Steps);
        while (!cancellation.IsCancellationRequested && waiting.TryDequeue(out NodeStep? informed))
        {
            foreach (NodeStep news in graph.ChangesTo(informed.From).Where(static step => step.OnlyInforms))
            {
                NodeStep step = nodes.Repeat(informed, news.From);
                if (WhyUntrue(step) is { } doubt)
                {
                    return doubt;
                }

                if (!AddsNothing(step.To!, informed.To!, informed.To!))
                {
                    return $"{step.From.Id} acts otherwise if it {step.Input} before it {news.Input}";
                }

                if (!graph.Has(step) && known.Add((step.From.Number, step.Number)))
                {
                    waiting.Enqueue(step);
                }
            }
        }

        return null;
    }
}

/// <summary>A message that the search has removed from those that may reach a node.</summary>
/// <param name="Substitute">The message that stands for it, or null.</param>
/// <param name="MayCrash">Whether the node could still crash then.</param>
internal readonly record struct Omission(ExploredNode Node, KnownMessage Message, KnownMessage? Substitute, bool MayCrash)
{
    /// <summary>The numbers that tell it from others.</summary>
    public (int, int, int, bool) Key => (Node.Number, Message.Number, Substitute?.Number ?? -1, MayCrash);
}
