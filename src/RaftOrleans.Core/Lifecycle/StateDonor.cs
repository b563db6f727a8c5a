using System.Buffers;
using System.Buffers.Binary;

namespace RaftOrleans.Core;

/// <summary>A snapshot that a member is ready to give.</summary>
/// <remarks>On the wire it is that snapshot with other data: the length (8 bytes, little-endian) and the checksum (4).</remarks>
internal sealed record StateOffer(Snapshot Position, long Length, uint Checksum)
{
    public static StateOffer Decode(ReadOnlyMemory<byte> bytes)
    {
        Snapshot head = SnapshotCodec.Decode(bytes);
        ReadOnlySpan<byte> data = head.Data.Span;
        return new(head, BinaryPrimitives.ReadInt64LittleEndian(data), BinaryPrimitives.ReadUInt32LittleEndian(data[sizeof(long)..]));
    }

    public ReadOnlyMemory<byte> Encode()
    {
        byte[] data = new byte[sizeof(long) + sizeof(uint)];
        BinaryPrimitives.WriteInt64LittleEndian(data, Length);
        BinaryPrimitives.WriteUInt32LittleEndian(data.AsSpan(sizeof(long)), Checksum);
        ArrayBufferWriter<byte> bytes = new();
        SnapshotCodec.Encode(Position.With(new SnapshotBytes(data)), bytes);
        return bytes.WrittenMemory;
    }
}

/// <summary>Gives the snapshot of a running node to members that ask in a <see cref="StateRefill"/>. Calls come in its turns.</summary>
/// <param name="beside">Runs work that may block outside these turns.</param>
/// <param name="after">Runs work in a later turn.</param>
internal sealed class StateDonor(Func<Action, Task> beside, Action<TimeSpan, Action> after, int pieceBytes)
{
    /// <summary>A snapshot that is kept for a member holds memory, or room on the disk.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, Transfer> _transfers = [];

    /// <param name="needed">A committed entry that the snapshot must include.</param>
    /// <param name="input">Hands the node an input.</param>
    /// <returns>An encoded <see cref="StateOffer"/>; empty if the node has no such snapshot yet.</returns>
    public async Task<ReadOnlyMemory<byte>> OfferAsync(
        int asker, LogPosition needed, RaftNode core, Action<Action<RaftNode, TimeSpan>> input)
    {
        if (core.CopyDifference is not null)
        {
            return default;
        }

        if (core.Snapshot is not { } snapshot || snapshot.Last.Index < needed.Index)
        {
            input((node, now) => node.TakeSnapshotUpTo(needed, now));
            return default;
        }

        Transfer transfer = await BesideAsync(() => new Transfer(snapshot));
        _transfers[asker] = transfer;
        ForgetWhenIdle(asker, transfer, transfer.Offset);
        return transfer.Offer.Encode();
    }

    /// <summary>The next piece of the offered snapshot.</summary>
    /// <exception cref="LabException">The transfer has ended, or the disk has failed.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(int asker, long index, long offset)
    {
        if (_transfers.GetValueOrDefault(asker) is not { } transfer
            || (transfer.Offer.Position.Last.Index, transfer.Offset) != (index, offset))
        {
            throw new LabException(LabFailure.Unavailable, "the node no longer offers this state");
        }

        int length = (int)Math.Min(pieceBytes, transfer.Offer.Length - offset);
        transfer.Offset += length;
        return await BesideAsync(() => transfer.Read(offset, length));
    }

    private void ForgetWhenIdle(int asker, Transfer transfer, long offset) => after(ForgetAfter, () =>
    {
        if (transfer.Offset != offset)
        {
            ForgetWhenIdle(asker, transfer, transfer.Offset);
        }
        else if (_transfers.GetValueOrDefault(asker) == transfer)
        {
            _transfers.Remove(asker);
        }
    });

    private async Task<T> BesideAsync<T>(Func<T> work)
    {
        try
        {
            T result = default!;
            await beside(() => result = work());
            return result;
        }
        catch (Exception failure) when (failure is IOException or Storage.StorageDamagedException)
        {
            throw new LabException(LabFailure.Unavailable, Diagnostic.Because("the node cannot read its state", failure.Message), failure);
        }
    }

    private sealed class Transfer(Snapshot snapshot)
    {
        public StateOffer Offer { get; } = new(snapshot, snapshot.Length, snapshot.Checksum);

        public Func<long, int, ReadOnlyMemory<byte>> Read { get; } = ReaderOf(snapshot);

        public long Offset { get; set; }

        private static Func<long, int, ReadOnlyMemory<byte>> ReaderOf(Snapshot snapshot)
        {
            if (snapshot.Documents is not var (sessions, documents))
            {
                SnapshotBytes bytes = snapshot.ToBytes();
                return (offset, length) => bytes.Slice(offset, length);
            }

            SnapshotPager pager = new(sessions, documents);
            return (offset, length) => pager.ReadPage(offset, length);
        }
    }
}
