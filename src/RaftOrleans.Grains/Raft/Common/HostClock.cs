namespace RaftOrleans.Grains;

/// <summary>The clock of the host's timeouts. A silo must start and stop also while a test holds the <see cref="Clock"/> still.</summary>
internal static class HostClock
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    public static TimeProvider Time => TimeProvider.System;

    /// <summary>Waits for a condition that has no reliable event, or until a cancellation.</summary>
    public static async Task UntilAsync(Func<bool> condition, CancellationToken cancellation)
    {
        while (!condition() && !cancellation.IsCancellationRequested)
        {
            await Time.PauseAsync(PollInterval, cancellation);
        }
    }
}
