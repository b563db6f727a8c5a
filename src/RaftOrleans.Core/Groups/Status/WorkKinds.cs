namespace RaftOrleans.Core;

/// <summary>The kinds of work that a host does beside the turns of its node.</summary>
[Flags]
internal enum WorkKinds
{
    None = 0,

    /// <summary>Turns a state of an application into the bytes of a snapshot.</summary>
    Take = 1,

    /// <summary>Writes the node's own snapshot beside its log.</summary>
    Store = 2,

    /// <summary>Makes the bytes of a snapshot for a follower.</summary>
    Send = 4,

    /// <summary>Stores or reads the snapshot of a leader.</summary>
    Install = 8,

    /// <summary>Hashes the state for a comparison of copies.</summary>
    Compare = 16,

    /// <summary>Runs the handlers of an application, also on a standby.</summary>
    Apply = 32,
}
