namespace RaftOrleans.Core;

/// <summary>Why a request failed, where its <see cref="LabFailure"/> or HTTP status does not say enough for a caller to decide.</summary>
/// <remarks>Grain calls carry the numbers and REST problems the names, so members are only appended.</remarks>
internal enum FailureCode
{
    /// <summary>The kind of failure says it all.</summary>
    Other,

    /// <summary>The one node that was asked does not lead.</summary>
    NotLeader,

    /// <summary>The group has no leader at this moment.</summary>
    NoLeader,

    /// <summary>A command waited for a leader in vain.</summary>
    NoLeaderInTime,

    /// <summary>The one node that was asked for a read knows no leader.</summary>
    NoLeaderForRead,

    /// <summary>A read waited for a leader in vain.</summary>
    NoLeaderForReadInTime,

    /// <summary>The leader did not accept the command, which can be sent again.</summary>
    Busy,

    /// <summary>A change of leaders has lost the command, which can be sent again.</summary>
    Dropped,

    ReadTimedOut,

    /// <summary>The command may have been applied, and the message says so.</summary>
    CommandUnknown,

    /// <summary>The same for a change of sessions, members or the leader.</summary>
    ChangeUnknown,

    /// <summary>The group no longer remembers ids as early as that of the command.</summary>
    IdExpired,

    SessionExpired,
}

/// <summary>An exception that may have its message in parts.</summary>
internal interface IDiagnosed
{
    /// <summary>Null if the message was written as one string.</summary>
    Diagnostic? Diagnostic { get; }
}
