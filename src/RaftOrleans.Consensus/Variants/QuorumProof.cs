using System.Collections.Immutable;
using System.Numerics;

namespace RaftOrleans.Consensus;

/// <summary>Two sets of voters without a common node.</summary>
/// <param name="OtherCommits">Whether <paramref name="Other"/> commits; otherwise it elects too.</param>
internal sealed record QuorumGap(ImmutableArray<NodeId> Voters, NodeId[] Electing, NodeId[] Other, bool OtherCommits)
{
    public override string ToString() =>
        $"among the voters {string.Join(' ', Voters)}, the set {{{string.Join(' ', Electing)}}} elects, and "
        + $"{{{string.Join(' ', Other)}}} {(OtherCommits ? "commits" : "elects too")}; they do not meet";
}

/// <summary>How many voters may crash, whichever they are. For writes and reads, a leader must be left.</summary>
internal sealed record CrashesSurvived(int Voters, int Elections, int Writes, int Reads);

/// <summary>Decides whether each electing set of a variant meets every other, and every committing one.</summary>
/// <remarks>
/// That suffices for safety (Howard, Malkhi and Spiegelman, "Flexible Paxos", 2016). Other quorums than majorities change through a
/// joint membership, so each set of voters can be judged alone.
/// </remarks>
/// <param name="Sizes">The numbers of voters; null for all up to <see cref="MaxVoters"/>, with the sets that changes produce.</param>
/// <param name="Sets">How many sets of voters were decided.</param>
/// <param name="OwnSizes">The numbers of voters at which the quorums are no majorities.</param>
/// <param name="Gap">The first that was found; null if the quorums are safe.</param>
internal sealed record QuorumProof(IReadOnlyList<int>? Sizes, int Sets, IReadOnlyList<int> OwnSizes, QuorumGap? Gap)
{
    public const int MaxVoters = VariantQuorums.MaxTabled;

    /// <exception cref="InvalidOperationException">The variant's answers are not those of quorums.</exception>
    public static QuorumProof Of(CheckedVariant variant, IReadOnlyList<int>? sizes = null)
    {
        SortedSet<int> own = [];
        int sets = 0;
        foreach (ImmutableArray<NodeId> voters in sizes?.Order().Select(First) ?? AllSets())
        {
            VariantQuorums quorums = new(variant, voters);
            sets++;
            if (quorums.AreMajorities)
            {
                continue;
            }

            own.Add(voters.Length);
            if (FindGap(quorums, voters) is { } gap)
            {
                return new QuorumProof(sizes, sets, [.. own], gap);
            }
        }

        return new QuorumProof(sizes, sets, [.. own], null);
    }

    /// <param name="variant">Null for standard Raft.</param>
    public static CrashesSurvived CountCrashes(CheckedVariant? variant, int size)
    {
        if (variant?.QuorumsOf(First(size)) is not { AreMajorities: false } quorums)
        {
            int minority = (size - 1) / 2;
            return new CrashesSurvived(size, minority, minority, minority);
        }

        // A leader that cannot confirm a read steps down, by CheckQuorum.
        int all = (1 << size) - 1, reads = Survived(quorums.Elects);
        int writes = Math.Min(reads, Survived(crashed => !quorums.Commits(all ^ crashed)));
        return new CrashesSurvived(size, Survived(crashed => !quorums.Elects(all ^ crashed)), writes, reads);

        int Survived(Func<int, bool> stops) => Enumerable.Range(1, all).Where(stops).Min(Count) - 1;
    }

    /// <summary>n1 and the nodes after it.</summary>
    public static ImmutableArray<NodeId> First(int size) => [.. Enumerable.Range(1, size).Select(NodeId.Of)];

    private static int Count(int bits) => BitOperations.PopCount((uint)bits);

    /// <summary>The sets with which groups begin come first, because their scenarios are shortest.</summary>
    private static IEnumerable<ImmutableArray<NodeId>> AllSets()
    {
        ImmutableArray<NodeId>[] first = [.. Enumerable.Range(1, MaxVoters).Select(First)];
        IEnumerable<ImmutableArray<NodeId>> changed = Enumerable.Range(1, (1 << MaxVoters) - 1)
            .Where(static bits => !BitOperations.IsPow2(bits + 1))
            .Select(bits => first[^1].Where((_, place) => (bits & (1 << place)) != 0).ToImmutableArray());
        IEnumerable<ImmutableArray<NodeId>> replaced =
            first.Skip(1).SelectMany(static voters => voters.Select(node => voters.Replace(node, node.NextIncarnation())));
        return first.Concat(changed).Concat(replaced);
    }

    /// <summary>More nodes never do less, so it suffices to ask about the voters outside an electing set.</summary>
    private static QuorumGap? FindGap(VariantQuorums quorums, ImmutableArray<NodeId> voters)
    {
        int all = (1 << voters.Length) - 1;
        return Find(quorums.Commits, otherCommits: true) ?? Find(quorums.Elects, otherCommits: false);

        QuorumGap? Find(Func<int, bool> isOther, bool otherCommits)
        {
            int[] fitting = [.. Enumerable.Range(1, all).Where(bits => quorums.Elects(bits) && isOther(all ^ bits))];
            if (fitting is [])
            {
                return null;
            }

            int electing = fitting.MinBy(Count);
            int other = Enumerable.Range(1, all).Where(bits => (bits & electing) == 0 && isOther(bits)).MinBy(Count);
            return new QuorumGap(voters, quorums.NodesOf(electing), quorums.NodesOf(other), otherCommits);
        }
    }
}
