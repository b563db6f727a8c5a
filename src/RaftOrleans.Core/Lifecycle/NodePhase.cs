namespace RaftOrleans.Core;

internal enum NodePhase
{
    /// <summary>It has no process, and waits for a retry or for work on its disk.</summary>
    Waiting,

    /// <summary>It asks its control which member it is.</summary>
    Asking,

    Opening,

    Running,

    /// <summary>A user has crashed it.</summary>
    Held,

    /// <summary>It carries out the verdict of its <see cref="NodeFailure"/>.</summary>
    Failed,

    /// <summary>It is no member here.</summary>
    Absent,

    /// <summary>Its activation has ended. No phase follows.</summary>
    Stopped,
}
