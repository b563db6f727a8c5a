using System.Diagnostics.CodeAnalysis;

namespace RaftOrleans.Consensus;

/// <summary>
/// Changes a few decisions of the node, for an experiment. Each method has Raft's own rule as its default. Applications refuse variants.
/// </summary>
/// <remarks>
/// All nodes, runs and threads share one instance, so each answer must follow from the arguments and the parameters alone. A variant
/// that throws or changes its mind stops the node, with an error that names the variant. Its parameters are its public properties with
/// a setter, if they are numbers, flags or a <see cref="RegionMap"/>.
/// </remarks>
[DynamicallyAccessedMembers(
    DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.PublicParameterlessConstructor)]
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

    /// <summary>The same for a variant that compares the logs. By default, it asks the other overload.</summary>
    /// <param name="candidateLog">The end of the candidate's log. The node's own is <see cref="VariantNode.LastLog"/>.</param>
    public virtual bool Votes(VariantNode node, NodeId candidate, LogPosition candidateLog) => Votes(node, candidate);

    /// <summary>A number that each message to a peer carries, or null. The peer sees it as <see cref="VariantPeer.Told"/>.</summary>
    /// <remarks>It is not stored. Followers send messages only to their leader, and in elections.</remarks>
    public virtual long? Tells(VariantNode node, NodeId peer) => null;

    /// <summary>The node to which a leader hands its office over. It is asked at each heartbeat, and stays for null or itself.</summary>
    /// <remarks>The leader also stays while that node does not vote or does not follow, and pauses after an attempt.</remarks>
    public virtual NodeId? HandsOverTo(VariantNode node) => null;

    /// <summary>Makes it known by its name in this process, so that a scenario file can choose it. It may be called again.</summary>
    /// <exception cref="InvalidOperationException">Its name is invalid, or a variant of another class has it.</exception>
    public void Register() => KnownVariants.Add(this);

    /// <summary>Registers it, and gives options with which a new group runs it with its present parameters.</summary>
    /// <inheritdoc cref="Register" path="/exception"/>
    public RaftOptions ApplyTo(RaftOptions options) => options with { Variant = KnownVariants.Add(this).FullName };

    /// <summary>A clone would share the delegates and caches that know this instance, so it is the second choice.</summary>
    internal RaftVariant CreateAnother() => (RaftVariant)(GetType().GetConstructor([])?.Invoke(null) ?? MemberwiseClone());
}
