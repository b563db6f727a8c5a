using System.Buffers.Binary;

namespace RaftOrleans.Library;

/// <summary>The content of a lease's document.</summary>
/// <param name="Length">How long the other silos must wait.</param>
/// <param name="IsDoubted">Whether they may count: the owner can extend the lease only by replacing this version.</param>
/// <param name="Replaced">The version before this one. It comes first, because earlier releases recognize a renewal by that number.</param>
internal readonly record struct LeaseRecord(TimeSpan Length, bool IsDoubted, long Replaced)
{
    public const string Prefix = "silo/";

    /// <summary>An empty document with this prefix tells a silo that it was declared dead.</summary>
    public const string RevokedPrefix = "revoked/";

    /// <summary>Comes after all names with either prefix.</summary>
    public const string EndOfNames = "silo0";

    /// <summary>An idle silo writes once in a lease instead of five times. Each write is a flush on every silo.</summary>
    private const int IdleFactor = 5;

    private const int Bytes = (2 * sizeof(long)) + 1;

    /// <summary>Whether the owner may wait longer with its next write. That is one more byte, which earlier releases do not read.</summary>
    public bool IsIdle { get; init; }

    /// <param name="usual">The length for a lease of an earlier release. Its owner renews it only by writing, so it needs no doubt.</param>
    public static LeaseRecord Read(ReadOnlySpan<byte> content, TimeSpan usual) => content.Length < Bytes
        ? new LeaseRecord(usual, IsDoubted: true, Replaced: 0)
        : new LeaseRecord(
            TimeSpan.FromTicks(BinaryPrimitives.ReadInt64LittleEndian(content[sizeof(long)..])),
            content[Bytes - 1] != 0,
            BinaryPrimitives.ReadInt64LittleEndian(content))
        {
            IsIdle = content.Length > Bytes,
        };

    /// <summary>A time until the next write, which is this share of the lease while the owner is busy.</summary>
    public TimeSpan Share(double share) => Length * share * (IsIdle ? IdleFactor : 1);

    public byte[] Encode()
    {
        byte[] content = new byte[IsIdle ? Bytes + 1 : Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(content, Replaced);
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(sizeof(long)), Length.Ticks);
        content[Bytes - 1] = IsDoubted ? (byte)1 : (byte)0;
        return content;
    }
}
