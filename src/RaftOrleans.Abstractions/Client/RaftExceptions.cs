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
    : RaftException($"group '{group}' may have applied the command or not: {reason}")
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
