namespace RaftOrleans.Core;

/// <summary>Messages in words. Their fields have the names of the paper's figure 2.</summary>
internal static class MessageWords
{
    /// <summary>The fields of a message; null for one of a user's node, which only its own text describes.</summary>
    public static TraceMessage? FieldsOf(Message? message) => message is null or GuestMessage ? null : TraceMessage.Of(message);

    public static string Travelling(TraceMessage message) => $"{Of(message)} from {message.From} to {message.To}";

    public static string Of(TraceMessage message)
    {
        string? ok = message.Ok?.ToString().ToLowerInvariant();
        (string Name, object? Value)[] lastLog = [("lastLogIndex", message.LastLogIndex), ("lastLogTerm", message.LastLogTerm)];
        return message.Type switch
        {
            "RV" => With("RequestVote", lastLog),
            "PV" => With("PreVote", lastLog),
            "RVR" => With("RequestVote reply", ("voteGranted", ok)),
            "PVR" => With("PreVote reply", ("voteGranted", ok)),
            "AE" => With(
                "AppendEntries",
                ("prevLogIndex", message.Previous),
                ("prevLogTerm", message.PreviousTerm),
                ("entries", message.Count),
                ("leaderCommit", message.Commit)),
            "AER" => With("AppendEntries reply", ("success", ok)),
            "IS" => With("InstallSnapshot", ("lastIncludedIndex", message.LastLogIndex), ("offset", message.Bytes)),
            "ISR" => With("InstallSnapshot reply"),
            "RI" => With("ReadIndex"),
            "RIR" => With("ReadIndex reply"),
            "TN" => With("TimeoutNow"),
            var own => With(own),
        };

        // The messages of a user's nodes have no known fields.
        string With(string name, params (string Name, object? Value)[] fields) =>
            $"{name} (term {message.Term}"
            + string.Concat(fields.Where(static field => field.Value is not null).Select(static field => $", {field.Name} {field.Value}"))
            + ")";
    }
}
