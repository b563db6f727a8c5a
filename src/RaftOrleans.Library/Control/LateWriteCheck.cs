namespace RaftOrleans.Library;

/// <summary>Reads the record of an activation again, because the activation before it may have written after this one has read.</summary>
/// <remarks>Otherwise only a write would reveal that. A late write comes soon or never, so the checks get rarer.</remarks>
/// <param name="hasHomes">Without homes the record may be lost with the memory of a silo. The activation then has the only copy, so it is never checked.</param>
/// <param name="changing">Held by each write of the record.</param>
/// <param name="verify">Ends the activation if another one has written the record.</param>
internal sealed class LateWriteCheck(TimeProvider time, bool hasHomes, AsyncGate changing, Func<Task> verify)
{
    private readonly long _activatedAt = time.GetTimestamp();
    private TimeSpan _dueAfter = TimeSpan.FromSeconds(10);

    /// <summary>The task never fails; a check that has failed is due again at once.</summary>
    public async Task RunIfDueAsync()
    {
        TimeSpan age = time.GetElapsedTime(_activatedAt);
        if (!hasHomes || age < _dueAfter)
        {
            return;
        }

        _dueAfter = 2 * age;
        await changing.EnterAsync(CancellationToken.None);
        Task verified = verify();
        await verified.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        changing.Leave();
        _dueAfter = verified.IsCompletedSuccessfully ? _dueAfter : age;
    }
}
