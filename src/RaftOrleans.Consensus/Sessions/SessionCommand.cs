using System.Buffers.Binary;

namespace RaftOrleans.Consensus;

/// <summary>A command of a client's session (dissertation, section 6.3).</summary>
/// <param name="Session">The number of the session; see <see cref="SessionOptions.Key"/>.</param>
/// <param name="Sequence">The client's number for the command: 1, 2, 3, ... A repeated number is the same command, sent again.</param>
/// <param name="FirstOutstanding">The lowest number whose answer the client still waits for. Earlier answers are forgotten.</param>
/// <param name="Command">The state machine's command.</param>
public readonly record struct SessionCommand(long Session, long Sequence, long FirstOutstanding, ReadOnlyMemory<byte> Command)
{
    /// <summary>Most bytes that a session adds to a command.</summary>
    public const int MaxOverhead = 1 + (3 * Varint.MaxSize);

    /// <summary>The id of a command that <see cref="Of"/> has made; null for a command of an opened session.</summary>
    public CommandId? Id { get; private init; }

    /// <summary>A command that needs no opened session.</summary>
    public static SessionCommand Of(CommandId id, ReadOnlyMemory<byte> command) => new(0, 0, 0, command) { Id = id };

    /// <summary>The command as bytes: that of an entry of kind <see cref="EntryKind.SessionCommand"/>.</summary>
    public ReadOnlyMemory<byte> Encode() => Codec.Encode(this, Write, MaxOverhead + Command.Length);

    /// <summary>Reads what <see cref="Encode"/> wrote. The command is a slice of the input.</summary>
    public static SessionCommand Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, Read);

    private static void Write(ref CodecWriter writer, SessionCommand command)
    {
        // No session has the number 0.
        writer.Unsigned(command.Id is null ? command.Session : 0);
        writer.Unsigned(command.Id?.Time ?? command.Sequence);
        writer.Unsigned(command.Id?.Random ?? command.FirstOutstanding);
        writer.Bytes(command.Command.Span);
    }

    private static SessionCommand Read(ref CodecReader reader)
    {
        long session = reader.Unsigned("the session");
        if (session == 0)
        {
            CommandId id = new(reader.Unsigned("the time of the id", 1), reader.Unsigned("the random part of the id", 1));
            return Of(id, reader.Slice(reader.Remaining, "the command"));
        }

        long sequence = reader.Unsigned("the number of the command", 1);
        long firstOutstanding = reader.Unsigned("the first number whose answer is waited for", 1, sequence);
        return new SessionCommand(session, sequence, firstOutstanding, reader.Slice(reader.Remaining, "the command"));
    }
}

/// <summary>How a session is opened: the command of an entry of kind <see cref="EntryKind.OpenSession"/>.</summary>
/// <param name="Timeout">How long the session lives without a sign of life, by the leaders' time stamps in the log; 1 ms to 1 day.</param>
public readonly record struct SessionOptions(TimeSpan Timeout)
{
    /// <summary>A timeout of one minute.</summary>
    public static readonly SessionOptions Default = new(TimeSpan.FromMinutes(1));

    internal const long MaxKey = 1L << 61;

    /// <summary>The numbers of sessions with a key begin here, above every index.</summary>
    private const long FirstKeyed = 1L << 62;

    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <summary>A random number of the client, 1 to 2^61; or 0, and the session's number is the index of the entry that opens it.</summary>
    /// <remarks>
    /// A group that is restored or recreated uses its indexes again, so a client that lived on would send its commands into the session of
    /// another one. With a key, the session's number is random. <see cref="NumberIn"/> reads it from the answer.
    /// </remarks>
    public long Key { get; init; }

    /// <summary>Whether the timeout and the key are in their ranges.</summary>
    public bool IsValid => Timeout >= TimeSpan.FromMilliseconds(1) && Timeout <= Longest && Key is >= 0 and <= MaxKey;

    /// <summary>Whether the session is refused at the limit if another one would have to lose what it holds. Entries of earlier versions lack this.</summary>
    internal bool Yields { get; init; }

    /// <summary>The number of the session that an answer has opened.</summary>
    public static long NumberIn(in ProposalAnswer answer) =>
        answer.Result.Length == sizeof(long) ? BinaryPrimitives.ReadInt64LittleEndian(answer.Result.Span) : answer.Index;

    internal static bool IsKeyed(long session) => session is >= FirstKeyed and < long.MaxValue;

    internal static SessionOptions Decode(ReadOnlyMemory<byte> input) => Codec.Decode(input, static (ref CodecReader reader) =>
    {
        SessionOptions options = new(new TimeSpan(reader.Unsigned("the timeout", 1, Longest.Ticks)));
        return reader.Remaining != sizeof(long) ? options
            : BinaryPrimitives.ReadInt64LittleEndian(reader.Slice(sizeof(long), "the key").Span) is >= 0 and <= MaxKey and var key
                ? options with { Key = key, Yields = true }
                : throw reader.Malformed("a key of 0 to 2^61");
    });

    /// <summary>The index is part of the number, so that a late copy of the request cannot open a closed session again.</summary>
    internal long NumberAt(long index) => Key == 0 ? index : FirstKeyed + ((Key + index) & (MaxKey - 1));

    /// <summary>The result that <see cref="NumberIn"/> reads.</summary>
    internal ReadOnlyMemory<byte> ResultAt(long index)
    {
        byte[] result = new byte[Key == 0 ? 0 : sizeof(long)];
        BinaryPrimitives.TryWriteInt64LittleEndian(result, NumberAt(index));
        return result;
    }

    internal ReadOnlyMemory<byte> Encode() => Codec.Encode(this, static (ref CodecWriter writer, SessionOptions options) =>
    {
        writer.Unsigned(options.Timeout.Ticks);
        if (options.Yields || options.Key != 0)
        {
            Span<byte> key = stackalloc byte[sizeof(long)];
            BinaryPrimitives.WriteInt64LittleEndian(key, options.Key);
            writer.Bytes(key);
        }
    });
}
