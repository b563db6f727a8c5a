using Microsoft.AspNetCore.Http;

namespace RaftOrleans.Web;

internal static class KeyValueReadRoutes
{
    /// <summary>Most keys in one answer; <c>after</c> asks for those that follow.</summary>
    public const int MaxKeys = 10_000;

    /// <summary>Reads the consistency that the query asks for: by default stale for a node, and linearizable for a group.</summary>
    /// <exception cref="ApiException">There is no such consistency, or a number is out of range.</exception>
    public static ReadRequest Consistency(ApiCall call)
    {
        string? text = call.Query.Text("consistency");
        ReadConsistency consistency = text?.ToLowerInvariant() switch
        {
            null => call.NamesNode ? ReadConsistency.Stale : ReadConsistency.Linearizable,
            "linearizable" => ReadConsistency.Linearizable,
            "lease" => ReadConsistency.Lease,
            "bounded" => ReadConsistency.Bounded,
            "session" => ReadConsistency.Session,
            "stale" => ReadConsistency.Stale,
            _ => throw ApiException.Invalid(
                "consistency", $"consistency is '{text}'; it must be linearizable, lease, bounded, session or stale"),
        };
        return new ReadRequest(default, consistency)
        {
            MaxAge = TimeSpan.FromMilliseconds(call.Query.Number("max_age_ms", 0, 0, (long)TimeSpan.FromDays(1).TotalMilliseconds)),
            MinIndex = call.Query.Number("min_index", 0, 0, long.MaxValue),
        };
    }

    /// <summary>Rejects every answer but that of a read that was answered.</summary>
    /// <param name="via">The node that was asked, or null for the leader.</param>
    /// <exception cref="ApiException">It was not answered; the client may always try again.</exception>
    public static ReadAnswer Answered(ApiCall call, ReadAnswer answer, NodeId? via)
    {
        if (answer.Outcome == ReadOutcome.Answered)
        {
            return answer;
        }

        call.SilentNode = via ?? NodeId.None;
        throw ApiException.Unavailable(WhyUnanswered(call, answer, via)).With("leader", Names.NodeOrNull(answer.Leader));
    }

    private static Diagnostic WhyUnanswered(ApiCall call, ReadAnswer answer, NodeId? via) =>
        answer.Outcome == ReadOutcome.TimedOut && via is { } node && Consistency(call).Consistency == ReadConsistency.Stale
            ? Diagnoses.ReadTimedOut($"{node} did not respond in time")
            : Diagnoses.Of(answer, call.GroupName, via);

    /// <summary>Reads a key.</summary>
    /// <param name="rests">What the answer may rest on.</param>
    /// <param name="via">The node to ask, or null for the leader.</param>
    /// <param name="within">How long the lab may try, or null for its default.</param>
    public static async Task<KeyValueRead> ReadAsync(ApiCall call, string key, ReadRequest rests, NodeId? via, TimeSpan? within)
    {
        KeyValueWriteRoute.CheckKey("key", key);
        KeyValueRead read = await new KeyValueClient(call.Lab, call.Group).GetAsync(key, rests, via, within, call.Ended);
        Answered(call, read.Answer, via);
        return read;
    }

    /// <summary>A page of the state that the query asks for: keys and values or documents in order, or the whole state of another state machine.</summary>
    /// <exception cref="ApiException">The state machine does not show its state.</exception>
    public static async Task<StateMachineAnswer> StateAsync(ApiCall call, ReadRequest rests, NodeId? via) =>
        await StateOrNullAsync(
            call,
            call.Query.Text("prefix") ?? "",
            call.Query.Text("after") ?? "",
            (int)call.Query.Number("limit", MaxKeys, 1, MaxKeys),
            rests,
            via)
        ?? throw new ApiException(
            StatusCodes.Status409Conflict,
            $"the state machine of group '{call.GroupName}' does not show its whole state; ask for parts of it");

    /// <summary>A page of the state, or null where the state machine does not show it.</summary>
    public static async Task<StateMachineAnswer?> StateOrNullAsync(
        ApiCall call, string prefix, string after, int limit, ReadRequest rests, NodeId? via)
    {
        KeyValueWriteRoute.CheckKey("prefix", prefix, leastBytes: 0);
        KeyValueWriteRoute.CheckKey("after", after, leastBytes: 0);
        string machine = await call.Group.GetStateMachineAsync(call.Ended);
        bool hasKeys = machine == StateMachineRegistry.KeyValue;
        bool hasDocuments = machine == StateMachineRegistry.Documents;
        string? wrong = hasKeys ? null : prefix.Length > 0 ? "prefix" : after.Length > 0 && !hasDocuments ? "after" : limit < MaxKeys ? "limit" : null;
        if (wrong is not null)
        {
            throw ApiException.Invalid(wrong, $"{wrong} is for keys, and group '{call.GroupName}' replicates '{machine}', which has none");
        }

        if (hasDocuments)
        {
            (StatePage documents, string? last) = await DocumentsDefinition.ListAsync(
                query => call.Group.ReadAsync(rests with { Query = query }, via, call.Within, call.Ended), after, enough: 1);
            return new StateMachineAnswer(documents.State, Answered(call, documents.Answer, via).Index, last);
        }

        StatePage? page = hasKeys
            ? await new KeyValueClient(call.Lab, call.Group).ListAsync(prefix, after, limit, rests, via, call.Within, call.Ended)
            : await WholeState.ReadAsync(call.Lab, call.Group, rests, via, call.Within, cancellation: call.Ended);
        return page is null
            ? null
            : new StateMachineAnswer(page.State, Answered(call, page.Answer, via).Index, page.HasMore ? page.State.Keys.Last() : null);
    }
}
