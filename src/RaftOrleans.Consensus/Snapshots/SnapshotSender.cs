namespace RaftOrleans.Consensus;

/// <summary>
/// A leader's transfers of its snapshot to followers (paper, section 7; dissertation, chapter 5). A state on the disk may be far larger
/// than the memory, so sending it takes minutes. The limits for the log meanwhile are multiples of <see cref="IStateHome.LogBytes"/>.
/// </summary>
internal sealed class SnapshotSender(IStateOwner node, LogGrowth growth, SafetyRules rules)
{
    /// <summary>A leader keeps so many entries for a follower that is behind, because they are far less than a snapshot.</summary>
    private const int LogsHeldBack = 8;

    /// <summary>A transfer that has not moved for this time slows no writes.</summary>
    private static readonly TimeSpan TransferStandsAfter = TimeSpan.FromSeconds(10);

    public void Begin(Progress peer)
    {
        peer.BeginSnapshot(new SnapshotTransfer(node.Snapshot!)
        {
            Pager = node.Home is not null && node.Snapshot!.Documents is var (sessions, view) ? new SnapshotPager(sessions, view) : null,
            AppliedBytes = growth.AppliedBytes - growth.LogBytes,
        });
        node.Trace(TraceKind.SnapshotSent, peer.Id, node.Snapshot!.Last.Index);
    }

    public void OnBytesMade(SnapshotPart part, Func<SnapshotTransfer, bool> needs)
    {
        foreach (Progress peer in node.Peers)
        {
            if (peer.Transfer is { } transfer && needs(transfer))
            {
                (transfer.Part, transfer.IsWaiting) = (part, false);
            }
        }
    }

    /// <summary>
    /// Sends the next piece if the rate and the last acknowledgement allow it. Returns whether that replaces a heartbeat.
    /// </summary>
    public bool TrySendPiece(Progress peer)
    {
        SnapshotTransfer transfer = peer.Transfer!;
        if (transfer.IsUnderWay || node.Now < transfer.NextAt || peer.Retries.IsPausing)
        {
            return false;
        }

        Snapshot snapshot = transfer.Snapshot;
        if (BytesOf(transfer) is not { } part)
        {
            return false;
        }

        int length = NextPieceBytes(transfer);
        bool isProbe = transfer.IsStalled && !node.LaterRules.MaySendAgain(length, peer.Retries.Bytes);
        if (isProbe)
        {
            // The piece may still be on its way. The answer to an empty one tells whether it is lost.
            length = 0;
            if (node.Round == transfer.DataRound)
            {
                node.OpenRound();
            }
        }

        node.Send(new InstallSnapshot(
            node.Id, peer.Id, node.Term, snapshot.Last, snapshot.Membership, snapshot.MembershipIndex,
            part.Size, part.Checksum, transfer.Received, part.Bytes.Slice(transfer.Received - part.Offset, length), node.Round));
        double seconds = node.Options.SnapshotBytesPerSecond == 0 ? 0 : (double)length / node.Options.SnapshotBytesPerSecond;
        transfer.Sent(node.Now + TimeSpan.FromSeconds(seconds));
        peer.Retries.Sent(length);
        if (isProbe)
        {
            // An empty piece waits behind the data in a narrow link, so it does not replace a heartbeat.
            return false;
        }

        transfer.DataRound = node.Round;
        peer.SentBesideLog(peer.SentCommit, node.Round);
        bool isSilent = transfer.IsStalled && node.Now - peer.LastContact > node.Options.HeartbeatInterval;
        return !isSilent || !node.LaterRules.SendsHeartbeatsBesidePieces();
    }

    /// <summary>Continues a transfer where the follower says that it stands.</summary>
    public void NoteReply(Progress peer, InstallSnapshotReply reply)
    {
        if (peer.Transfer is not { } transfer || transfer.Snapshot.Last != reply.Last)
        {
            return;
        }

        if (reply.ReceivedBytes <= transfer.Received && reply.Round <= transfer.DataRound
            && !node.LaterRules.MaySendAgain(NextPieceBytes(transfer), peer.Retries.Bytes))
        {
            // It answers an earlier probe. To take it for a loss would send every further piece twice.
            return;
        }

        if (transfer.HasFailed(reply.ReceivedBytes, node.Options.SnapshotChunkBytes))
        {
            peer.Retries.Lost(node.LaterRules);
        }

        transfer.Acknowledged(reply.ReceivedBytes, node.Now);
    }

