using System.Buffers;
using System.Collections.Immutable;

namespace RaftOrleans.Consensus;

/// <summary>A membership as bytes: the command of an entry of kind <see cref="EntryKind.Membership"/>.</summary>
internal static class MembershipCodec
{
    /// <summary>Most members of a group, in all parts together.</summary>
    public const int MaxMembers = 1_000;

    /// <summary>Writes a membership.</summary>
    /// <exception cref="ArgumentException">The membership is invalid or has more than <see cref="MaxMembers"/> members.</exception>
    public static ReadOnlyMemory<byte> Encode(Membership membership)
    {
        Check(membership);
        return Codec.Encode(membership, Write);
    }

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    public static Membership Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, Read);

    /// <summary>Reads a membership; null if the input is something else.</summary>
    public static Membership? TryDecode(ReadOnlyMemory<byte> input)
    {
        try
        {
            return Decode(input);
        }
        catch (CodecException)
        {
            return null;
        }
    }

    /// <summary>Rejects a membership that decoding would reject.</summary>
    internal static void Check(Membership membership)
    {
        ArgumentNullException.ThrowIfNull(membership);
        if (WhyNot(membership) is { } problem)
        {
            throw new ArgumentException(problem, nameof(membership));
        }
    }

    internal static long EstimateSize(Membership membership) => (4 + (2L * membership.All.Count())) * Varint.MaxSize;

    internal static void Write(ref CodecWriter writer, Membership membership)
    {
        foreach (ImmutableArray<NodeId> part in membership.Parts)
        {
            writer.Unsigned(part.Length);
            foreach (NodeId node in part)
            {
                writer.Node(node);
            }
        }
    }

    internal static Membership Read(ref CodecReader reader)
    {
        int start = reader.Offset;
        Membership membership = new(ReadPart(ref reader), ReadPart(ref reader), ReadPart(ref reader), ReadPart(ref reader));
        return WhyNot(membership) is { } problem ? throw new CodecException(start, $"a membership, but {problem}") : membership;
    }

    private static string? WhyNot(Membership membership) => membership == Membership.None ? null
        : membership.All.Count() > MaxMembers ? $"a group may have at most {MaxMembers} members"
        : membership.Validate();

    private static ImmutableArray<NodeId> ReadPart(ref CodecReader reader) =>
        reader.Items("the number of members", MaxMembers, static (ref reader) => reader.Node("a member"));
}

/// <summary>A snapshot as bytes, with its checksum.</summary>
internal static class SnapshotCodec
{
    /// <summary>Enough bytes for everything before the data, whatever the membership.</summary>
    private const int MaxHeadSize = 64 << 10;

    /// <summary>Writes a snapshot.</summary>
    /// <exception cref="ArgumentException">An index or term is negative, or the membership is invalid. Nothing was written.</exception>
    public static void Encode(Snapshot snapshot, IBufferWriter<byte> output)
    {
        Check(snapshot);
        Codec.Encode(snapshot, Write, output);
    }

    /// <summary>Writes the head of a snapshot: <see cref="Encode"/> writes it before the output of <see cref="Snapshot.Write"/>.</summary>
    /// <exception cref="ArgumentException">As for <see cref="Encode"/>.</exception>
    public static ReadOnlyMemory<byte> EncodeHead(Snapshot snapshot)
    {
        Check(snapshot);
        return Codec.Encode(snapshot, WriteHead);
    }

    /// <summary>Reads a snapshot of any size, as <see cref="Encode"/> or <see cref="Snapshot.Write"/> wrote it.</summary>
    /// <exception cref="CodecException">The input is something else, or damaged.</exception>
    public static Snapshot Decode(SnapshotBytes input)
    {
        ArgumentNullException.ThrowIfNull(input);
        CodecReader reader = new(input.Slice(0, (int)Math.Min(input.Length, MaxHeadSize)));
        reader.Version();
        (LogPosition last, Membership membership, long membershipIndex, long checksum) = ReadHead(ref reader);
        long length = reader.Unsigned("the size of the snapshot");
        SnapshotBytes data = new();
        for (long offset = reader.Offset; offset < input.Length;)
        {
            ReadOnlyMemory<byte> chunk = input.ChunkAt(offset);
            data.Add(chunk);
            offset += chunk.Length;
        }

        return data.Length == length && data.Checksum == checksum
            ? Snapshot.Of(last, membership, membershipIndex, data)
            : throw new CodecException(reader.Offset, $"a snapshot of {length} bytes that its checksum fits");
    }

