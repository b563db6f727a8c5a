using System.Collections.Immutable;
using System.Numerics;

namespace RaftOrleans.Lab;

/// <summary>Which nodes are enough for a decision. Every sentence about a quorum asks here.</summary>
internal sealed class Quorum
{
    /// <summary>The subsets of more voters are not tried for a sentence.</summary>
    private const int MaxListed = 10;

    private readonly Membership _members;
    private readonly string? _variant;
    private readonly bool _isForElection;

    private Quorum(Membership members, string? variant, bool isForElection) =>
        (_members, _variant, _isForElection) = (members, variant, isForElection);

    /// <summary>What is needed, such as <c>2 of 3 voters</c>; of a joint membership, from both sets.</summary>
    public string Needed => SafetyRules.Standard.DecidingSets(_members) switch
    {
        [var only] => NeededOf(only, Plural.Of(only.Length, "voter")),
        var sets => string.Join(" together with ", sets.Select(set => NeededOf(set, Named(set)))),
    };

    /// <param name="variant">The name of the group's variant; null for majorities.</param>
    public static Quorum ToElect(Membership members, string? variant) => new(members, variant, isForElection: true);

    /// <inheritdoc cref="ToElect"/>
    public static Quorum ToCommit(Membership members, string? variant) => new(members, variant, isForElection: false);

    /// <summary>Whether some nodes can both elect a leader and commit.</summary>
    public static bool CanServe(Membership members, string? variant, IReadOnlyCollection<NodeId> nodes) =>
        ToElect(members, variant).IsMetBy(nodes) && ToCommit(members, variant).IsMetBy(nodes);

    /// <summary>Of a variant that this process has not loaded, no set is known to be enough.</summary>
    public bool IsMetBy(IEnumerable<NodeId> nodes)
    {
        HashSet<NodeId> there = [.. nodes];
        return _variant is null
            ? GroupMembers.IsMajority(_members, there)
            : !_members.IsEmpty && SafetyRules.Standard.DecidingSets(_members).All(voters => IsEnough(voters, there.Contains));
    }

    private static string Named(IEnumerable<NodeId> nodes) => Prose.List(nodes.Select(static node => $"{node}"));

    private bool IsEnough(ImmutableArray<NodeId> voters, Func<NodeId, bool> has) =>
        KnownVariants.Find(_variant)?.QuorumsOf(voters) is { } own && (_isForElection ? own.Elects(has) : own.Commits(has));

    /// <summary>A count where every set of that size is enough, and otherwise one of the smallest sets.</summary>
    private string NeededOf(ImmutableArray<NodeId> voters, string whole)
    {
        if (_variant is null)
        {
            return $"{SafetyRules.Standard.Quorum(voters.Length)} of {whole}";
        }

        if (voters.Length > MaxListed || KnownVariants.Find(_variant) is null)
        {
            return $"a quorum of {whole}";
        }

        int[] sets = [.. Enumerable.Range(0, 1 << voters.Length).OrderBy(Size)];
        int smallest = sets.First(IsQuorum);
        return sets.All(set => IsQuorum(set) == (Size(set) >= Size(smallest)))
            ? $"{Size(smallest)} of {whole}"
            : $"a quorum of {whole}, such as {Named(voters.Where(voter => Has(smallest, voter)))}";

        static int Size(int set) => BitOperations.PopCount((uint)set);

        bool Has(int set, NodeId voter) => (set & (1 << voters.IndexOf(voter))) != 0;

        bool IsQuorum(int set) => IsEnough(voters, voter => Has(set, voter));
    }
}
