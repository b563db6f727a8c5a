namespace RaftOrleans.Core;

/// <content>A process that stops keeps using its group as long as the group answers.</content>
internal sealed partial class GroupClient
{
    private (TimeSpan Since, TimeSpan Silence, string Reason)? _stopping;

    /// <summary>From now on, calls <see cref="Stop"/> when calls have waited for a time in which the group has served none.</summary>
    /// <remarks>Each call begins that time anew, and resumes a client that has stopped.</remarks>
    /// <param name="silence">The time; a group that is known to be slow gets more.</param>
    public void StopWhenSilent(TimeSpan silence, string reason)
    {
        lock (_lock)
        {
            _stopping = (Now, silence, reason);
            _stopReason = null;
        }
    }

    private void StopIfSilent(TimeSpan now)
    {
        if (_stopping is not var (since, silence, reason) || _open.First?.Value is not { } oldest)
        {
            return;
        }

        // Reads alone are no sign of progress: a group without working disks still answers them.
        TimeSpan served = oldest.Query is null ? _commands.ServedAt : _reads.ServedAt;
        TimeSpan waited = now - new[] { since, oldest.Arrived, served }.Max();
        if (waited >= silence && waited >= _commands.Latency * 2)
        {
            Stop(reason);
        }
    }
}