    /// <summary>The last entry that no follower needs, as far as the entries after it fit into the memory.</summary>
    public long HoldBack(long index)
    {
        if (node.Role != Role.Leader || node.Home is not { } home || !rules.HoldsLogForFollowers())
        {
            return index;
        }

        long oldest = node.LastApplied;
        for (long bytes = 0; oldest > node.Log.Base.Index
            && (bytes += node.Log[oldest].Command.Length + LogGrowth.EntryOverhead) <= LogsHeldBack * home.LogBytes;)
        {
            oldest--;
        }

        foreach (Progress peer in node.Peers)
        {
            if (peer.Transfer is { } transfer && (transfer.Snapshot.Last.Index < oldest || (transfer.Received == 0 && IsSilent(peer))))
            {
                // The old snapshot would be of no use, and keeps files from being deleted.
                Begin(peer);
            }

            long needed = peer.Transfer?.Snapshot.Last.Index ?? (peer.MatchIndex > 0 ? peer.MatchIndex : peer.NextIndex - 1);
            index = needed >= oldest ? Math.Min(index, needed) : index;
        }

        return index;
    }

    /// <summary>Whether writes must wait, so that a follower gets its snapshot before the entries after it are gone.</summary>
    /// <param name="waitingBytes">Of the commands that are appended and not applied.</param>
    public bool IsAheadOfTransfer(long waitingBytes)
    {
        // The entries in flight will be applied too, and many callers can have as many as the leader keeps.
        long appended = growth.AppliedBytes + waitingBytes + ((node.Log.LastIndex - node.LastApplied) * LogGrowth.EntryOverhead);
        foreach (Progress peer in node.Peers)
        {
            // The rest of the room is for the time in which the follower installs the snapshot.
            if (peer.Transfer is { Pager: not null, Part.Size: var size } transfer && node.Now - transfer.MovedAt < TransferStandsAfter
                && !IsSilent(peer)
                && appended - transfer.AppliedBytes > LogsHeldBack * node.Home?.LogBytes * (0.4 + (0.4 * transfer.Received / size)))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsSilent(Progress peer) => node.Now - peer.LastContact >= node.Slowed(node.Options.ElectionTimeoutMax);

    private int NextPieceBytes(SnapshotTransfer transfer)
    {
        long end = transfer.Part switch
        {
            null => 0,
            { } part when part.Has(transfer.Received) => part.End,
            { } part => part.Size,
        };
        return (int)Math.Min(node.Options.SnapshotChunkBytes, end - transfer.Received);
    }

    /// <summary>
    /// The bytes to send next; null until the host has made them. Followers that need the same snapshot from the memory share them.
    /// </summary>
    private SnapshotPart? BytesOf(SnapshotTransfer transfer)
    {
        if (transfer.IsWaiting || transfer.Part?.Has(transfer.Received) == true)
        {
            return transfer.IsWaiting ? null : transfer.Part;
        }

        if (!node.HasHelpfulHost)
        {
            return transfer.Part = SnapshotPart.Of(transfer.Snapshot.Bytes);
        }

        if (transfer.Pager is not null)
        {
            node.HandOut(new PageToSend(transfer, transfer.Received, (long)PageToSend.Pieces * node.Options.SnapshotChunkBytes));
            transfer.IsWaiting = true;
            return null;
        }

        SnapshotTransfer? other = Array.Find(node.Peers, peer => peer.Transfer is { Pager: null } same && same != transfer
            && same.Snapshot == transfer.Snapshot && (same.IsWaiting || same.Part is not null))?.Transfer;
        if (other is null)
        {
            node.HandOut(new SnapshotToSend(transfer.Snapshot));
        }

        transfer.Part = other?.Part;
        transfer.IsWaiting = transfer.Part is null;
        return transfer.Part;
    }
}
