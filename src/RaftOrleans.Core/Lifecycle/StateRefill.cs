using RaftOrleans.Storage;

namespace RaftOrleans.Core;

/// <summary>What one attempt of a <see cref="StateRefill"/> needs. A call without an answer throws a <see cref="LabException"/>.</summary>
internal interface IRefillSite
{
    /// <summary>The other nodes of the group.</summary>
    IEnumerable<NodeId> Peers { get; }

    /// <summary>Where the state goes as it arrives; null for the memory.</summary>
    IStateHome? Home { get; }

    /// <summary>The life of the group; see <see cref="Coverage"/>. A member of another life gives no state.</summary>
    long Life { get; }

    /// <summary>The node's own disk without its snapshot, and the life that it says.</summary>
    Task<(PersistentState Log, long Life)> ReadLogAsync();

    /// <summary>Calls <see cref="StateDonor.OfferAsync"/>.</summary>
    Task<ReadOnlyMemory<byte>> AskAsync(NodeId peer, LogPosition needed);

    /// <summary>Calls <see cref="StateDonor.ReadAsync"/>.</summary>
    Task<ReadOnlyMemory<byte>> ReadAsync(NodeId peer, long index, long offset);

    /// <summary>Says why there is no room for so many bytes, or returns null.</summary>
    string? FindLack(long bytes);

    /// <summary>Runs work that may block outside the node's turns.</summary>
    Task BesideAsync(Action work);

    /// <summary>Carries out <see cref="StateRefill.WriteFor"/>.</summary>
    Task WriteAsync(Snapshot state);
}

/// <summary>Replaces the damaged snapshot of a node that does not run by that of another member. The node keeps its log and vote.</summary>
/// <remarks>Every snapshot has only committed entries, so any member will do, and the group needs no leader.</remarks>
internal static class StateRefill
{
    /// <returns>Null if no member has given a state from which the log continues.</returns>
    /// <exception cref="StorageDamagedException">The log may be of another history than that state.</exception>
    public static async Task<Snapshot?> FetchAsync(IRefillSite site, Func<bool> isWanted)
    {
        // The damaged snapshot proves that the first entry is committed.
        (PersistentState log, long life) = await site.ReadLogAsync();
        LogPosition needed = log is { LogBase.Index: 0, Entries: [var first, ..] } ? first.Position : log.LogBase;
        foreach (NodeId peer in site.Peers.TakeWhile(_ => isWanted()))
        {
            try
            {
                if (await site.AskAsync(peer, needed) is { IsEmpty: false } bytes)
                {
                    StateOffer offer = StateOffer.Decode(bytes);
                    return Coverage.Of(new CopyHistory(site.Life, offer.Position.Last), new CopyMark(life, needed)) == Cover.Yes
                        ? await CopyAsync(site, peer, offer, isWanted)
                        : throw new StorageDamagedException(
                            $"nothing proves that its log has the history of {peer}. It keeps its files, and waits to be replaced");
                }
            }
            catch (LabException)
            {
                // The next member may answer.
            }
        }

        return null;
    }

    /// <summary>As for a leader's snapshot, the log stays if it has the snapshot's last entry.</summary>
    /// <param name="log">The disk without its snapshot.</param>
    public static StorageWrite WriteFor(PersistentState log, Snapshot state)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(state.Last.Index, log.LogBase.Index, nameof(state));
        LogStart? start = log.LogContinues(state.Last) ? null : new LogStart(state.Last, IsReset: true);
        return new StorageWrite(1, log.PromisesBeside(state.Last), state, start, 0, []);
    }

    private static async Task<Snapshot?> CopyAsync(IRefillSite site, NodeId peer, StateOffer offer, Func<bool> isWanted)
    {
        if (site.FindLack(offer.Length) is { } lack)
        {
            throw new IOException(lack);
        }

        (Snapshot state, SnapshotBytes bytes, SnapshotIntake? intake) = (offer.Position, new(), null);
        await site.BesideAsync(() => intake = site.Home is { IsOpen: true } home ? home.Begin() : null);
        await using SnapshotIntake? owned = intake;
        for (long offset = 0; offset < offer.Length;)
        {
            ReadOnlyMemory<byte> piece = await site.ReadAsync(peer, state.Last.Index, offset);
            if (!isWanted())
            {
                return null;
            }

            await site.BesideAsync(intake is null ? () => bytes.Add(piece) : () => intake.Write(piece.Span));
            offset += piece.Length;
        }

        await site.BesideAsync(() =>
        {
            state = intake?.End(state.Last, state.Membership, state.MembershipIndex) ?? state.With(bytes);
            if (state.Checksum != offer.Checksum)
            {
                throw new InvalidDataException($"the state from {peer} does not match its checksum");
            }
        });
        return state;
    }
}
