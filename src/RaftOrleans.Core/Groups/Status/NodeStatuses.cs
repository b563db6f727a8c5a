namespace RaftOrleans.Core;

/// <summary>How many bytes of a state have arrived.</summary>
internal sealed record Refill(long Received, long Size)
{
    public override string ToString() => ByteProgress.Text(Received, Size);
}

/// <summary>Makes a status of a node, the same in every world.</summary>
internal static class NodeStatuses
{
    /// <summary>What is left of the last status of a process that has ended.</summary>
    internal static NodeStatus AfterCrash(this NodeStatus last) => last with
    {
        Health = NodeHealth.Crashed,
        CopyDifference = null,
        SnapshotFailure = null,
        Role = Role.Follower,
        Leader = NodeId.None,
        LastIndex = last.DurableIndex,
        CommitIndex = 0,
        LastApplied = 0,
        Peers = [],
        SyncTime = null,
        ElectionAt = null,
        IsAsleep = false,
        Votes = [],
        Received = [],
    };

    /// <summary>Combines the state of a process with that of the node in it.</summary>
    /// <param name="core">The node in it.</param>
    /// <param name="electionAt"><see cref="RaftNode.ElectionDeadline"/> in the world's time, which the process' clock may be ahead of.</param>
    public static NodeStatus With(this NodeStatus process, RaftNode core, TimeSpan electionAt) =>
        process with
        {
            Role = core.Role,
            Term = core.Term,
            VotedFor = core.VotedFor,
            Leader = core.Leader,
            FirstIndex = core.Log.FirstIndex,
            SnapshotIndex = core.Snapshot?.Last.Index ?? 0,
            Membership = core.Membership,
            MembershipIndex = core.MembershipIndex,
            LastIndex = core.Log.LastIndex,
            DurableIndex = core.DurableIndex,
            CommitIndex = core.CommitIndex,
            LastApplied = core.LastApplied,
            ElectionAt = process.Health == NodeHealth.Running && electionAt != TimeSpan.MaxValue ? electionAt : null,
            IsAsleep = core.IsAsleep,
            CopyDifference = core.CopyDifference,
            ComparedIndex = core.ComparedIndex,
            SnapshotFailure = core.SnapshotFailure,
            Overruled = core.Overruled,
            Votes = core.Votes,
            Peers = core.Role == Role.Leader ? [.. core.Followers.Select(follower => PeerStatusOf(follower, core))] : [],
            Refill = core.IncomingSnapshot is var (received, size) ? new Refill(received, size) : null,
            IsBehind = core.IsDiskBehind || !core.HasMatched,
            EarlierMembership = core.EarlierMembership,
            LastTerm = core.Log.LastTerm,

            // A planted bug can leave the commit index outside the log.
            CommitTerm = core.Log.TermAt(Math.Clamp(core.CommitIndex, core.Log.Base.Index, core.Log.LastIndex)),
        };

    private static PeerStatus PeerStatusOf(FollowerProgress progress, RaftNode leader) => new(
        progress.Id, progress.MatchIndex, progress.NextIndex, progress.State.ToString().ToLowerInvariant(), progress.Inflight)
    {
        IsBehind = leader.IsBehind(progress.Id),
        HasForgotten = leader.HasForgotten(progress.Id),
    };
}
