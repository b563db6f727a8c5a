using System.Runtime.CompilerServices;

namespace RaftOrleans.Client;

// Compiled programs call this signature. The low priority makes the compiler choose the current one.
public partial class CommandException
{
    [Obsolete("Use the constructor with an inner exception."), OverloadResolutionPriority(-1)]
    public CommandException(int exitCode, string message, string? advice = null)
        : this(exitCode, message, advice, inner: null)
    {
    }
}
