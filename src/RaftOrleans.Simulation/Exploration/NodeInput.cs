namespace RaftOrleans.Simulation;

/// <summary>What happens to a node in one step.</summary>
/// <param name="Message">The message that it receives, or null.</param>
/// <param name="Number">The number of a client's write, or how many unsynced records survive a crash.</param>
internal readonly record struct NodeInput(InputKind Kind, Message? Message = null, int Number = 0)
{
    /// <summary>Whether the node starts again from its disk.</summary>
    public bool IsStart => Kind is InputKind.Crash or InputKind.Wipe;

    /// <inheritdoc/>
    public override string ToString() => Kind switch
    {
        InputKind.Message => $"receives {Message}",
        InputKind.ElectionTimeout => "hears no leader and starts an election",
        InputKind.Write => $"gets write {Number} of the clients",
        InputKind.DiskWrite => "finishes a disk write",
        InputKind.Wipe => "crashes, loses its disk, and restarts under its old name",
        _ when Number > 0 => $"crashes, which leaves {Plural.Of(Number, "unsynced record")}, and restarts",
        _ => "crashes and restarts",
    };
}

internal enum InputKind
{
    Message,
    ElectionTimeout,
    Write,
    DiskWrite,
    Crash,
    Wipe,
}
