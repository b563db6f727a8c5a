namespace RaftOrleans.Core;

/// <summary>A lab in real time. Its processes can stall, and they outlive the process that runs a scenario on them.</summary>
internal interface IRealTimeLab
{
    /// <summary>Starts to watch all silos for one run, before its group is created.</summary>
    /// <param name="traces">Whether to collect every step of the group's nodes.</param>
    /// <exception cref="LabException">A silo does not answer, or does not allow faults.</exception>
    Task<IRunWatch> WatchRunAsync(string group, bool traces, CancellationToken cancellation);

    IGroupHold HoldOf(string group);

    /// <summary>A view of this lab for one exact run, which creates the group through it.</summary>
    ExactLab Exactly(string group, long seed);
}

/// <summary>Watches the silos during a run, and renews the lease of its <see cref="GroupSpecification.IsTemporary">temporary group</see>.</summary>
internal interface IRunWatch : IAsyncDisposable
{
    /// <summary>The address of a dashboard that shows the cluster, or null.</summary>
    string? Dashboard { get; }

    /// <summary>What each process has observed so far.</summary>
    Task<IReadOnlyList<RunObservation>> ReadAsync();

    /// <summary>Stops the clocks of the group's nodes, or lets them continue. Messages still arrive.</summary>
    Task HoldClocksAsync(bool areHeld);

    /// <summary>Turns the temporary group into an ordinary one.</summary>
    Task KeepGroupAsync();
}

/// <summary>The steps of the nodes in one process, and the stalls of that process.</summary>
internal sealed record RunObservation(IReadOnlyList<TraceStep> Steps, IReadOnlyList<Interruption> Stalls)
{
    /// <summary>The number of messages that its nodes have sent; null if steps are missing.</summary>
    public long? Messages { get; init; }

    /// <summary>Clients of 0.6.0 count the <see cref="Messages"/> only if this is true.</summary>
    public bool HasCommits { get; init; }
}

/// <summary>A period in which a run made no progress, in the world's time.</summary>
/// <param name="IsLoss">Whether a silo has not answered at all. Otherwise a process has measured its own delay.</param>
internal sealed record Interruption(TimeSpan From, TimeSpan Length, bool IsLoss = false);
