namespace RaftOrleans.Consensus;

/// <summary>
/// Puts the pieces of a leader's snapshot together, has it read, and answers the leader (paper, section 7; dissertation, chapter 5).
/// </summary>
internal sealed class SnapshotReceiver(IStateOwner node, StorageQueue storage, StateLender lender)
{
    /// <summary>
    /// The limit for indexes, as <see cref="RaftNode.MaxTerm"/> for terms: no log could continue after the last 64-bit number.
    /// </summary>
    private const long MaxSnapshotIndex = 1L << 62;

    private BackOff _reading; // of attempts to read a leader's snapshot

    /// <summary>The pieces that have come from a leader.</summary>
    public IncomingSnapshot? Incoming { get; private set; }

    /// <summary>A leader's whole snapshot, which the host reads.</summary>
    public SnapshotToInstall? Installing { get; private set; }

    /// <summary>Why the node cannot read the leader's snapshot; null if it can.</summary>
    public string? Failure => _reading.Failure;

    /// <summary>Says why the host has no room for a leader's snapshot of so many bytes, or returns null.</summary>
    public Func<long, string?>? FindLack { get; set; }

    /// <summary>A node that applies entries needs no snapshot from the leader any more.</summary>
    public void NoteApplied() => _reading = default;

    /// <summary>Takes a piece from the leader of the node's term.</summary>
    public void Take(InstallSnapshot piece)
    {
        if (WhyMalformed(piece) is { } problem)
        {
            node.Trace(TraceKind.MessageIgnored, piece.From, piece.Last.Index, problem);
            AnswerPiece(piece, 0, isInstalled: false, storage.HardStateTicket);
            return;
        }

        if (piece.Last.Index <= node.CommitIndex)
        {
            // The leader holds everything that is committed here, so the logs are equal up to the snapshot's end.
            Incoming = null;
            AnswerInstalled(piece);
            return;
        }

        if (Installing is not null || Incoming?.Storing is not null || (_reading.Attempts > 1 && _reading.IsWaiting(node.Now)))
        {
            // The host is reading a snapshot, or has failed to more than once. Afterwards this piece is not needed, or the leader repeats
            // it.
            return;
        }

        if (Incoming is null || !Incoming.IsSame(piece))
        {
            Incoming = null;
            if (FindLack?.Invoke(piece.Size) is { } lack)
            {
                RefuseUnread(piece, lack);
                return;
            }

            Incoming = new IncomingSnapshot(piece, node.Home);
        }

        Incoming.Add(piece);
        if (Incoming.IsDamaged)
        {
            Incoming = null;
            RefuseDamaged(piece, "its checksum is wrong");
        }
        else if (Incoming.TryStore(piece))
        {
            node.HandOut(Incoming.Storing!);
        }
        else if (Incoming.IsComplete)
        {
            BeginToInstall(Incoming.InMemory(piece), piece);
        }
        else
        {
            AnswerPiece(piece, Incoming.Received, isInstalled: false, storage.HardStateTicket);
        }
    }

    public void OnStored(IncomingSnapshot incoming, PiecesToStore work)
    {
        incoming.Storing = null;
        if (work.Damage is { } damage)
        {
            Incoming = null;
            RefuseUnread(work.Piece, damage);
        }
        else if (work.Stored is { } snapshot)
        {
            BeginToInstall(snapshot, work.Piece);
        }
        else if (work.Piece.Term == node.Term)
        {
            AnswerPiece(work.Piece, incoming.Received, isInstalled: false, storage.HardStateTicket);
        }
    }

    /// <summary>A node that lends its state installs the snapshot when it has the state.</summary>
    public void OnRead(SnapshotToInstall work)
    {
        if (lender.IsOn)
        {
            work.IsWaitingForState = true;
        }
        else
        {
            Install(work);
        }
    }

    /// <summary>Reading replaces such a state for good, so the node checks now whether it still needs the snapshot.</summary>
    public void LendToInstall(SnapshotToInstall work)
    {
        if (work.Snapshot.Last.Index > node.CommitIndex)
        {
            lender.Lend(work);
            return;
        }

        Installing = null;
        AnswerInstalled(work.Piece);
    }

    /// <summary>
    /// Installs a leader's snapshot that has been read, unless newer entries have arrived meanwhile and the state is still the old one.
    /// </summary>
    public void Install(SnapshotToInstall work)
    {
        Installing = null;
        if (work.State is null)
        {
            RefuseUnread(work.Piece, work.Damage ?? "it was not read");
            return;
        }

        if (work.Snapshot.Last.Index > node.CommitIndex || !node.State.IsFreezable)
        {
            _reading = default;
            node.Install(work);
        }

        AnswerInstalled(work.Piece);
    }

    private void BeginToInstall(Snapshot snapshot, InstallSnapshot piece)
    {
        Incoming = null;
        Installing = new SnapshotToInstall(snapshot, node.State, piece);
        if (node.HasHelpfulHost && node.State.IsFreezable)
        {
            node.HandOut(Installing);
        }
        else if (!lender.IsOn || node.State.IsFreezable)
        {
            Installing.Run();
            OnRead(Installing);
        }
    }

    /// <summary>Says why a piece cannot be from a real leader, or returns null.</summary>
    private static string? WhyMalformed(InstallSnapshot piece)
    {
        bool isPlausible = piece.Last.Index is >= 1 and <= MaxSnapshotIndex && piece.Last.Term >= 1 && piece.Last.Term <= piece.Term
            && piece.MembershipIndex >= 0 && piece.MembershipIndex <= piece.Last.Index
            && (piece.Membership == Membership.None ? piece.MembershipIndex == 0 : piece.Membership.Validate() is null);
        return isPlausible
            ? null
            : $"no snapshot of term {piece.Term} ends at {piece.Last} with the membership of entry {piece.MembershipIndex}";
    }

    private void RefuseUnread(InstallSnapshot piece, string why)
    {
        _reading = _reading.After($"it cannot read the snapshot of {piece.From}, so it stays behind: {why}", node.Now);
        RefuseDamaged(piece, why);
        node.Trace(TraceKind.SnapshotFailed, piece.From, piece.Last.Index, _reading.Failure!);
    }

    private void RefuseDamaged(InstallSnapshot piece, string why)
    {
        node.Trace(TraceKind.MessageIgnored, piece.From, piece.Last.Index, $"the snapshot to {piece.Last} is damaged: {why}");
        AnswerPiece(piece, 0, isInstalled: false, storage.HardStateTicket);
    }

    /// <summary>Acknowledges a snapshot, but only in the piece's term: its round means nothing to the leader of another.</summary>
    private void AnswerInstalled(InstallSnapshot piece)
    {
        if (piece.Term == node.Term)
        {
            AnswerPiece(piece, piece.Size, isInstalled: true, Math.Max(storage.LogTicket, storage.HardStateTicket));
        }
    }

    private void AnswerPiece(InstallSnapshot piece, long received, bool isInstalled, long ticket) =>
        node.SendAfter(ticket, new InstallSnapshotReply(node.Id, piece.From, node.Term, piece.Last, received, isInstalled, piece.Round));
}
