using System.Globalization;

namespace RaftOrleans.Consensus;

/// <summary>A digest in the log of a typed group. It records the state after an entry, so a replay can be checked.</summary>
/// <remarks>It is the content of a no-op, which earlier releases ignore. It holds even if that no-op is never committed.</remarks>
internal static class RecordedDigest
{
    public static ReadOnlyMemory<byte> Encode(CopyDigest digest) => Codec.Encode(digest, CopyNoteCodec.WriteDigest);

    public static bool IsIn(LogEntry entry) => entry is { Kind: EntryKind.NoOp, Command.IsEmpty: false };

    /// <exception cref="CodecException">The entry is malformed.</exception>
    public static CopyDigest Decode(LogEntry entry) => Codec.Decode(entry.Command, CopyNoteCodec.ReadDigest);

    /// <summary>Compares the parts that both have, as a comparison of copies does.</summary>
    /// <exception cref="NewerVersionException">They differ.</exception>
    public static void Require(CopyDigest recorded, CopyDigest own)
    {
        bool isSameBuild = recorded.Build == own.Build;
        foreach (CopyPart part in own.Parts.Where(part => part.Name.Length > 0 || isSameBuild))
        {
            if (recorded.Parts.Any(other => other.Name == part.Name && other.Hash != part.Hash))
            {
                string what = part.Name.Length > 0 ? $"value of '{part.Name}'" : "state";
                throw new NewerVersionException(string.Create(
                    CultureInfo.InvariantCulture,
                    $"this build would change the past, because its handlers give another {what} after entry {recorded.Index} than the log"
                    + $" records; run the earlier build with this data, stop it in order or save a new backup, and then start this one."
                    + $" If that build fails too, a handler uses the clock or random numbers; CompareInterval=0s accepts new results"));
            }
        }
    }

    /// <summary>The same for a state that has just applied the entry of the digest, outside a node.</summary>
    /// <inheritdoc cref="Require(CopyDigest, CopyDigest)" path="/exception"/>
    public static void Require(CopyDigest recorded, ReplicatedState state)
    {
        if (state.Machine is IComparableStateMachine machine)
        {
            Require(recorded, recorded with { Build = StateDigests.BuildOf(state), Parts = StateDigests.Of(machine).Parts });
        }
    }
}