    /// <summary>Reads a snapshot that <see cref="Encode"/> wrote. Its data is a slice of the input, which must not change.</summary>
    /// <exception cref="CodecException">The input is something else, or damaged.</exception>
    public static Snapshot Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, Read);

    /// <summary>Reads what <see cref="EncodeHead"/> wrote at the start of some bytes.</summary>
    /// <returns>A snapshot without data, and where the data begins.</returns>
    internal static (Snapshot Position, int Start) DecodeHead(ReadOnlyMemory<byte> input)
    {
        CodecReader reader = new(input);
        reader.Version();
        (LogPosition last, Membership membership, long membershipIndex, _) = ReadHead(ref reader);
        _ = reader.Unsigned("the size of the snapshot");
        return (Snapshot.Of(last, membership, membershipIndex, new SnapshotBytes()), reader.Offset);
    }

    private static void Check(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (snapshot.Last.Index < 0 || snapshot.Last.Term < 0 || snapshot.MembershipIndex < 0)
        {
            throw new ArgumentException($"a negative index or term: {snapshot}", nameof(snapshot));
        }

        MembershipCodec.Check(snapshot.Membership);
    }

    private static void Write(ref CodecWriter writer, Snapshot snapshot)
    {
        WriteHead(ref writer, snapshot);
        writer.Bytes(snapshot.Data.Span);
    }

    private static Snapshot Read(ref CodecReader reader)
    {
        (LogPosition last, Membership membership, long membershipIndex, long checksum) = ReadHead(ref reader);
        int length = (int)reader.Unsigned("the size of the snapshot", 0, int.MaxValue);
        int start = reader.Offset;
        Snapshot snapshot = new(last, membership, membershipIndex, reader.Slice(length, "a snapshot as long as its length says"));
        return snapshot.Checksum == checksum ? snapshot : throw new CodecException(start, "a snapshot that its checksum fits");
    }

    private static void WriteHead(ref CodecWriter writer, Snapshot snapshot)
    {
        writer.Position(snapshot.Last);
        MembershipCodec.Write(ref writer, snapshot.Membership);
        writer.Unsigned(snapshot.MembershipIndex);
        writer.Unsigned(snapshot.Checksum);
        writer.Unsigned(snapshot.Length);
    }

    private static (LogPosition Last, Membership Membership, long MembershipIndex, long Checksum) ReadHead(ref CodecReader reader) => (
        reader.Position("the last index of the snapshot", "the last term of the snapshot"),
        MembershipCodec.Read(ref reader),
        reader.Unsigned("the index of the membership"),
        reader.Unsigned("the checksum of the snapshot", 0, uint.MaxValue));
}

/// <summary>All sessions as bytes, in order of their numbers: the first part of a snapshot's data.</summary>
internal static class SessionsCodec
{
    public static void Write(ref CodecWriter writer, ClientSessions sessions)
    {
        writer.Signed(sessions.Clock.Ticks);
        writer.Unsigned(sessions.Count);
        foreach (ClientSession session in sessions.All)
        {
            writer.Unsigned(session.Number);
            writer.Unsigned(session.Timeout.Ticks);
            writer.Signed(session.LastActive.Ticks);
            writer.Unsigned(session.FirstOutstanding);
            writer.Unsigned(session.Answers.Count);
            foreach ((long sequence, ReadOnlyMemory<byte> answer) in session.Answers.InOrder)
            {
                writer.Unsigned(sequence);
                writer.Counted(answer.Span);
            }
        }
    }

    public static (TimeSpan Clock, List<ClientSession> Sessions) Read(ref CodecReader reader)
    {
        TimeSpan clock = new(reader.Signed("the group's clock"));
        int count = reader.Count("the number of sessions", ClientSessions.MaxSessions + 1, 5);
        List<ClientSession> sessions = new(count);
        long previous = 0;
        for (int i = 0; i < count; i++)
        {
            previous = reader.Unsigned("a session's number, in order", previous + 1);
            sessions.Add(ReadSession(ref reader, previous));
        }

        return (clock, sessions);
    }

    private static ClientSession ReadSession(ref CodecReader reader, long number)
    {
        ClientSession session = new(number, new TimeSpan(reader.Unsigned("a session's timeout", 1)))
        {
            LastActive = new TimeSpan(reader.Signed("a session's last activity")),
            FirstOutstanding = reader.Unsigned("a session's first outstanding command", 1),
        };
        int answers = reader.Count("the number of answers", ClientSession.MaxKeyedAnswers, 2);
        for (int i = 0; i < answers; i++)
        {
            long sequence = reader.Unsigned("the number of a command", 1);
            int length = (int)reader.Unsigned("the length of an answer", 0, reader.Remaining);

            // A slice would keep the whole snapshot in memory.
            session.Remember(sequence, reader.Slice(length, "an answer as long as its length says").ToArray());
        }

        return session;
    }
}
