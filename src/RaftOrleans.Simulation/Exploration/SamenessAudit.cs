namespace RaftOrleans.Simulation;

/// <summary>
/// Tests that the states which a search has counted as one act alike: those with equal content, and those that differ only in names. It
/// repeats every step of a node after another past and under other names, both drawn, and compares the results.
/// </summary>
internal sealed class SamenessAudit(ExplorationBounds bounds, Renamings renamings, StepGraph graph, CancellationToken cancellation)
{
    /// <summary>How often a step that changes the node is repeated. Others are repeated once.</summary>
    private const int Repetitions = 4;

    /// <summary>How many of the last steps of a past are drawn. What a node has failed to forget is usually that recent.</summary>
    private const int DrawnSteps = 8;

    private readonly Renamings _unrenamed = new(bounds.Nodes, all: false);
    private readonly DeterministicRandom _random = new(1);

    /// <summary>A step whose result depends on more than the search has seen, or null.</summary>
    public ExplorationDoubt? FindDoubt()
    {
        foreach (NodeStep step in graph.Steps.TakeWhile(_ => !cancellation.IsCancellationRequested))
        {
            for (int left = step.To == step.From ? 1 : Repetitions; step.To is not null && left > 0; left--)
            {
                NodeInput[] past = DrawPast(step.From);
                if (!Repeats(step, past, _random.NextInt32(renamings.Count)))
                {
                    string what = $"what {step.From.Id} does as {step.From.Role} when it {step.Input}";
                    return Repeats(step, past, renaming: 0)
                        ? new ExplorationDoubt(SearchShortcut.Renaming, $"{what} depends on the names of the nodes")
                        : new ExplorationDoubt(
                            SearchShortcut.Content, $"{what} depends on a part of its past that the search does not see");
                }
            }
        }

        return null;
    }

    /// <summary>Inputs that lead a new node to a state.</summary>
    private NodeInput[] DrawPast(ExploredNode state)
    {
        Stack<NodeInput> inputs = new();
        while (inputs.Count < DrawnSteps && graph.ChangesTo(state).Count() is > 0 and var ways)
        {
            NodeStep step = graph.ChangesTo(state).ElementAt(_random.NextInt32(ways));
            inputs.Push(step.Input);
            state = step.From;
        }

        return [.. state.FirstPast, .. inputs];
    }

    private bool Repeats(NodeStep step, NodeInput[] past, int renaming)
    {
        LiveNode live = new(bounds, renamings.Rename(step.From.Id, renaming), PersistentState.Empty);
        if (!past.Append(step.Input).All(input => live.Take(input with { Message = Rename(input.Message, renaming) }, null)))
        {
            return false;
        }

        HardState promised = step.To!.Memory.Promised;
        promised = promised with { VotedFor = renamings.Rename(promised.VotedFor, renaming) };
        ExploredNode after = ExploredNode.Of(live, step.To.Memory with { Promised = promised }, null, default, _unrenamed);
        IEnumerable<Message> sent = live.Sent.Take(step.To == step.From ? live.Answers : live.Sent.Count);
        return after.Fingerprints[0] == step.To.Fingerprints[renaming]
            && sent.Select(message => _unrenamed.Of(ContentFact.Of(message))[0]).Distinct().Order()
                .SequenceEqual(step.Sent.Select(known => known.Fingerprints[renaming]).Order());
    }

    private Message? Rename(Message? message, int renaming)
    {
        if (message is null)
        {
            return null;
        }

        (NodeId from, NodeId to, long term) =
            (renamings.Rename(message.From, renaming), renamings.Rename(message.To, renaming), message.Term);
        return message switch
        {
            RequestVote vote => new RequestVote(from, to, term, from, vote.LastLog, vote.IsPreVote, vote.IsForced),
            RequestVoteReply reply => new RequestVoteReply(from, to, term, reply.IsPreVote, reply.IsGranted),
            AppendEntries append =>
                new AppendEntries(from, to, term, from, append.Previous, append.Entries, append.LeaderCommit, append.Round),
            AppendEntriesReply reply => new AppendEntriesReply(from, to, term, reply.IsSuccess, reply.Index, reply.Conflict, reply.Round),
            _ => throw new NotSupportedException($"this message cannot be renamed: {message}"),
        };
    }
}
