namespace RaftOrleans.Simulation;

/// <summary>Something that is still to happen in a world.</summary>
/// <param name="Id">Its number, the same in every repetition of the run.</param>
/// <param name="At">When it happens without interference; for a timer, when the node's clock shows its next deadline.</param>
/// <param name="Group">The group of the node, or empty.</param>
/// <param name="Node">The node it happens to, or <see cref="NodeId.None"/>.</param>
/// <param name="Message">The message, or null where it is none.</param>
/// <param name="IsLost">Whether the message will not arrive: its link was cut, or its receiver does not run.</param>
public sealed record PendingEvent(long Id, TimeSpan At, PendingKind Kind, string Group, NodeId Node, Message? Message, bool IsLost);

/// <summary>A pending event of the world.</summary>
public enum PendingKind
{
    /// <summary>A message arrives.</summary>
    Message,

    /// <summary>A node's next deadline is reached.</summary>
    Timer,

    /// <summary>A disk has made durable what it was given.</summary>
    DiskSync,

    /// <summary>A client, a fault or the world itself does something.</summary>
    Action,
}
