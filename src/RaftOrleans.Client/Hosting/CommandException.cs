namespace RaftOrleans.Client;

internal static class ExitCode
{
    public const int Done = 0;

    /// <summary>The command failed, or what it asked for does not hold.</summary>
    public const int Failed = 1;

    /// <summary>Wrong usage or a wrong input file.</summary>
    public const int Usage = 2;

    /// <summary>No server, or no leader in time.</summary>
    public const int Unavailable = 3;

    /// <summary>The question could not be decided within its limits.</summary>
    public const int Unknown = 4;
}

/// <summary>Ends a command: one line that says what is wrong, perhaps one that says what to do, and the exit code.</summary>
internal class CommandException(int exitCode, string message, string? advice = null, Exception? inner = null)
    : Exception(message, inner), IDiagnosed
{
    public int ExitCode => exitCode;

    public string? Advice => advice;

    internal Diagnostic? Diagnostic { get; init; }

    Diagnostic? IDiagnosed.Diagnostic => Diagnostic;

    public static CommandException Usage(string message, string? advice = null) => new(Client.ExitCode.Usage, message, advice);

    public static CommandException Failed(string message, string? advice = null) => new(Client.ExitCode.Failed, message, advice);

    public static CommandException Unavailable(string message, string? advice = null) => new(Client.ExitCode.Unavailable, message, advice);

    /// <summary>Runs what the user's input decides, so that a <see cref="LabException"/> is wrong usage.</summary>
    /// <param name="subject">The file or option with which the message begins, if any.</param>
    internal static T AsUsage<T>(Func<T> work, string? subject = null)
    {
        try
        {
            return work();
        }
        catch (LabException failure)
        {
            throw Usage(subject is null ? failure.Message : $"{subject}: {failure.Message}");
        }
    }
}

/// <summary>A request to the server did not do what was asked.</summary>
internal sealed class RequestException(RequestFailure reason, string message, string? advice = null, Exception? inner = null)
    : CommandException(ExitCodeOf(reason), message, advice, inner)
{
    public RequestFailure Reason => reason;

    internal FailureCode Code { get; init; }

    private static int ExitCodeOf(RequestFailure reason) => reason switch
    {
        RequestFailure.NoServer or RequestFailure.TimedOut or RequestFailure.NoLeader => Client.ExitCode.Unavailable,
        RequestFailure.Invalid or RequestFailure.NotFound => Client.ExitCode.Usage,
        _ => Client.ExitCode.Failed,
    };
}

/// <summary>Why a request to the server did not do what was asked.</summary>
internal enum RequestFailure
{
    /// <summary>No server answers there, or one that is not a RaftOrleans host. The request certainly had no effect.</summary>
    NoServer,

    /// <summary>The server did not answer a read in time.</summary>
    TimedOut,

    /// <summary>The group has no leader, or cannot confirm one. A command was certainly not applied.</summary>
    NoLeader,

    /// <summary>The one node that was asked does not lead. A command was certainly not applied.</summary>
    NotLeader,

    /// <summary>The command may have been applied, may be applied later, or never.</summary>
    Unknown,

    /// <summary>The session is not known: expired, closed, or never opened. This request did not apply the command.</summary>
    SessionExpired,

    /// <summary>The request is malformed or out of range.</summary>
    Invalid,

    /// <summary>There is no such group, node or route.</summary>
    NotFound,

    /// <summary>It exists already, or makes no sense in the present state.</summary>
    Conflict,

    /// <summary>This world cannot do it.</summary>
    Unsupported,

    /// <summary>The node that was asked does not run.</summary>
    Unavailable,

    /// <summary>The server wants another token, or refuses the name that it is called by.</summary>
    Unauthorized,

    Failed,
}
