namespace RaftOrleans.Lab;

/// <summary>The time of a lab without that in which a group of grains is held. Clients count real time, which never stops.</summary>
/// <remarks>It looks at the group only while an action waits.</remarks>
internal sealed class RunningTime(ILab lab, ILabGroup group)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private TimeSpan _heldBefore;
    private TimeSpan? _heldSince;

    public TimeSpan Now
    {
        get
        {
            lock (_lock)
            {
                return (_heldSince ?? lab.Now) - _heldBefore;
            }
        }
    }

    public async Task DelayAsync(TimeSpan time, CancellationToken cancellation)
    {
        Task looking = Task.CompletedTask;
        for (TimeSpan end = Now + time; Now < end;)
        {
            await lab.DelayAsync(LookPeriod, cancellation);

            // A silo that does not answer must not delay the timeout.
            if (looking.IsCompleted)
            {
                await looking;
                looking = LookAsync(cancellation);
            }
        }
    }

    /// <inheritdoc cref="ILab.WaitUntilAsync"/>
    public async Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation)
    {
        using CancellationTokenSource ended = new();
        Task late = DelayAsync(within, ended.Token);
        bool holds = false;
        try
        {
            await lab.WaitUntilAsync(async () => (holds = await condition()) || late.IsCompleted, ClientOptions.NoTimeout, cancellation);
            if (!holds)
            {
                await late;
            }

            return holds;
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    /// <summary>Makes a call of a client, and ends it with the outcome of the client's own timeout.</summary>
    /// <param name="call">Gets a timeout that never comes, and the token to pass on.</param>
    /// <param name="silence">The answer if a call to a single node is late.</param>
    public async Task<T> CallAsync<T>(
        GroupClient client, Func<TimeSpan?, CancellationToken, Task<T>> call, TimeSpan within, T silence, CancellationToken cancellation)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            Task<T> answer = call(ClientOptions.NoTimeout, ended.Token);
            await await Task.WhenAny(answer, DelayAsync(within, ended.Token));
            return answer.IsCompleted || client.ExpireCallsOf(ended.Token) ? await answer : silence;
        }
        finally
        {
            await ended.CancelAsync();
        }
    }

    private async Task LookAsync(CancellationToken cancellation)
    {
        bool isHeld;
        try
        {
            isHeld = (await group.GetStatusAsync(cancellation)).IsHeld;
        }
        catch (LabException)
        {
            // Time runs for a group that is gone or does not answer, so that the action ends with its own failure.
            isHeld = false;
        }

        lock (_lock)
        {
            if (isHeld)
            {
                _heldSince ??= lab.Now;
            }
            else if (_heldSince is { } since)
            {
                (_heldBefore, _heldSince) = (_heldBefore + lab.Now - since, null);
            }
        }
    }
}
