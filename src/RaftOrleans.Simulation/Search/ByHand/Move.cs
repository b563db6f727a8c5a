namespace RaftOrleans.Simulation;

/// <summary>One thing that happens to a node while time stands still. A list of them becomes the steps of a scenario by hand.</summary>
/// <param name="Node">The number of the node.</param>
internal abstract record Move(int Node)
{
    /// <summary>Rises along a list. Later moves refer to it, so it stays when others are removed.</summary>
    public int Id { get; init; }

    /// <summary>The same move in a group whose nodes have other numbers; null if it needs one that is gone.</summary>
    /// <param name="number">Gives 0 for a node that is gone.</param>
    public virtual Move? Renumber(Func<int, int> number) => number(Node) is > 0 and var node ? this with { Node = node } : null;

    /// <summary>A message arrives. If the one that it names is never sent, the most similar one does.</summary>
    /// <param name="Origin">The move during which the message was sent.</param>
    /// <param name="Place">How many messages of its type that move had sent on this link before it.</param>
    public sealed record Deliver(int Node, int From, MessageTypes Type, int Origin, int Place = 0) : Move(Node)
    {
        /// <summary>Its content in the run that this move was taken from, or null.</summary>
        public TraceMessage? Content { get; init; }

        public override Move? Renumber(Func<int, int> number) =>
            number(From) > 0 && base.Renumber(number) is Deliver moved ? moved with { From = number(From) } : null;
    }

    /// <summary>A message in flight is delivered or copied, as a file names it.</summary>
    /// <param name="Which">Its place among those of its type on its link, from 1.</param>
    public sealed record Pick(int Node, int From, MessageTypes Type, int Which, bool IsCopied) : Move(Node);

    public sealed record Sync(int Node) : Move(Node);

    /// <param name="StartsElection">What it did in the run that this move was taken from, whose timeouts were others; or null.</param>
    public sealed record Fire(int Node, bool? StartsElection = null) : Move(Node)
    {
        /// <summary>Whether it has begun an election in the latest run of its sketch.</summary>
        public bool HasCampaigned { get; init; }
    }

    /// <summary>Time passes for this node alone.</summary>
    public sealed record Clock(int Node, TimeSpan By) : Move(Node);

    /// <param name="Kept">What its disk held afterwards in the run that this move was taken from, or null.</param>
    public sealed record Crash(int Node, (HardState State, long LastIndex)? Kept = null) : Move(Node);

    public sealed record Restart(int Node) : Move(Node);

    public sealed record Wipe(int Node) : Move(Node);

    public sealed record Add(int Node) : Move(Node);

    public sealed record Campaign(int Node, bool IsForced) : Move(Node);

    public sealed record StepDown(int Node) : Move(Node);

    public sealed record TakeSnapshot(int Node) : Move(Node);

    public sealed record Disk(int Node, DiskFaults Faults) : Move(Node);

    /// <param name="Held">The kinds of background work that wait from now on.</param>
    public sealed record Work(int Node, WorkKinds Held) : Move(Node);

    /// <summary>The node keeps a fault when all others are healed.</summary>
    public sealed record StayAway(int Node, Absence How) : Move(Node);

    /// <summary>A client reads or writes a key.</summary>
    /// <param name="Session">The move that has opened its session, or 0.</param>
    public sealed record Call(int Node, Operation Operation, ReadConsistency Consistency = default, int Session = 0, long Sequence = 0)
        : Move(Node);

    public sealed record OpenSession(int Node) : Move(Node);

    public sealed record Transfer(int Node, int Target) : Move(Node)
    {
        public override Move? Renumber(Func<int, int> number) =>
            number(Target) > 0 && base.Renumber(number) is Transfer moved ? moved with { Target = number(Target) } : null;
    }

    public sealed record Members(int Node, MembershipChange Change) : Move(Node)
    {
        public override Move? Renumber(Func<int, int> number) =>
            (base.Renumber(number) as Members)?.With(node => number(node.Number) is > 0 and var moved ? NodeId.Of(moved) : null);

        /// <param name="rename">Gives null for a node that is gone.</param>
        /// <returns>Null if no node is left to change.</returns>
        public Members? With(Func<NodeId, NodeId?> rename)
        {
            MembershipChange change = Change with
            {
                Voters = [.. Change.Voters.Select(rename).OfType<NodeId>()],
                Learners = [.. Change.Learners.Select(rename).OfType<NodeId>()],
                Removed = [.. Change.Removed.Select(rename).OfType<NodeId>()],
            };
            return change is { Voters: [], Learners: [], Removed: [] } ? null : this with { Change = change };
        }
    }
}

/// <summary>A run as moves of a group that begins with empty disks.</summary>
internal sealed record Sketch(int Nodes, RaftOptions Options, IReadOnlyList<Move> Moves);
