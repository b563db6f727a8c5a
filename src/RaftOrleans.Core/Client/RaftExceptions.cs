namespace RaftOrleans;

/// <summary>The base of the exceptions with which a call to a group fails. A call whose time is up throws a <see cref="TimeoutException"/>.</summary>
public abstract class RaftException : Exception
{
    private protected RaftException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }
}

/// <summary>The command may have been applied or not, and the group cannot tell any more. Read the state to find out.</summary>
public sealed class OutcomeUnknownException(string group, string reason)
    : RaftException($"group '{group}' may or may not have applied the command: {reason}")
{
    /// <summary>The group.</summary>
    public string Group { get; } = group;

    internal string Reason { get; } = reason;
}

/// <summary>Too many calls of this process already wait for the group. Nothing was sent, so the call can be retried later.</summary>
/// <param name="group">The group.</param>
/// <param name="limit">How many calls may wait.</param>
public sealed class RaftOverloadedException(string group, int limit)
    : RaftException($"{limit} calls of this process already wait for group '{group}', which is the limit (MaxWaitingCalls); nothing was sent")
{
    /// <summary>The group.</summary>
    public string Group { get; } = group;

    /// <summary>How many calls may wait.</summary>
    public int Limit { get; } = limit;
}

/// <summary>A change would let the state of a group grow beyond its quota. It was not applied. Reading, deleting and shrinking continue.</summary>
/// <param name="group">The group.</param>
/// <param name="stateBytes">The size of its state.</param>
/// <param name="quotaBytes">Its quota.</param>
public sealed class RaftQuotaExceededException(string group, long stateBytes, long quotaBytes) : RaftException(FormattableString.Invariant(
    $"group '{group}' has {stateBytes} bytes and a quota of {quotaBytes}, so a change that lets it grow was not applied; delete data, or raise the quota")
    + ", which by default follows the memory or the disk of the silos")
{
    /// <summary>The group.</summary>
    public string Group { get; } = group;

    /// <summary>The size of its state, in bytes.</summary>
    public long StateBytes { get; } = stateBytes;

    /// <summary>Its quota, in bytes. Each group of a grain storage has an equal share of the storage's quota.</summary>
    public long QuotaBytes { get; } = quotaBytes;
}

/// <summary>
/// The group has answered with a failure, and continues: a handler threw an exception, a command would have left a state that cannot be kept,
/// a node may be too old for the message, or this build has changed the stored contract of the command.
/// </summary>
/// <param name="message">The message of the handler's exception, or the reason with its remedy.</param>
public sealed class RaftCommandException(string message) : RaftException(message);
