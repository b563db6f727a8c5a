namespace RaftOrleans.Client;

/// <summary>Lets a command that names the leader wait for an election, within its timeout, as a write does.</summary>
internal sealed class ElectionWait(Invocation run, RaftConnection connection)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly Deadline _deadline = new(run.Time, connection.Timeout);

    /// <summary>Sends a control, and again after an election. The host refuses a missing leader before it changes anything.</summary>
    /// <param name="control">The last part of its route.</param>
    /// <param name="longer">How much longer than the timeout the control itself may take.</param>
    public async Task<Answer<ControlAnswer>> ControlAsync(
        string control, object request, CancellationToken cancellation, TimeSpan longer = default)
    {
        TimeSpan within = connection.Timeout;
        string? tried = null;
        while (true)
        {
            try
            {
                return await connection.PostAsync<ControlAnswer>($"control/{control}", request, within + longer, cancellation);
            }
            catch (RequestException refusal) when (refusal.Code == FailureCode.NoLeader && !_deadline.IsOver)
            {
                // The control may not fit the leader that there is, as "resume leader" does not fit a running one.
                string leader = await LeaderAsync(cancellation);
                if (leader == tried)
                {
                    throw;
                }

                (tried, within) = (leader, _deadline.Left);
            }
        }
    }

    /// <exception cref="RequestException">No node was elected in time, or none can be because the group's time stands still.</exception>
    public async Task<string> LeaderAsync(CancellationToken cancellation)
    {
        while (true)
        {
            GroupStatusAnswer status = await connection.GetStatusAsync(cancellation);
            if (status.Leader is { } leader)
            {
                return leader;
            }

            string none = $"group '{connection.Group}' has no leader";
            WorldAnswer world = (await connection.GetAsync<WorldAnswer>(SteppingCommands.RouteOf(run, ""), cancellation)).Value;
            if (world.IsPaused == true || world.Group is not null)
            {
                string cause = world.Group is null ? "the world's time is paused" : "the group is held";
                throw Refusal(
                    new(none, $"{cause}, so no node is elected"), "name a node, or let time pass with `raft step` or `raft resume-world`");
            }

            if (_deadline.IsOver)
            {
                throw Refusal(
                    new($"{none} after {DurationArgument.Format(connection.Timeout)}", status.Trouble),
                    "run `raft status` to see the nodes and the faults, or allow more time with --timeout");
            }

            await Task.Delay(_deadline.Left < Pause ? _deadline.Left : Pause, run.Time, cancellation);
        }
    }

    private static RequestException Refusal(Diagnostic message, string advice) =>
        new(RequestFailure.NoLeader, $"{message}", advice) { Diagnostic = message };
}
