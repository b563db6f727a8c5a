namespace RaftOrleans.Lab.Dashboard;

/// <summary>The latest election since a leader was lost, with what the user guessed about it.</summary>
/// <param name="Lost">The leader that is missing, or none.</param>
/// <param name="Since">A moment at which it was still there.</param>
internal sealed record StartElection(NodeId Lost, TimeSpan Since)
{
    /// <summary>The node whose timer ran out first; none before that, and where another cause began the election.</summary>
    public NodeId First { get; private init; }

    /// <summary>The node that the user expects to be <see cref="First"/>, or none.</summary>
    public NodeId Guess { get; init; }

    /// <summary>The same election after a look at the events of the group.</summary>
    public StartElection With(IReadOnlyList<LabEvent> events)
    {
        if (!First.IsNone)
        {
            return this;
        }

        LabEvent? first = events.Where(line => line.Time > Since && line is { Kind: LabEventKind.Node, Name: nameof(TraceKind.ElectionStarted) })
            .MinBy(static line => line.Time);
        return first is not null && IsByTimer(first) ? this with { First = first.Node } : this;
    }

    /// <summary>A user or a leader that hands over can begin an election, too.</summary>
    private static bool IsByTimer(LabEvent started) => started.ReadFacts().IsElectionTimeout;
}
