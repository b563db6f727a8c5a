using System.Buffers;
using System.Runtime.CompilerServices;

namespace RaftOrleans.Consensus;

/// <summary>Messages between nodes as bytes.</summary>
/// <remarks>
/// A message is its type, sender, receiver and term, then its own fields in the order of its constructor. The entries of an
/// <see cref="AppendEntries"/> carry no index, because they follow the previous entry one by one. Decoded commands may be slices of the
/// input: it must not change afterwards, and it stays in memory as long as one of its entries does. Encoding and decoding reject negative
/// terms, indexes, rounds and request numbers, so a node never receives one.
/// </remarks>
internal static class MessageCodec
{
    /// <summary>The fewest bytes of a message without the version: type, sender, receiver, term and one field.</summary>
    internal const int MinBodySize = 5;

    private const int MaxBodyOverhead = 8 * Varint.MaxSize;

    private const byte Granted = 1;
    private const byte PreVote = 2;
    private const byte Forced = 4;

    /// <summary>Writes a message.</summary>
    /// <exception cref="ArgumentException">The message is invalid or exceeds <see cref="CodecLimits"/>. Nothing was written.</exception>
    public static void Encode(Message message, IBufferWriter<byte> output)
    {
        Check(message);
        Codec.Encode(message, WriteBody, output);
    }

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    public static Message Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, ReadBody);

    /// <summary>A size in bytes that the encoded message does not exceed.</summary>
    public static int EstimateSize(Message message) => EntryCodec.Clamp(1 + EstimateBody(message));

    internal static long EstimateBody(Message message) =>
        message switch
        {
            AppendEntries append => MaxBodyOverhead + EntryCodec.EstimateBodies(append.Entries.Span),
            InstallSnapshot piece => (2 * MaxBodyOverhead) + MembershipCodec.EstimateSize(piece.Membership) + piece.Data.Length,
            _ => MaxBodyOverhead,
        };

    /// <summary>Refuses a message that could not be read back as it is.</summary>
    internal static void Check(Message message)
    {
        ArgumentNullException.ThrowIfNull(message);
        bool isValid = message.Term >= 0 && message switch
        {
            RequestVote vote => IsValid(vote.LastLog),
            RequestVoteReply => true,
            AppendEntries append => IsValid(append.Previous) && append.LeaderCommit >= 0 && append.Round >= 0,
            AppendEntriesReply reply => reply.Index >= 0 && IsValid(reply.Conflict) && reply.Round >= 0,
            ReadIndexRequest request => request.Request >= 0,
            ReadIndexReply reply => reply.Request >= 0 && reply.ReadIndex >= 0,
            InstallSnapshot piece => IsValid(piece.Last) && piece.MembershipIndex >= 0 && piece.Round >= 0 && piece.Start >= 0
                && piece.Data.Length <= CodecLimits.MaxChunkBytes && piece.Data.Length <= piece.Size - piece.Start,
            InstallSnapshotReply reply => IsValid(reply.Last) && reply.ReceivedBytes >= 0 && reply.Round >= 0,
            TimeoutNow => true,
            _ => throw new ArgumentException($"no encoding is known for {message.GetType().Name}", nameof(message)),
        };
        if (!isValid)
        {
            throw new ArgumentException($"a negative term, index, round or request: {message}", nameof(message));
        }

        if (message is InstallSnapshot { Membership: var membership })
        {
            MembershipCodec.Check(membership);
        }
        else if (message is AppendEntries { Entries: { IsEmpty: false } entries } appendEntries)
        {
            if (entries.Length > CodecLimits.MaxEntriesPerMessage)
            {
                throw new ArgumentException(
                    $"{entries.Length} entries in a message; the maximum is {CodecLimits.MaxEntriesPerMessage}", nameof(message));
            }

            EntryCodec.CheckFollowers(entries.Span, appendEntries.Previous.Index);
        }
    }

    internal static void WriteBody(ref CodecWriter writer, Message message)
    {
        switch (message)
        {
            case RequestVote vote:
                WriteHead(ref writer, MessageType.RequestVote, message);
                writer.Node(vote.Candidate);
                writer.Position(vote.LastLog);
                writer.Byte((byte)((vote.IsPreVote ? PreVote : 0) | (vote.IsForced ? Forced : 0)));
                break;
            case RequestVoteReply reply:
                WriteHead(ref writer, MessageType.RequestVoteReply, message);
                writer.Byte((byte)((reply.IsPreVote ? PreVote : 0) | (reply.IsGranted ? Granted : 0)));
                break;
            case AppendEntries append:
                WriteHead(ref writer, append.IsLast ? MessageType.LastHeartbeat : MessageType.AppendEntries, message);
                writer.Node(append.Leader);
                writer.Position(append.Previous);
                writer.Unsigned(append.LeaderCommit);
                writer.Unsigned(append.Round);
                writer.Unsigned(append.Entries.Length);
                EntryCodec.WriteBodies(ref writer, append.Entries.Span);
                break;
            case AppendEntriesReply reply:
                WriteHead(ref writer, MessageType.AppendEntriesReply, message);
                writer.Flag(reply.IsSuccess);
                writer.Unsigned(reply.Index);
                writer.Position(reply.Conflict);
                writer.Unsigned(reply.Round);
                break;
            case ReadIndexRequest request:
                WriteHead(ref writer, MessageType.ReadIndexRequest, message);
                writer.Unsigned(request.Request);
                writer.Flag(request.MayUseLease);
                break;
            case ReadIndexReply reply:
                WriteHead(ref writer, MessageType.ReadIndexReply, message);
                writer.Unsigned(reply.Request);
                writer.Flag(reply.IsGranted);
                writer.Unsigned(reply.ReadIndex);
                break;
            case InstallSnapshot piece:
                WriteHead(ref writer, MessageType.InstallSnapshot, message);
                WriteInstallSnapshot(ref writer, piece);
                break;
            case InstallSnapshotReply reply:
                WriteHead(ref writer, MessageType.InstallSnapshotReply, message);
                writer.Position(reply.Last);
                writer.Unsigned(reply.ReceivedBytes);
                writer.Flag(reply.IsInstalled);
                writer.Unsigned(reply.Round);
                break;
            case TimeoutNow:
                WriteHead(ref writer, MessageType.TimeoutNow, message);
                break;
        }
    }

    internal static Message ReadBody(ref CodecReader reader)
    {
        int start = reader.Offset;
        MessageType type = (MessageType)reader.Byte("the type of a message");
        if (type is < MessageType.RequestVote or > MessageType.LastHeartbeat)
        {
            throw new CodecException(start, "a known type of message");
        }

        NodeId from = reader.Node("the sender");
        NodeId to = reader.Node("the receiver");
        long term = reader.Unsigned("the message's term");
        return type switch
        {
            MessageType.RequestVote => ReadRequestVote(ref reader, from, to, term),
            MessageType.RequestVoteReply => ReadRequestVoteReply(ref reader, from, to, term),
            MessageType.AppendEntries => ReadAppendEntries(ref reader, from, to, term, isLast: false),
            MessageType.LastHeartbeat => ReadAppendEntries(ref reader, from, to, term, isLast: true),
            MessageType.AppendEntriesReply => new AppendEntriesReply(
                from,
                to,
                term,
                reader.Flag("whether the log matched"),
                reader.Unsigned("the index of an append reply"),
                reader.Position("the index of the conflict hint", "the term of the conflict hint"),
                reader.Unsigned("the round")),
            MessageType.ReadIndexRequest => new ReadIndexRequest(
                from, to, term, reader.Unsigned("the number of the request"), reader.Flag("whether a lease will do")),
            MessageType.ReadIndexReply => new ReadIndexReply(
                from,
                to,
                term,
                reader.Unsigned("the number of the request"),
                reader.Flag("whether the read is granted"),
                reader.Unsigned("the read index")),
            MessageType.InstallSnapshot => ReadInstallSnapshot(ref reader, from, to, term),
            MessageType.InstallSnapshotReply => new InstallSnapshotReply(
                from,
                to,
                term,
                reader.Position("the last index of the snapshot", "the last term of the snapshot"),
                reader.Unsigned("how much was received"),
                reader.Flag("whether the snapshot is installed"),
                reader.Unsigned("the round")),
            _ => new TimeoutNow(from, to, term),
        };
    }

    private static bool IsValid(LogPosition position) => position.Index >= 0 && position.Term >= 0;

    private static void WriteHead(ref CodecWriter writer, MessageType type, Message message)
    {
        writer.Byte((byte)type);
        writer.Node(message.From);
        writer.Node(message.To);
        writer.Unsigned(message.Term);
    }

    private static RequestVote ReadRequestVote(ref CodecReader reader, NodeId from, NodeId to, long term)
    {
        NodeId candidate = reader.Node("the candidate");
        LogPosition lastLog = reader.Position("the last index of the candidate's log", "the last term of the candidate's log");
        byte flags = reader.Flags("the flags of a vote request", PreVote | Forced);
        return new RequestVote(from, to, term, candidate, lastLog, (flags & PreVote) != 0, (flags & Forced) != 0);
    }

    private static RequestVoteReply ReadRequestVoteReply(ref CodecReader reader, NodeId from, NodeId to, long term)
    {
        byte flags = reader.Flags("the flags of a vote reply", PreVote | Granted);
        return new RequestVoteReply(from, to, term, (flags & PreVote) != 0, (flags & Granted) != 0);
    }

    private static AppendEntries ReadAppendEntries(ref CodecReader reader, NodeId from, NodeId to, long term, bool isLast)
    {
        NodeId leader = reader.Node("the leader");
        LogPosition previous = reader.Position("the previous index", "the previous term");
        long leaderCommit = reader.Unsigned("the leader's commit index");
        long round = reader.Unsigned("the round");
        int count = reader.Count("the number of entries", CodecLimits.MaxEntriesPerMessage, EntryCodec.MinBodySize);
        LogEntry[] entries = EntryCodec.ReadFollowers(ref reader, previous.Index, count);
        return new AppendEntries(from, to, term, leader, previous, entries, leaderCommit, round) { IsLast = isLast };
    }

    private static void WriteInstallSnapshot(ref CodecWriter writer, InstallSnapshot piece)
    {
        writer.Position(piece.Last);
        MembershipCodec.Write(ref writer, piece.Membership);
        writer.Unsigned(piece.MembershipIndex);
        writer.Unsigned(piece.Size);
        writer.Unsigned(piece.Checksum);
        writer.Unsigned(piece.Start);
        writer.Counted(piece.Data.Span);
        writer.Unsigned(piece.Round);
    }

    private static InstallSnapshot ReadInstallSnapshot(ref CodecReader reader, NodeId from, NodeId to, long term)
    {
        LogPosition last = reader.Position("the last index of the snapshot", "the last term of the snapshot");
        Membership membership = MembershipCodec.Read(ref reader);
        long membershipIndex = reader.Unsigned("the index of the membership");
        long size = reader.Unsigned("the size of the snapshot");
        uint checksum = (uint)reader.Unsigned("the checksum of the snapshot", 0, uint.MaxValue);
        long start = reader.Unsigned("the offset of the piece", 0, size);
        int length = (int)reader.Unsigned("the length of the piece", 0, Math.Min(CodecLimits.MaxChunkBytes, size - start));
        ReadOnlyMemory<byte> data = reader.Slice(length, "a piece as long as its length says");
        return new InstallSnapshot(
            from, to, term, last, membership, membershipIndex, size, checksum, start, data, reader.Unsigned("the round"));
    }

    /// <summary>The first byte of a message. Numbers never change: a new message gets a new one.</summary>
    private enum MessageType : byte
    {
        RequestVote = 1,
        RequestVoteReply = 2,
        AppendEntries = 3,
        AppendEntriesReply = 4,
        ReadIndexRequest = 5,
        ReadIndexReply = 6,
        InstallSnapshot = 7,
        InstallSnapshotReply = 8,
        TimeoutNow = 9,
        LastHeartbeat = 10,
    }
}

