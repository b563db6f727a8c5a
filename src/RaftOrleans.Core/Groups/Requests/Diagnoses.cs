namespace RaftOrleans.Core;

/// <summary>The code and the words for each outcome of a request to a group.</summary>
internal static class Diagnoses
{
    private const string NotAccepted = "the command was not accepted";
    private const string NotAnswered = "the read was not answered";
    private const string NotByThisRequest = "this request did not apply the command";
    private const string MayBeApplied = "may have been applied or may still be applied";
    private const string SendAgain = "send it again";

    public static Diagnostic Of(ProposalAnswer answer, string group, CommandOptions options) => answer.Outcome switch
    {
        ProposalOutcome.Applied => new(FormattableString.Invariant($"the command is applied at index {answer.Index}")),
        ProposalOutcome.NotLeader when options.Via is { } node => NotLeader(node, answer.Leader),
        ProposalOutcome.NotLeader => NoLeaderInTime(NotAccepted, group) with { Hint = SendAgain },
        ProposalOutcome.Busy => Coded(FailureCode.Busy, NotAccepted, "the group is busy", SendAgain),
        ProposalOutcome.Dropped =>
            Coded(FailureCode.Dropped, "the command was certainly not applied", "it was lost in a change of leaders", SendAgain),
        ProposalOutcome.SessionExpired when options.Session?.Id is { } id => Coded(
            FailureCode.IdExpired,
            $"id {id} is earlier than those that the group remembers, or another one has its time; {NotByThisRequest}",
            hint: "read the state to see whether an earlier one with its id did"),
        ProposalOutcome.SessionExpired when Expired(options.Session?.Session ?? 0) is var expired => Coded(
            FailureCode.SessionExpired,
            NotByThisRequest,
            expired.What,
            $"{expired.Hint}, and read the state to see whether an earlier request applied the command"),

        // The node's reason may end with a hint.
        ProposalOutcome.Refused => Diagnostic.Parse($"the command was refused, because {answer.Reason}"),
        _ when answer.Reason is { } reason =>
            Coded(FailureCode.CommandUnknown, "the command may have been applied, and sending it again will not tell", reason),

        // The answer does not say whether the time ran out or the node stopped.
        _ => Coded(FailureCode.CommandUnknown, $"the command got no answer, and {MayBeApplied}", hint: HowToFindOut(options.Session)),
    };

    /// <param name="via">The node that was asked, or null for the leader.</param>
    public static Diagnostic Of(ReadAnswer answer, string group, NodeId? via) => answer.Outcome switch
    {
        ReadOutcome.Answered => new(FormattableString.Invariant($"answered from the state at index {answer.Index}")),
        ReadOutcome.NotLeader when via is { } node => Coded(
            FailureCode.NoLeaderForRead,
            answer.Leader.IsNone
                ? $"{node} knows of no leader that could confirm the read"
                : $"{node} did not get the read confirmed, and believes that {answer.Leader} leads",
            hint: "use consistency=stale to read its own state"),
        ReadOutcome.NotLeader => NoLeaderInTime(NotAnswered, group) with
        {
            Code = FailureCode.NoLeaderForReadInTime,
            Hint = "use consistency=stale with node= to read without one",
        },

        // The answer does not say what the read was waiting for: a majority, the leader, an entry or the network.
        _ => Coded(FailureCode.ReadTimedOut, $"{NotAnswered} in time", hint: "try again"),
    };

    /// <summary>Whether a call has ended without the answer of its node, which <see cref="WithCrash"/> may explain.</summary>
    public static bool IsUnanswered(Diagnostic failure) => failure is
    {
        Code: FailureCode.CommandUnknown or FailureCode.ChangeUnknown or FailureCode.ReadTimedOut or FailureCode.NoLeaderForRead,
        Cause: null,
    };

    /// <summary>Names the crash of the node that was asked. Returns the failure itself if that node has not crashed.</summary>
    /// <param name="status">The group just after the call.</param>
    public static Diagnostic WithCrash(Diagnostic failure, NodeId asked, GroupStatus status)
    {
        if (!IsUnanswered(failure) || WhyUnanswered(asked, status) is not { } crash)
        {
            return failure;
        }

        return failure.Code switch
        {
            FailureCode.CommandUnknown => failure with { What = $"{crash}, so the command {MayBeApplied}" },
            FailureCode.ChangeUnknown => failure with { Cause = crash },
            _ => failure with { What = $"{crash} the read", Hint = "ask another node" },
        };
    }

    /// <summary>Says that the node that was asked has crashed; null if it has not.</summary>
    public static string? WhyUnanswered(NodeId asked, GroupStatus status) =>
        status.Nodes.Any(node => node.Id.Number == asked.Number && node.Health == NodeHealth.Crashed)
            ? $"{asked} crashed before it answered"
            : null;

    public static Diagnostic ReadTimedOut(string cause) => Coded(FailureCode.ReadTimedOut, NotAnswered, cause, "try again");

    public static Diagnostic NoLeader(string what, string? cause = null) => Coded(FailureCode.NoLeader, what, cause);

    public static Diagnostic NoLeaderInTime(string what, string group) =>
        Coded(FailureCode.NoLeaderInTime, what, $"group '{group}' had no leader in time");

    public static Diagnostic ChangeUnknown(string otherwise) =>
        Coded(FailureCode.ChangeUnknown, $"there was no answer, so perhaps {otherwise}");

    public static Diagnostic Expired(long session) => Coded(
        FailureCode.SessionExpired,
        $"session {session} is not known (it has expired, was closed, or never existed)",
        hint: "open a new session");

    public static Diagnostic Crashed(string node) => new($"{node} has crashed", Hint: "restart it first");

    // Released REST clients recognize a follower by the first three words.
    private static Diagnostic NotLeader(NodeId node, NodeId leader) => Coded(
        FailureCode.NotLeader,
        $"Not the leader: {node} does not lead{(leader.IsNone ? " and knows no leader" : $", and believes that {leader} does")}");

    private static string HowToFindOut(SessionCommand? place) => place switch
    {
        { Id: { } id } => $"send it again with id {id} to have it applied exactly once",
        { } session => FormattableString.Invariant(
            $"send it again in session {session.Session} as command {session.Sequence} to have it applied exactly once"),
        null => "read the state to find out",
    };

    private static Diagnostic Coded(FailureCode code, string what, string? cause = null, string? hint = null) =>
        new(what, cause, hint) { Code = code };
}
