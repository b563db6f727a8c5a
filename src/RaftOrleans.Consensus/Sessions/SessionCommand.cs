namespace RaftOrleans.Consensus;

/// <summary>A command of a client's session (dissertation, section 6.3).</summary>
/// <param name="Session">The session: the index of the entry that opened it.</param>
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

    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <summary>Whether the timeout is in its range.</summary>
    public bool IsValid => Timeout >= TimeSpan.FromMilliseconds(1) && Timeout <= Longest;

    internal ReadOnlyMemory<byte> Encode() =>
        Codec.Encode(Timeout, static (ref CodecWriter writer, TimeSpan timeout) => writer.Unsigned(timeout.Ticks));

    internal static SessionOptions Decode(ReadOnlyMemory<byte> input) => Codec.Decode(
        input, static (ref CodecReader reader) => new SessionOptions(new TimeSpan(reader.Unsigned("the timeout", 1, Longest.Ticks))));
}
