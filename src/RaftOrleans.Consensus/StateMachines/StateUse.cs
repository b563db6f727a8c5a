namespace RaftOrleans.Consensus;

/// <summary>A state machine that rejects growth beyond a quota. The quota is a part of its state, so all copies decide alike.</summary>
internal interface IHasQuota
{
    /// <summary>Any thread may read it. It may be slightly out of date.</summary>
    StateUse Use { get; }
}

/// <summary>A quota as the log has it.</summary>
/// <param name="Setter">The number of the node whose silo has asked for it; 0 for none.</param>
internal sealed record LoggedQuota(long Bytes, int Setter);

/// <summary>What one node knows of the size of its state.</summary>
/// <param name="Bytes">The size when it was last measured.</param>
/// <param name="Quota">Null while the log has none.</param>
internal readonly record struct StateUse(long Bytes, LoggedQuota? Quota)
{
    /// <summary>Whether an engine keeps the state on the disk, so that it takes no memory.</summary>
    public bool IsOnDisk { get; init; }

    /// <summary>A high guess of the growth since the measurement; 0 if the state has not changed.</summary>
    public long Unmeasured { get; init; }

    /// <summary>The memory that the objects of one instance of a typed state take; 0 for other states.</summary>
    public long ObjectBytes { get; init; }

    /// <summary>When it was measured, in bytes of commands since the first quota; -1 for before that.</summary>
    public long MeasuredAt { get; init; }

    /// <summary>Whether the log should get this measurement.</summary>
    public bool IsNews { get; init; }
}
