namespace RaftOrleans.Lab;

/// <summary>The timeouts of calls that a user makes by hand, and may then step to their answer.</summary>
internal static class CallTimes
{
    /// <summary>The client of a held group counts real time, which goes on while the group's time is stopped.</summary>
    private static readonly TimeSpan WhileHeld = TimeSpan.FromHours(1);

    /// <param name="usual">The timeout while time runs; null for that of the console.</param>
    public static TimeSpan Within(GroupStatus? status, TimeSpan? usual = null) =>
        status is { IsHeld: true } ? WhileHeld : usual ?? LabGroupSessions.DefaultWithin;

    public static async Task<TimeSpan> WithinAsync(this ILabGroup group, CancellationToken cancellation) =>
        Within(await group.GetStatusAsync(cancellation));
}
