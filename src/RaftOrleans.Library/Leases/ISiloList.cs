namespace RaftOrleans.Library;

/// <summary>The silos of a cluster as one of them knows them. A silo has a new name after each start.</summary>
internal interface ISiloList
{
    string Self { get; }

    SiloLife LifeOf(string silo);

    /// <summary>Whether this silo has stopped hearing another one. That comes well before it is declared dead, and may be wrong.</summary>
    bool IsSilent(string silo);

    /// <summary>Whether this silo comes first among the active ones, so that it does the work that needs only one.</summary>
    /// <param name="without">A silo that does not count, or null.</param>
    bool IsFirst(string? without);

    /// <summary>Whether a silo was an earlier process at this silo's address, and so has certainly ended.</summary>
    bool IsPredecessor(string silo);
}

internal enum SiloLife
{
    /// <summary>The list has forgotten the silo, or does not have it yet.</summary>
    Unknown,
    Living,

    /// <summary>The cluster has declared the silo dead. It may run on until it learns of that.</summary>
    Dead,
}

/// <summary>An activation of a grain on this silo.</summary>
internal interface IActivation
{
    /// <summary>Begins to deactivate the grain, and leaves its entry in the directory. It may be called again.</summary>
    void End();

    /// <summary>Calls <see cref="LeasedDirectory.ConfirmAsync"/> for its entry.</summary>
    Task<bool> ConfirmAsync();
}
