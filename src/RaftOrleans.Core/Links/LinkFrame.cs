namespace RaftOrleans.Core;

/// <summary>What one end of a link sends to the other in one call.</summary>
/// <param name="Number">How many frames with data were sent, including this one. Other frames are not counted, so their loss delays nothing.</param>
/// <param name="Received">Acknowledges the frames of the opposite direction up to this number.</param>
/// <param name="WantsAnswer">Whether the receiver must acknowledge at once, instead of with its next frame.</param>
internal sealed record LinkFrame(long Number, long Received, bool WantsAnswer, LinkItem[] Items)
{
    public bool HasData => Array.Exists(Items, static item => item.HasData);
}

/// <summary>Whole messages, or bytes: a piece of a large message or of an upload.</summary>
/// <param name="Lane">Names the receiver. The data of a lane keeps its order.</param>
/// <param name="Messages">The messages; null for bytes.</param>
/// <param name="Offset">Where the bytes begin in the whole.</param>
/// <param name="Total">The length of the whole.</param>
/// <param name="Upload">The number of the upload that the bytes belong to; 0 for a message.</param>
internal readonly record struct LinkItem(
    string Lane, Message[]? Messages, ReadOnlyMemory<byte> Bytes = default, int Offset = 0, int Total = 0, long Upload = 0)
{
    public bool HasData => Messages is null || Array.Exists(Messages, LinkMessages.IsData);

    public bool IsLastPiece => Messages is null && Offset + Bytes.Length == Total;
}

/// <summary>What a link must know about Raft: which messages may overtake others.</summary>
internal static class LinkMessages
{
    /// <summary>Whether a message must keep its place. An empty piece of a snapshot must, because it asks for the pieces before it.</summary>
    public static bool IsData(Message message) => message is AppendEntries { Entries.Length: > 0 } or InstallSnapshot;

    /// <summary>
    /// The form in which a message may overtake entries. A heartbeat names the last entry that was sent, and a follower that lacks it would
    /// make the leader send everything again. So it names the start of the log instead, which always matches.
    /// </summary>
    public static Message Overtaking(Message message) => message is AppendEntries append
        ? new AppendEntries(append.From, append.To, append.Term, append.Leader, LogPosition.Start, default, append.LeaderCommit, append.Round)
        {
            Note = append.Note,
        }
        : message;

    /// <summary>Whether a message makes data useless that was sent before: the leader went back in its log, asks again, or was deposed.</summary>
    public static bool Supersedes(Message later, Message data) => later.From == data.From && (later, data) switch
    {
        // A granted PreVote names a term that its sender is not in.
        (not RequestVoteReply, _) when later.Term > data.Term => true,
        _ when later.Term != data.Term => false,
        (AppendEntries next, AppendEntries append) => next.Previous.Index < append.Previous.Index + append.Entries.Length,
        (InstallSnapshot, InstallSnapshot piece) => piece.Data.IsEmpty,
        _ => false,
    };
}