/// <summary>Several messages as bytes: what one node sends another at a time.</summary>
/// <remarks>The remarks on <see cref="MessageCodec"/> apply here too.</remarks>
internal static class MessageBatch
{
    /// <summary>Writes any number of messages.</summary>
    /// <exception cref="ArgumentException">
    /// These are more than <see cref="CodecLimits.MaxMessagesPerBatch"/>, or <see cref="MessageCodec"/> rejects one. Nothing was written.
    /// </exception>
    [OverloadResolutionPriority(1)] // for [a, b], which could be either
    public static void Encode(ReadOnlySpan<Message> messages, IBufferWriter<byte> output)
    {
        if (messages.Length > CodecLimits.MaxMessagesPerBatch)
        {
            throw new ArgumentException(
                $"{messages.Length} messages in a batch; the maximum is {CodecLimits.MaxMessagesPerBatch}", nameof(messages));
        }

        foreach (Message message in messages)
        {
            MessageCodec.Check(message);
        }

        Codec.Encode(messages, Write, output);
    }

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    public static Message[] Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, Read);

    /// <summary>A size in bytes that the encoded batch does not exceed.</summary>
    public static int EstimateSize(ReadOnlySpan<Message> messages)
    {
        long size = 1 + Varint.MaxSize;
        foreach (Message message in messages)
        {
            size += MessageCodec.EstimateBody(message) + (message.Note is null ? 0 : MessageCodec.EstimateBody(CopyNoteCodec.Wrap(message)));
        }

        return EntryCodec.Clamp(size);
    }

    internal static void Write(ref CodecWriter writer, ReadOnlySpan<Message> messages)
    {
        int notes = 0;
        foreach (Message message in messages)
        {
            notes += message.Note is null ? 0 : 1;
        }

        // The leader asks again for what a full batch has no room for.
        notes = Math.Min(notes, CodecLimits.MaxMessagesPerBatch - messages.Length);
        writer.Unsigned(messages.Length + notes);
        foreach (Message message in messages)
        {
            MessageCodec.WriteBody(ref writer, message);
            if (message.Note is not null && notes-- > 0)
            {
                MessageCodec.WriteBody(ref writer, CopyNoteCodec.Wrap(message));
            }
        }
    }

    internal static Message[] Read(ref CodecReader reader)
    {
        Message[] messages = new Message[reader.Count("the number of messages", CodecLimits.MaxMessagesPerBatch, MessageCodec.MinBodySize)];
        int count = 0;
        for (int i = 0; i < messages.Length; i++)
        {
            Message message = MessageCodec.ReadBody(ref reader);
            if (count > 0 && CopyNoteCodec.Unwrap(message) is { } note)
            {
                messages[count - 1].Note = note;
            }
            else
            {
                messages[count++] = message;
            }
        }

        return count == messages.Length ? messages : messages[..count];
    }
}
