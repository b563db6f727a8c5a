using System.Collections.Immutable;
using System.Numerics;

namespace RaftOrleans.Consensus;

/// <summary>What a variant says of the subsets of some voters.</summary>
internal sealed class VariantQuorums
{
    /// <summary>Up to so many voters, the variant is asked about every subset at once. That covers every group of the search.</summary>
    public const int MaxTabled = 11;

    private readonly CheckedVariant _variant;
    private readonly ImmutableArray<NodeId> _voters;

    /// <summary>The answers by the bits of a subset; null for too many voters.</summary>
    private readonly bool[]? _elects;
    private readonly bool[]? _commits;

    /// <exception cref="InvalidOperationException">The answers are not those of quorums.</exception>
    public VariantQuorums(CheckedVariant variant, ImmutableArray<NodeId> voters)
    {
        (_variant, _voters) = (variant, voters);
        _elects = Table(nameof(Elects), variant.Elects);
        _commits = Table(nameof(Commits), variant.Commits);
        AreMajorities = IsOfMajorities(_elects) && IsOfMajorities(_commits);
    }

    /// <summary>Whether these are Raft's own quorums.</summary>
    public bool AreMajorities { get; }

    /// <summary>All answers as digits; empty for too many voters.</summary>
    public string Answers => string.Concat((_elects ?? []).Concat(_commits ?? []).Select(static isQuorum => isQuorum ? '1' : '0'));

    public bool Elects(Func<NodeId, bool> has) => _elects?[BitsOf(has)] ?? _variant.Elects([.. _voters.Where(has)], _voters);

    public bool Commits(Func<NodeId, bool> has) => _commits?[BitsOf(has)] ?? _variant.Commits([.. _voters.Where(has)], _voters);

    /// <param name="bits">A set, by the places among the voters. There must be a table.</param>
    public bool Elects(int bits) => _elects![bits];

    /// <inheritdoc cref="Elects(int)"/>
    public bool Commits(int bits) => _commits![bits];

    public NodeId[] NodesOf(int bits) => [.. _voters.Where((_, place) => (bits & (1 << place)) != 0)];

    /// <summary>Whether the tables show that only the size of a set counts, and not which nodes it has.</summary>
    public bool CountOnly() => CountsOnly(_elects) && CountsOnly(_commits);

    private static bool CountsOnly(bool[]? table) =>
        table?.Index().All(set => set.Item == table[(1 << BitOperations.PopCount((uint)set.Index)) - 1]) == true;

    private int BitsOf(Func<NodeId, bool> has)
    {
        int bits = 0;
        for (int place = 0; place < _voters.Length; place++)
        {
            bits |= has(_voters[place]) ? 1 << place : 0;
        }

        return bits;
    }

    private bool IsOfMajorities(bool[]? table) =>
        table?.Index().All(set => set.Item == (2 * BitOperations.PopCount((uint)set.Index) > _voters.Length)) == true;

    private bool[]? Table(string member, Func<NodeId[], ImmutableArray<NodeId>, bool> isQuorum)
    {
        string among = $"among the voters {string.Join(' ', _voters)}";
        if (!isQuorum([.. _voters], _voters))
        {
            throw _variant.Failure($"accepts no quorum in {member} {among}, not even all of them");
        }

        if (isQuorum([], _voters))
        {
            throw _variant.Failure($"accepts a quorum without any node in {member} {among}");
        }

        if (_voters.Length > MaxTabled)
        {
            return null;
        }

        bool[] table = [.. Enumerable.Range(0, 1 << _voters.Length).Select(bits => isQuorum(NodesOf(bits), _voters))];
        for (int bits = 0; bits < table.Length; bits++)
        {
            for (int place = 0; table[bits] && place < _voters.Length; place++)
            {
                if (!table[bits | (1 << place)])
                {
                    throw _variant.Failure(
                        $"accepts {string.Join(' ', NodesOf(bits))} in {member} {among}, but not the same together with {_voters[place]}");
                }
            }
        }

        return table;
    }
}
