namespace RaftOrleans.Core;

/// <summary>Says which quorums a group lacks. Raft has one kind; a variant may need other nodes to elect, to commit and to read.</summary>
/// <remarks>A process that has not loaded the group's variant cannot say that some nodes are too few.</remarks>
internal static class QuorumLack
{
    private const string Elect = "to elect a leader", Commit = "to commit", Read = "to confirm a read";

    /// <summary>False if no group here can have other quorums than majorities.</summary>
    public static bool KnowsVariants => KnownVariants.Names.Any();

    /// <summary>The word for enough nodes.</summary>
    public static string Noun(string? variant) => variant is null ? "majority" : "quorum";

    /// <summary>What the group lacks for any purpose; null if nothing. Without a leader, only the quorum to elect one counts.</summary>
    /// <param name="replicates">Whether a leader reaches a follower; null to take all links as sound.</param>
    public static string? Of(GroupStatus status, Func<NodeId, NodeId, bool>? replicates = null) =>
        Find(status, replicates, countsElection: true);

    /// <summary>As <see cref="Of"/>, but null as long as a leader can serve writes and reads.</summary>
    public static string? ForCalls(GroupStatus status, Func<NodeId, NodeId, bool>? replicates = null) =>
        Find(status, replicates, countsElection: false);

    /// <param name="purposes">What the nodes are too few for; by default an election.</param>
    internal static string NotEnough(string? variant, string purposes = Elect) =>
        variant is null ? "which is not a majority" : $"which is not a quorum of the variant '{variant}' {purposes}";

    internal static string Running(int running, Membership members) =>
        $"{(running == 0 ? "0" : $"only {running}")} of {VotersOf(members)} voters {(running == 1 ? "is" : "are")} running";

    private static int VotersOf(Membership members) => members.All.Count(members.IsVoter);

    private static string? Find(GroupStatus status, Func<NodeId, NodeId, bool>? replicates, bool countsElection)
    {
        if (status.Leader.IsNone || KnownVariants.Find(status.Variant) is not { } variant)
        {
            return GroupMembers.WhyNoMajority(status);
        }

        Membership members = GroupMembers.Of(status.Nodes);
        HashSet<NodeId> running = [.. GroupMembers.RunningVoters(status).Select(static node => node.Id)];
        HashSet<NodeId> reached = [.. running.Where(voter => voter == status.Leader || replicates?.Invoke(status.Leader, voter) != false)];
        VariantQuorums[] sets = [.. SafetyRules.Standard.DecidingSets(members).Select(voters => variant.QuorumsOf(voters))];
        bool commits = Array.TrueForAll(sets, set => set.Commits(reached.Contains));
        bool reads = Array.TrueForAll(sets, set => Confirms(set, reached));
        if (commits && reads)
        {
            return countsElection && GroupMembers.WhyNoMajority(status) is { } why ? $"{why}, though enough {Commit} and {Read}" : null;
        }

        (string Purpose, bool IsMet)[] quorums =
            [(Elect, Array.TrueForAll(sets, set => set.Elects(reached.Contains))), (Commit, commits), (Read, reads)];
        string there = reached.Count < running.Count
            ? $"{status.Leader} reaches only {reached.Count} of {VotersOf(members)} voters"
            : Running(running.Count, members);
        string missing = string.Join(" or ", quorums.Where(static one => !one.IsMet).Select(static one => one.Purpose));
        string met = string.Join(" and ", quorums.Where(static one => one.IsMet).Select(static one => one.Purpose));
        return $"{there}, {NotEnough(status.Variant, missing)}{(met.Length == 0 ? "" : $", though enough {met}")}";
    }

    /// <summary>A read needs a node of every set that could elect another leader. With majorities, the node asks a majority.</summary>
    private static bool Confirms(VariantQuorums set, HashSet<NodeId> nodes) =>
        set.AreMajorities ? set.Elects(nodes.Contains) : !set.Elects(voter => !nodes.Contains(voter));
}
