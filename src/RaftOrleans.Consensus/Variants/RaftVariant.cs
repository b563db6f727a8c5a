namespace RaftOrleans.Consensus;

/// <summary>
/// Changes a few decisions of the node, for an experiment. Each method has Raft's own rule as its default. Applications refuse variants.
/// </summary>
/// <remarks>
/// All nodes, runs and threads share one instance, so each answer must follow from the arguments alone. A variant that throws or changes
/// its mind stops the node, with an error that names the variant.
/// </remarks>
public abstract class RaftVariant
{
    /// <summary>Its name in commands and files: 1 to 48 lowercase letters, digits or hyphens, and not <c>standard</c>.</summary>
    public abstract string Name { get; }

    /// <summary>
    /// Whether the votes of some nodes elect a leader. All voters must, no nodes must not, and more nodes must never do less.
    /// </summary>
    /// <remarks>A read or a lease needs the answers of a set that meets every set that elects.</remarks>
    /// <param name="nodes">Some of the voters, in order.</param>
    /// <param name="voters">All voters, in order. During a change of members, the old and the new voters are each asked about.</param>
    public virtual bool Elects(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * nodes.Count > voters.Count;

    /// <summary>Whether the copies on some nodes commit an entry. The same conditions hold as for <see cref="Elects"/>.</summary>
    /// <param name="nodes">Some of the voters, in order.</param>
    /// <param name="voters">All voters, in order.</param>
    public virtual bool Commits(IReadOnlyList<NodeId> nodes, IReadOnlyList<NodeId> voters) => 2 * nodes.Count > voters.Count;

    /// <summary>How long a node waits for a leader before it starts an election; 1 ms to 1 day.</summary>
    /// <param name="drawn">What Raft would wait: a new random time from the range in the options.</param>
    /// <param name="elections">How many elections the node has started since it last knew a leader.</param>
    public virtual TimeSpan ElectionTimeout(VariantNode node, TimeSpan drawn, int elections) => drawn;

    /// <summary>Whether a node starts an election when its timeout ends, or when it is told to. Otherwise it waits again.</summary>
    public virtual bool Stands(VariantNode node) => true;

    /// <summary>Whether a node considers the request of a candidate, by Raft's rules of voting. Otherwise it ignores the request.</summary>
    public virtual bool Votes(VariantNode node, NodeId candidate) => true;

    /// <summary>Makes it known by its name in this process, so that a scenario file can choose it. It may be called again.</summary>
    /// <exception cref="InvalidOperationException">Its name is invalid, or a variant of another class has it.</exception>
    public void Register() => KnownVariants.Add(this);

    /// <summary>Registers it, and gives options with which a new group runs it.</summary>
    /// <inheritdoc cref="Register" path="/exception"/>
    public RaftOptions ApplyTo(RaftOptions options) => options with { Variant = KnownVariants.Add(this).Name };
}

/// <summary>The node for which a <see cref="RaftVariant"/> decides.</summary>
public sealed class VariantNode
{
    internal VariantNode(NodeId id, long term, IReadOnlyList<NodeId> voters, RaftOptions options) =>
        (Id, Term, Voters, Options) = (id, term, voters, options);

    /// <summary>Its identity. Use <see cref="NodeId.Number"/> for what should outlast the loss of its disk.</summary>
    public NodeId Id { get; }

    /// <summary>Its current term.</summary>
    public long Term { get; }

    /// <summary>The voters of its latest membership, in order; none while it is no member yet.</summary>
    public IReadOnlyList<NodeId> Voters { get; }

    /// <summary>The options of its group.</summary>
    public RaftOptions Options { get; }
}
