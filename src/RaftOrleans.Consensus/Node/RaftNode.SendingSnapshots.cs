namespace RaftOrleans.Consensus;

/// <content>Sending a snapshot to a follower (paper, section 7; dissertation, chapter 5).</content>
public partial class RaftNode
{
    private void BeginSnapshot(Progress peer)
    {
        peer.BeginSnapshot(new SnapshotTransfer(_snapshot!)
        {
            Pager = Home is not null && _snapshot!.Documents is var (sessions, view) ? new SnapshotPager(sessions, view) : null,
            AppliedBytes = _appliedBytes - LogBytesSinceSnapshot,
        });
        Trace(TraceKind.SnapshotSent, peer.Id, _snapshot!.Last.Index);
    }

    private void OnBytesMade(SnapshotPart part, Func<SnapshotTransfer, bool> needs)
    {
        foreach (Progress peer in _peers)
        {
            if (peer.Transfer is { } transfer && needs(transfer))
            {
                (transfer.Part, transfer.IsWaiting) = (part, false);
            }
        }
    }

    /// <summary>Sends the next piece if the rate and the last acknowledgement allow it. Returns whether that replaces a heartbeat.</summary>
    private bool TrySendPiece(Progress peer)
    {
        SnapshotTransfer transfer = peer.Transfer!;
        if (transfer.IsUnderWay || _now < transfer.NextAt || peer.Retries.IsPausing)
        {
            return false;
        }

        Snapshot snapshot = transfer.Snapshot;
        if (BytesOf(transfer) is not { } part)
        {
            return false;
        }

        int length = NextPieceBytes(transfer);
        bool isProbe = transfer.IsStalled && !LaterRules.MaySendAgain(length, peer.Retries.Bytes);
        if (isProbe)
        {
            // The piece may still be on its way. The answer to an empty one tells whether it is lost.
            length = 0;
            if (_round == transfer.DataRound)
            {
                OpenRound();
            }
        }

        Send(new InstallSnapshot(
            Id, peer.Id, Term, snapshot.Last, snapshot.Membership, snapshot.MembershipIndex,
            part.Size, part.Checksum, transfer.Received, part.Bytes.Slice(transfer.Received - part.Offset, length), _round));
        double seconds = _options.SnapshotBytesPerSecond == 0 ? 0 : (double)length / _options.SnapshotBytesPerSecond;
        transfer.Sent(_now + TimeSpan.FromSeconds(seconds));
        peer.Retries.Sent(length);
        if (isProbe)
        {
            // An empty piece waits behind the data in a narrow link, so it does not replace a heartbeat.
            return false;
        }

        transfer.DataRound = _round;
        peer.SentBesideLog(peer.SentCommit, _round);
        bool isSilent = transfer.IsStalled && _now - peer.LastContact > _options.HeartbeatInterval;
        return !isSilent || !LaterRules.SendsHeartbeatsBesidePieces();
    }

    private int NextPieceBytes(SnapshotTransfer transfer) =>
        (int)Math.Min(_options.SnapshotChunkBytes, (transfer.Part is { } part ? part.Has(transfer.Received) ? part.End : part.Size : 0) - transfer.Received);

    /// <summary>The bytes to send next; null until the host has made them. Followers that need the same snapshot from the memory share them.</summary>
    private SnapshotPart? BytesOf(SnapshotTransfer transfer)
    {
        if (transfer.IsWaiting || transfer.Part?.Has(transfer.Received) == true)
        {
            return transfer.IsWaiting ? null : transfer.Part;
        }

        if (!_hasHelpfulHost)
        {
            return transfer.Part = SnapshotPart.Of(transfer.Snapshot.Bytes);
        }

        if (transfer.Pager is not null)
        {
            _snapshotWork.Add(new PageToSend(transfer, transfer.Received, (long)PageToSend.Pieces * _options.SnapshotChunkBytes));
            transfer.IsWaiting = true;
            return null;
        }

        SnapshotTransfer? other = Array.Find(_peers, peer => peer.Transfer is { Pager: null } same && same != transfer
            && same.Snapshot == transfer.Snapshot && (same.IsWaiting || same.Part is not null))?.Transfer;
        if (other is null)
        {
            _snapshotWork.Add(new SnapshotToSend(transfer.Snapshot));
        }

        transfer.Part = other?.Part;
        transfer.IsWaiting = transfer.Part is null;
        return transfer.Part;
    }

    private void OnInstallSnapshotReply(InstallSnapshotReply reply)
    {
        if (FindReplier(reply, reply.Round) is not { } peer)
        {
            return;
        }

        OnContact(peer, reply.Round);
        if (reply.IsInstalled && reply.Last.Index <= _log.LastIndex)
        {
            OnProgress(peer, reply.Last.Index);
        }
        else if (peer.Transfer is { } transfer && transfer.Snapshot.Last == reply.Last)
        {
            if (reply.ReceivedBytes <= transfer.Received && reply.Round <= transfer.DataRound
                && !LaterRules.MaySendAgain(NextPieceBytes(transfer), peer.Retries.Bytes))
            {
                // It answers an earlier probe. To take it for a loss would send every further piece twice.
                return;
            }

            if (transfer.HasFailed(reply.ReceivedBytes, _options.SnapshotChunkBytes))
            {
                NoteLoss(peer);
            }

            transfer.Acknowledged(reply.ReceivedBytes, _now);
        }
    }
}
