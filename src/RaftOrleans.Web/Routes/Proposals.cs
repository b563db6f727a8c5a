using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Sends the commands of requests. Every failure says whether the command may have been applied.</summary>
internal static class Proposals
{
    /// <summary>Longest time a client may let the lab try.</summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromMilliseconds(Milliseconds.TenMinutes);

    /// <summary>The time that a request grants, in its body or its query; null for the lab's default.</summary>
    /// <param name="milliseconds">The time in the body.</param>
    public static TimeSpan? Within(ApiCall call, double? milliseconds) =>
        milliseconds is { } given ? TimeSpan.FromMilliseconds(given) : call.Within;

    /// <summary>How a command is to be sent: its time and its place in a session.</summary>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <exception cref="ApiException">A number lacks those that belong to it.</exception>
    public static CommandOptions Options(ApiCall call, ChangeRequest request, NodeId? via) =>
        new() { Via = via, Within = Within(call, request.TimeoutMs), Session = IdOf(request) ?? SessionOf(request) };

    /// <summary>Waits for the answer to a command.</summary>
    /// <exception cref="ApiException">The request ran out of time, or the server stops.</exception>
    public static async Task<T> WaitAsync<T>(ApiCall call, CommandOptions how, Task<T> answer)
    {
        try
        {
            return await answer;
        }
        catch (OperationCanceledException) when (!call.Http.RequestAborted.IsCancellationRequested)
        {
            string? why = call.IsTimedOut ? await call.WhyTimedOutAsync() : "the server is stopping";
            Diagnostic unknown = Diagnoses.Of(ProposalAnswer.Unknown(NodeId.None), call.GroupName, how);
            throw new ApiException(StatusCodes.Status504GatewayTimeout, unknown with { Cause = why });
        }
    }

    /// <summary>Rejects every answer but that of an applied command.</summary>
    /// <exception cref="ApiException">The command was not applied, or its outcome is unknown.</exception>
    public static void RequireApplied(ApiCall call, CommandOptions how, ProposalAnswer answer)
    {
        if (answer.Outcome == ProposalOutcome.Applied)
        {
            return;
        }

        call.SilentNode = how.Via ?? answer.Leader;
        Diagnostic words = Diagnoses.Of(answer, call.GroupName, how);
        ApiException failure = answer.Outcome switch
        {
            ProposalOutcome.NotLeader when how.Via is { } node =>
                new ApiException(StatusCodes.Status400BadRequest, words).With("node", Names.NodeOrNull(node)),
            ProposalOutcome.SessionExpired => new ApiException(StatusCodes.Status410Gone, words, "session"),
            ProposalOutcome.Refused => new ApiException(StatusCodes.Status409Conflict, words),
            ProposalOutcome.Unknown => new ApiException(
                answer.Reason is null ? StatusCodes.Status504GatewayTimeout : StatusCodes.Status409Conflict, words),
            _ => ApiException.Unavailable(words),
        };
        throw failure.With("leader", Names.NodeOrNull(answer.Leader));
    }

    private static SessionCommand? IdOf(ChangeRequest request) => request.Id is null ? null
        : SessionOf(request) is not null ? throw ApiException.Invalid("id", "id and session contradict each other: a write has one of them")
        : CommandId.TryParse(request.Id, out CommandId id) ? SessionCommand.Of(id, default)
        : throw ApiException.Invalid(
            "id", "id is malformed; it must be microseconds since the Unix epoch, '-' and a random number: 1767225600000000-4711");

    private static SessionCommand? SessionOf(ChangeRequest request)
    {
        if (request.Session is not { } session)
        {
            string? lonely = request.Sequence is not null ? "sequence" : request.FirstOutstanding is not null ? "first_outstanding" : null;
            return lonely is null
                ? null
                : throw ApiException.Invalid("session", $"session is missing, and {lonely} requires it: POST /api/sessions opens one");
        }

        long sequence = request.Sequence
            ?? throw ApiException.Invalid(
                "sequence", "sequence is missing; it must be the number of the write in its session: 1, 2, 3, ...");
        return request.FirstOutstanding is not { } outstanding || outstanding <= sequence
            ? new SessionCommand(session, sequence, request.FirstOutstanding ?? 1, default)
            : throw ApiException.Invalid(
                "first_outstanding", $"first_outstanding is {outstanding}; it must be a whole number, 1 to {sequence}");
    }
}
