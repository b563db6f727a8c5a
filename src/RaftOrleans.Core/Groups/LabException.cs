namespace RaftOrleans.Lab;

/// <summary>Something a person asked of the lab could not be done. The message says what, and what to do.</summary>
public sealed class LabException : RaftException, IDiagnosed
{
    /// <summary>Makes one.</summary>
    /// <param name="reason">Which kind of failure.</param>
    /// <param name="message">One or two lines for a person.</param>
    public LabException(LabFailure reason, string message)
        : base(message) => Reason = reason;

    /// <summary>Makes one.</summary>
    public LabException(LabFailure reason, string message, Exception inner)
        : base(message, inner) => Reason = reason;

    internal LabException(LabFailure reason, Diagnostic diagnostic, Exception? inner = null)
        : base(diagnostic.ToString(), inner!) => (Reason, Diagnostic) = (reason, diagnostic);

    /// <summary>Which kind of failure.</summary>
    public LabFailure Reason { get; }

    internal Diagnostic? Diagnostic { get; }

    Diagnostic? IDiagnosed.Diagnostic => Diagnostic;
}

/// <summary>Why the lab could not do something.</summary>
public enum LabFailure
{
    /// <summary>The request itself is wrong: a value out of range, a malformed name.</summary>
    Invalid,

    /// <summary>There is no such group or node.</summary>
    NotFound,

    /// <summary>It exists already, or the node is not in a state in which this makes sense.</summary>
    Conflict,

    /// <summary>This world has no such thing.</summary>
    Unsupported,

    /// <summary>The node is crashed or paused, or its silo is gone.</summary>
    Unavailable,

    /// <summary>No answer within the time allowed.</summary>
    TimedOut,

    /// <summary>The session is not known: it has expired, was closed, or never was. It is never opened again by itself.</summary>
    SessionExpired,
}
