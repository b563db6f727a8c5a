using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>The sets of voters that decide, with what a leader knows of the followers in each.</summary>
internal sealed class Quorums(SafetyRules rules, Membership membership, NodeId self, IReadOnlyList<Progress> peers)
{
    private readonly Electorate[] _electorates = [.. rules.DecidingSets(membership).Select(voters => new Electorate(
        voters, rules.CountsItself(voters, self), [.. peers.Where(peer => voters.Contains(peer.Id))]))];

    public Membership Membership { get; } = membership;

    /// <summary>The highest value that a quorum of every set has reached.</summary>
    public long Reached(long own, Func<Progress, long> valueOf)
    {
        long reached = long.MaxValue;
        foreach (Electorate electorate in _electorates)
        {
            reached = Math.Min(reached, electorate.Reached(own, valueOf, rules));
        }

        return _electorates.Length == 0 ? long.MinValue : reached;
    }

    /// <summary>Whether the votes are enough in every set.</summary>
    public bool Agree(Func<NodeId, int> votesOf, Func<int, int, bool> isEnough)
    {
        foreach (Electorate electorate in _electorates)
        {
            if (!isEnough(electorate.Voters.Sum(votesOf), electorate.Voters.Length))
            {
                return false;
            }
        }

        return _electorates.Length > 0;
    }

    /// <summary>Whether these nodes are enough in every set to confirm a term for a read.</summary>
    public bool ConfirmTerm(params ReadOnlySpan<NodeId> witnesses)
    {
        foreach (Electorate electorate in _electorates)
        {
            int count = 0;
            foreach (NodeId voter in electorate.Voters)
            {
                count += witnesses.Contains(voter) ? 1 : 0;
            }

            if (!rules.IsTermConfirmed(count, electorate.Voters.Length))
            {
                return false;
            }
        }

        return _electorates.Length > 0;
    }

    private sealed record Electorate(ImmutableArray<NodeId> Voters, bool CountsSelf, Progress[] Followers)
    {
        public long Reached(long own, Func<Progress, long> valueOf, SafetyRules rules)
        {
            // Unknown voters have reached nothing.
            Span<long> values = stackalloc long[Math.Max(Voters.Length, Followers.Length + 1)];
            values.Clear();
            int count = 0;
            foreach (Progress follower in Followers)
            {
                Insert(values[..++count], valueOf(follower));
            }

            if (CountsSelf)
            {
                Insert(values[..++count], own);
            }

            return values[rules.Quorum(Voters.Length) - 1];
        }

        /// <summary>Inserts a value before the last place, in descending order. There are only a few values.</summary>
        private static void Insert(Span<long> values, long value)
        {
            int place = values.Length - 1;
            for (; place > 0 && values[place - 1] < value; place--)
            {
                values[place] = values[place - 1];
            }

            values[place] = value;
        }
    }
}

/// <summary>The votes of one election. Each voter counts once, even if its answer arrives several times.</summary>
internal sealed class Ballot(SafetyRules rules)
{
    private readonly Dictionary<NodeId, int> _granted = [];
    private readonly HashSet<NodeId> _refused = [];

    public int VotesOf(NodeId voter) => _granted.GetValueOrDefault(voter);

    public IReadOnlyList<NodeId> Granted => [.. _granted.Keys.Order()];

    public void Clear()
    {
        _granted.Clear();
        _refused.Clear();
    }

    /// <summary>Notes a yes and returns whether it counts.</summary>
    public bool Grant(NodeId voter)
    {
        int before = VotesOf(voter);
        bool counts = rules.CountsVote(hasVotedBefore: before > 0);
        _granted[voter] = before + (counts ? 1 : 0);
        return counts;
    }

    /// <summary>Notes a no. The candidate need not ask this voter again.</summary>
    public void Refuse(NodeId voter) => _refused.Add(voter);

    /// <summary>Whether a voter has not answered yet.</summary>
    public bool IsOpen(NodeId voter) => !_granted.ContainsKey(voter) && !_refused.Contains(voter);
}
