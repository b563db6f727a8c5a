namespace RaftOrleans.Core;

/// <summary>Sends commands of any state machine, and says what became of commands and reads.</summary>
internal static class LabGroupCommands
{
    /// <summary>Sends a command, in or without a session, and waits until it is applied or the time is over.</summary>
    /// <param name="command">The state machine's command.</param>
    /// <param name="options">Whom to ask, how long, in which session.</param>
    /// <param name="cancellation">Ends the wait; the command may still be applied.</param>
    public static Task<ProposalAnswer> SendAsync(
        this IRaftGroup group, ReadOnlyMemory<byte> command, CommandOptions options = default, CancellationToken cancellation = default) =>
        options.Session is { } session
            ? group.ProposeOnceAsync(session with { Command = command }, options.Via, options.Within, cancellation)
            : group.ProposeAsync(command, options.Via, options.Within, cancellation);

    /// <summary>Describes what became of a command, and whether the client can send it again.</summary>
    /// <param name="options">How the command was sent.</param>
    public static string Describe(this ProposalAnswer answer, string group, CommandOptions options = default) =>
        Diagnoses.Of(answer, group, options).ToString();

    /// <summary>Describes what became of a read.</summary>
    /// <param name="via">The node that was asked, or null for the leader.</param>
    public static string Describe(this ReadAnswer answer, string group, NodeId? via = null) => Diagnoses.Of(answer, group, via).ToString();
}
