namespace RaftOrleans.Core;

/// <content>For callers that hold something in a session, and have work of their own in the background.</content>
internal sealed partial class GroupClient
{
    /// <summary>Answers a linearizable query on which a lease depends, even if the client refuses other calls.</summary>
    /// <exception cref="LabException">The time is up, or the state machine has thrown.</exception>
    public async Task<ReadAnswer> AskUrgentlyAsync(ReadOnlyMemory<byte> query, TimeSpan deadline, CancellationToken cancellationToken)
    {
        PendingCall call = new(this) { Query = new ReadRequest(query, ReadConsistency.Linearizable), IsPatient = true, IsUrgent = true, Deadline = deadline };
        await Submit(call, cancellationToken);
        return call.IsLate ? throw new LabException(LabFailure.TimedOut, $"group '{Name}' did not answer in time") : call.Read.OrThrow();
    }

    /// <summary>Whether most nodes have answered a recent probe. If calls wait all the same, the group is electing, and this process is not cut off.</summary>
    public bool ReachesMajority(TimeSpan within)
    {
        lock (_lock)
        {
            TimeSpan since = Now - within;
            return _heardAt.Count(heard => heard >= since) > _shape?.Count / 2;
        }
    }

    /// <param name="waitingElsewhere">Calls that the caller has accepted and not passed on yet.</param>
    /// <exception cref="RaftOverloadedException">There is no room for one more call.</exception>
    public void RequireRoom(int waitingElsewhere)
    {
        lock (_lock)
        {
            if (_open.Count + waitingElsewhere >= _options.MaxWaitingCalls)
            {
                throw new RaftOverloadedException(Name, _options.MaxWaitingCalls);
            }
        }
    }

    /// <summary>Runs work on a thread that holds no lock and belongs to no grain. The work must not throw.</summary>
    public void Run(Action work) => Later(() =>
    {
        work();
        return Task.CompletedTask;
    });
}
