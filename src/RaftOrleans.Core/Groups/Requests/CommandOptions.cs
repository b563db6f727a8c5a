namespace RaftOrleans.Lab;

/// <summary>How a command is sent to a group.</summary>
public readonly record struct CommandOptions
{
    /// <summary>The node to ask, once; null for the leader, which is found and asked again as long as there is time.</summary>
    public NodeId? Via { get; init; }

    /// <summary>How long to try, in the world's time; null for the lab's default.</summary>
    public TimeSpan? Within { get; init; }

    /// <summary>The session and the command's numbers in it, without the command; null for none. Such a command is applied once.</summary>
    public SessionCommand? Session { get; init; }
}
