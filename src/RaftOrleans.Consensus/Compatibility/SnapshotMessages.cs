using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

// Compiled programs call these signatures. The low priority makes the compiler choose the current ones.
public sealed partial class InstallSnapshot
{
    /// <summary>Creates a piece of a snapshot of less than 2 GiB.</summary>
    [Obsolete("Use the constructor that counts bytes in a long."), OverloadResolutionPriority(-1)]
    public InstallSnapshot(
        NodeId from,
        NodeId to,
        long term,
        LogPosition last,
        Membership membership,
        long membershipIndex,
        int totalBytes,
        uint checksum,
        int offset,
        ReadOnlyMemory<byte> data,
        long round)
        : this(from, to, term, last, membership, membershipIndex, (long)totalBytes, checksum, (long)offset, data, round)
    {
    }
}

public sealed partial class InstallSnapshotReply
{
    /// <summary>Creates a reply about a snapshot of less than 2 GiB.</summary>
    [Obsolete("Use the constructor that counts bytes in a long."), OverloadResolutionPriority(-1)]
    public InstallSnapshotReply(NodeId from, NodeId to, long term, LogPosition last, int received, bool isInstalled, long round)
        : this(from, to, term, last, (long)received, isInstalled, round)
    {
    }
}
