using System.Collections.Immutable;

namespace RaftOrleans.Verification;

/// <summary>
/// Which nodes are enough, as the checks count: in each set of voters (paper, section 6). They take a variant's word for its quorums, and
/// work out by themselves what follows from it.
/// </summary>
/// <param name="Variant">Null for majorities.</param>
internal readonly record struct JudgedQuorums(CheckedVariant? Variant)
{
    private enum Purpose
    {
        Elect,
        Commit,
        MeetElections,
    }

    /// <summary>Those of a group. A variant that is not loaded runs no node here.</summary>
    public static JudgedQuorums Of(string? variant) => new(KnownVariants.Find(variant));

    /// <summary>The word for enough nodes.</summary>
    public string Noun => Variant is null ? "majority" : "quorum";

    public bool Elect<T>(Membership members, T state, Func<NodeId, T, bool> has) => Suffice(Purpose.Elect, members, state, has);

    public bool Commit<T>(Membership members, T state, Func<NodeId, T, bool> has) => Suffice(Purpose.Commit, members, state, has);

    /// <summary>Whether some nodes meet every set that could elect, so that no leader can come without one of them.</summary>
    public bool MeetElections<T>(Membership members, T state, Func<NodeId, T, bool> has) =>
        Suffice(Purpose.MeetElections, members, state, has);

    /// <summary>Whether some nodes can elect a leader, commit and read without the others.</summary>
    public bool CanServe(Membership members, Func<NodeId, bool> has)
    {
        JudgedQuorums quorums = this;
        return Enum.GetValues<Purpose>().All(purpose => quorums.Suffice(purpose, members, has, static (voter, has) => has(voter)));
    }

    private static bool IsEnough<T>(Purpose purpose, VariantQuorums own, T state, Func<NodeId, T, bool> has) => purpose switch
    {
        Purpose.Elect => own.Elects(voter => has(voter, state)),
        Purpose.Commit => own.Commits(voter => has(voter, state)),
        _ => !own.Elects(voter => !has(voter, state)),
    };

    private bool Suffice<T>(Purpose purpose, Membership members, T state, Func<NodeId, T, bool> has) =>
        Suffice(purpose, members.Voters, state, has) && (members.Outgoing.IsEmpty || Suffice(purpose, members.Outgoing, state, has));

    private bool Suffice<T>(Purpose purpose, ImmutableArray<NodeId> voters, T state, Func<NodeId, T, bool> has)
    {
        if (!voters.IsEmpty && Variant?.QuorumsOf(voters) is { AreMajorities: false } own)
        {
            return IsEnough(purpose, own, state, has);
        }

        int count = 0;
        foreach (NodeId voter in voters)
        {
            count += has(voter, state) ? 1 : 0;
        }

        return 2 * count > voters.Length;
    }
}
