using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>The length of a typed state as JSON.</summary>
/// <param name="At">When it was measured, in bytes of commands since the first quota; -1 for before that.</param>
internal sealed record MeasuredSize(long Bytes, long At);

/// <summary>The replicated quota of a typed state.</summary>
/// <remarks>
/// Versions of an application write the same state with different lengths, so no node decides by its own measurement. Sizes come through the log.
/// </remarks>
/// <param name="Sent">The bytes of all commands that were applied since the first quota.</param>
internal readonly record struct TypedQuota(LoggedQuota Limit, MeasuredSize Size, long Sent)
{
    /// <summary>A state that is nearly full is measured at most so often while it gets commands of the size of its quota.</summary>
    private const int MaxMeasurements = 16;

    /// <summary>Whether the next command needs a new measurement or a trial first.</summary>
    public bool IsUsedUp() => Size.Bytes >= Limit.Bytes || Sent - Size.At > Allowance();

    /// <summary>Whether a newer measurement changes a decision soon.</summary>
    public bool IsOutdatedBy(MeasuredSize size) => size.At > Size.At
        && (size.At - Size.At > Allowance() / 2 || size.Bytes - Size.Bytes > Allowance() / 2 || (size.Bytes >= Limit.Bytes) != (Size.Bytes >= Limit.Bytes));

    private long Allowance() => Math.Max(Limit.Bytes - Size.Bytes, Limit.Bytes / MaxMeasurements);
}

/// <summary>The command that changes a <see cref="TypedQuota"/>. Each part may be missing.</summary>
internal sealed record QuotaNote(LoggedQuota? Limit, MeasuredSize? Size)
{
    public ReadOnlyMemory<byte> ToCommand() => MessageBytes.Write(TypedWords.Quota, JsonSerializer.SerializeToUtf8Bytes(this, MessageJson.Options));

    public TypedQuota? ApplyTo(TypedQuota? before)
    {
        if (before is not { } quota)
        {
            // A state of unknown size counts as full, so that the first command has it measured.
            return Limit is null ? null : new TypedQuota(Limit, new MeasuredSize(Size?.Bytes ?? long.MaxValue, 0), 0);
        }

        return new TypedQuota(Limit ?? quota.Limit, Size?.At >= quota.Size.At && Size.At <= quota.Sent ? Size : quota.Size, quota.Sent);
    }
}

/// <summary>What a node finds when it measures its state, and tries a command on a copy if the state is full.</summary>
/// <param name="IsNews">Whether the log should get the size.</param>
/// <param name="Growth">By how many bytes the command lets the state grow; null if the state has room.</param>
internal sealed record QuotaTrial(MeasuredSize Size, long Quota, bool IsNews, long? Growth)
{
    /// <param name="command">Empty to measure only.</param>
    public static ReadOnlyMemory<byte> ToQuery(ReadOnlyMemory<byte> command) => MessageBytes.Write(TypedWords.Trial, command.Span);
}

/// <summary>The duties that keep a quota. A planted bug overrides one.</summary>
internal class QuotaDuties
{
    public static QuotaDuties Standard { get; } = new();

    /// <summary>Whether a snapshot holds the quota. A node that forgot it would apply what the others reject.</summary>
    public virtual bool KeepsQuotaInSnapshots() => true;

    /// <summary>Whether a command for a full state is tried on a copy. Otherwise nothing could shrink the state.</summary>
    public virtual bool TriesCommands() => true;

    /// <summary>Whether the horizon fences a writer in place of a cleared state that was collected.</summary>
    public virtual bool FencesAtHorizon() => true;

    /// <summary>Whether a process renews its claims. Otherwise a collection fences activations that have only been idle.</summary>
    public virtual bool RenewsClaims() => true;

    /// <summary>Whether a claim stays behind if another writer has cleared its state since.</summary>
    public virtual bool ComparesClaims() => true;
}
