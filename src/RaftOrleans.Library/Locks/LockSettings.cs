namespace RaftOrleans.Library;

/// <summary>What the parts of a <see cref="LockClient"/> share.</summary>
/// <param name="SessionTimeout">The group ends a session after this time without a keep-alive.</param>
/// <param name="CallbackFailed">Reports an exception from the application's callback on a token. It must not throw.</param>
internal sealed record LockSettings(TimeSpan SessionTimeout, Action<Exception> CallbackFailed)
{
    /// <summary>How long a caller waits until the group has removed its claim. After that the removal continues without it.</summary>
    public static readonly TimeSpan LeaveWithin = TimeSpan.FromSeconds(2);

    public LockDuties Duties { get; init; } = LockDuties.Standard;

    /// <summary>How long a holder trusts a keep-alive. The other half is for holders that have to finish, and for clocks that run at different speeds.</summary>
    public TimeSpan Lease => SessionTimeout / 2;

    /// <summary>The time between two keep-alives.</summary>
    public TimeSpan Period => SessionTimeout / 8;
}

/// <summary>What the guarantees require of a <see cref="LockClient"/>. The search overrides one method at a time to plant a bug; nothing else may.</summary>
internal class LockDuties
{
    public static LockDuties Standard { get; } = new();

    /// <summary>Whether each keep-alive compares the claims with the group's. A restored group may know the session, but not its locks.</summary>
    public virtual bool Verifies() => true;
}
