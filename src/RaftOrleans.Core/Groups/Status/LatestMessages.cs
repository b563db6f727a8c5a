namespace RaftOrleans.Core;

/// <summary>The latest message of each kind on each link, at a constant cost. Nothing is recorded unless a user looks.</summary>
internal sealed class LatestMessages
{
    /// <summary>How long messages are recorded after the last look at them, in the world's time.</summary>
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(5);

    /// <summary>How old a message may be that is shown.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(int From, int To, MessageKind Kind), (Message Message, TimeSpan At)> _latest = [];
    private TimeSpan _wantedUntil = TimeSpan.MinValue;

    /// <summary>A message has arrived.</summary>
    public void Note(Message message, TimeSpan now)
    {
        if (now < _wantedUntil)
        {
            _latest[(message.From.Number, message.To.Number, MessageKinds.Of(message))] = (message, now);
        }
        else if (_latest.Count > 0)
        {
            _latest.Clear();
        }
    }

    /// <summary>Returns the latest messages of a node, and records new ones for a while.</summary>
    public IReadOnlyList<ReceivedMessage> To(NodeId node, TimeSpan now)
    {
        KeepRecording(now);
        return
        [
            .. _latest.Values
                .Where(known => known.Message.To == node && known.Message.From.IsMember && now - known.At <= MaxAge && known.At <= now)
                .OrderBy(static known => known.At).ThenBy(static known => known.Message.From)
                .Select(static known => new ReceivedMessage(
                    known.Message.From,
                    MessageKinds.Of(known.Message),
                    known.At,
                    MessageKinds.IsRefusal(known.Message),
                    MessageWords.FieldsOf(known.Message) is { } fields ? MessageWords.Travelling(fields) : $"{known.Message}")),
        ];
    }

    /// <summary>Records new messages for a while.</summary>
    internal void KeepRecording(TimeSpan now) => _wantedUntil = now + Interest;
}

/// <summary>Gives the purpose of messages.</summary>
internal static class MessageKinds
{
    /// <summary>The purpose of a message.</summary>
    public static MessageKind Of(Message message) => message switch
    {
        AppendEntries { Entries.IsEmpty: true } => MessageKind.Heartbeat,
        AppendEntries => MessageKind.Append,
        AppendEntriesReply => MessageKind.AppendReply,
        RequestVote => MessageKind.Vote,
        RequestVoteReply => MessageKind.VoteReply,
        InstallSnapshot => MessageKind.Snapshot,
        InstallSnapshotReply => MessageKind.SnapshotReply,
        TimeoutNow => MessageKind.TimeoutNow,
        GuestMessage own => OfType(own),
        _ => MessageKind.Read,
    };

    /// <summary>Whether a message says no: to a candidate, or to entries that do not fit.</summary>
    public static bool IsRefusal(Message message) =>
        message is RequestVoteReply { IsGranted: false } or AppendEntriesReply { IsSuccess: false };

    private static MessageKind OfType(GuestMessage own) => own.Type switch
    {
        "RV" => own.IsReply ? MessageKind.VoteReply : MessageKind.Vote,
        "AE" => own.IsReply ? MessageKind.AppendReply : MessageKind.Append,
        "IS" => own.IsReply ? MessageKind.SnapshotReply : MessageKind.Snapshot,
        _ => MessageKind.Read,
    };

    /// <summary>A hand-made message with another sender, so that the node's reply goes to this address.</summary>
    /// <exception cref="LabException">Only <see cref="RequestVote"/> and <see cref="AppendEntries"/> can be made by hand.</exception>
    internal static Message WithSender(Message message, NodeId sender) => message switch
    {
        RequestVote m => new RequestVote(sender, m.To, m.Term, m.Candidate, m.LastLog, m.IsPreVote, m.IsForced),
        AppendEntries m => new AppendEntries(sender, m.To, m.Term, m.Leader, m.Previous, m.Entries, m.LeaderCommit, m.Round),
        _ => throw new LabException(
            LabFailure.Invalid, $"only RequestVote and AppendEntries can be made by hand, not {message?.GetType().Name}"),
    };
}
