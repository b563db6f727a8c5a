using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

/// <summary>Hand-made messages to a node in the paper's fields (figure 2), answered with its real reply.</summary>
internal static class RawMessageRoutes
{
    private const int MaxEntries = 10_000;

    private const string VoteSummary = "Sends the node a RequestVote and returns its reply";
    private const string AppendSummary = "Sends the node an AppendEntries and returns its reply";

    /// <summary>Adds the routes.</summary>
    public static void Map(ApiRoutes routes)
    {
        routes.Post("vote", VoteSummary, VoteAsync).Takes<VoteRequest>().Answers<VoteAnswer>().Fails(404, 503, 504);
        routes.Post("append_entries", AppendSummary, AppendAsync)
            .Takes<AppendEntriesRequest>()
            .Answers<AppendEntriesAnswer>()
            .Fails(404, 503, 504);
    }

    private static async Task<IResult> VoteAsync(ApiCall call)
    {
        VoteRequest body = await call.BodyAsync<VoteRequest>();
        NodeId node = call.Node();
        RequestVote request = new(
            from: NodeId.None,
            to: node,
            term: body.Term,
            candidate: RequestChoices.One("candidate_id", body.CandidateId),
            lastLog: new LogPosition(body.LastLogIndex, body.LastLogTerm),
            isPreVote: body.PreVote,
            isForced: body.Forced);
        Message reply =
            await SendAsync(call, request, "; it ignores candidates while it hears from a leader, unless you send \"forced\": true");
        return reply is RequestVoteReply vote
            ? Json(new VoteAnswer(vote.Term, vote.IsGranted, node.ToString()))
            : throw Unexpected(reply);
    }

    private static async Task<IResult> AppendAsync(ApiCall call)
    {
        AppendEntriesRequest body = await call.BodyAsync<AppendEntriesRequest>();
        NodeId node = call.Node();
        LogPosition previous = new(body.PrevLogIndex, body.PrevLogTerm);
        AppendEntries request = new(
            from: NodeId.None,
            to: node,
            term: body.Term,
            leader: RequestChoices.One("leader_id", body.LeaderId),
            previous: previous,
            entries: Entries(body.Entries ?? [], previous, call.Lab.Now),
            leaderCommit: body.LeaderCommit,
            round: 0);
        Message reply = await SendAsync(call, request, "; it ignores a second leader of a term that it leads, and itself as its leader");
        return reply is AppendEntriesReply append
            ? Json(new AppendEntriesAnswer(
                append.Term,
                append.IsSuccess,
                node.ToString(),
                append.IsSuccess ? append.Index : null,
                append.IsSuccess ? null : append.Conflict.Index,
                append.IsSuccess ? null : append.Conflict.Term))
            : throw Unexpected(reply);
    }

    private static async Task<Message> SendAsync(ApiCall call, Message request, string hint)
    {
        // An error about a node that does not run says more than a timeout.
        NodeStatus node = await NodeRoutes.RunningAsync(call);

        try
        {
            return await call.Group.SendRawAsync(request, call.Ended);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.TimedOut)
        {
            throw new ApiException(StatusCodes.Status504GatewayTimeout, $"{node.Id} did not reply{hint}");
        }
    }

    private static ReadOnlyMemory<LogEntry> Entries(IReadOnlyList<EntryRequest> items, LogPosition previous, TimeSpan now)
    {
        if (items.Count > MaxEntries)
        {
            throw ApiException.Invalid("entries", $"entries has {items.Count} entries; the maximum is {MaxEntries}");
        }

        LogEntry[] entries = new LogEntry[items.Count];
        for (int i = 0; i < entries.Length; i++)
        {
            long index = previous.Index + 1 + i;
            string place = FormattableString.Invariant($"entries[{i}].");
            if (items[i].Index is { } said && said != index)
            {
                throw ApiException.Invalid(place + "index", $"{place}index is {said}, but after prev_log_index {previous.Index} it would be {index}");
            }

            place += "command.";
            entries[i] = items[i].Command is not { } command
                ? new LogEntry(index, items[i].Term, now, EntryKind.NoOp, default)
                : new LogEntry(
                    index,
                    items[i].Term,
                    now,
                    EntryKind.Command,
                    KeyValueWriteRoute.Of(command, place, "SET, DELETE, CAS or APPEND").CommandOf(command, place));
        }

        return entries;
    }

    private static ApiException Unexpected(Message reply) =>
        new(StatusCodes.Status500InternalServerError, $"the node answered with something else: {reply}");
}
