namespace RaftOrleans.Grains;

/// <summary>The bytes of the calls that clients make to nodes, and of their answers. Decoded values keep slices of their bytes.</summary>
internal static class CallCodec
{
    private const byte HasHeaders = 1;
    private const byte HasParents = 2;

    /// <summary>More than the numbers of a command, a query or an answer take.</summary>
    private const int Overhead = 48;

    public static ReadOnlyMemory<byte> Encode(ProposalBatch batch) =>
        Codec.Encode(batch, Write, Overhead + batch.Commands.Sum(static command => command.Length + Overhead));

    public static ReadOnlyMemory<byte> Encode(ProposalReplies replies) =>
        Codec.Encode(replies.Replies, Write, Overhead + replies.Replies.Sum(static reply => reply.Result.Length + Overhead));

    public static ReadOnlyMemory<byte> Encode(ReadRequest read) => Codec.Encode(read, Write, Overhead + read.Query.Length);

    public static ReadOnlyMemory<byte> Encode(ReadReply reply) => Codec.Encode(reply, Write, Overhead + reply.Result.Length);

    public static ProposalBatch DecodeBatch(ReadOnlyMemory<byte> bytes) => Codec.Decode(bytes, ReadBatch);

    public static ProposalReplies DecodeProposalReplies(ReadOnlyMemory<byte> bytes) => new(Codec.Decode(bytes, ReadProposalReplies));

    public static ReadRequest DecodeRead(ReadOnlyMemory<byte> bytes) => Codec.Decode(bytes, static (ref reader) =>
        new ReadRequest(reader.Counted("a query"), (ReadConsistency)reader.Byte("the consistency"))
        {
            MaxAge = new TimeSpan(reader.Signed("the maximum age")),
            MinIndex = reader.Signed("the lowest index"),
        });

    public static ReadReply DecodeReadReply(ReadOnlyMemory<byte> bytes) => Codec.Decode(bytes, static (ref reader) => new ReadReply(
        (ReadOutcome)reader.Byte("the outcome"), reader.Signed("the index"), reader.Counted("the result"), reader.Signed("the leader"), (NodeState)reader.Byte("the state")));

    private static void Write(ref CodecWriter writer, ProposalBatch batch)
    {
        writer.Byte((byte)((batch.Headers is null ? 0 : HasHeaders) | (batch.Parents is null ? 0 : HasParents)));
        writer.Unsigned(batch.Commands.Length);
        for (int i = 0; i < batch.Commands.Length; i++)
        {
            writer.Counted(batch.Commands[i].Span);
            if (batch.Headers?[i] is { } header)
            {
                writer.Unsigned(header.Session);
                writer.Unsigned(header.Sequence);
                writer.Unsigned(header.FirstOutstanding);
            }

            if (batch.Parents is { } parents)
            {
                writer.Text(parents[i] ?? "");
            }
        }
    }

    private static ProposalBatch ReadBatch(ref CodecReader reader)
    {
        byte parts = reader.Flags("the parts of a batch", HasHeaders | HasParents);
        ReadOnlyMemory<byte>[] commands = new ReadOnlyMemory<byte>[reader.Count("the number of commands", int.MaxValue, 1)];
        CommandHeader[]? headers = (parts & HasHeaders) == 0 ? null : new CommandHeader[commands.Length];
        string?[]? parents = (parts & HasParents) == 0 ? null : new string?[commands.Length];
        for (int i = 0; i < commands.Length; i++)
        {
            commands[i] = reader.Counted("a command");
            headers?[i] = new CommandHeader(reader.Unsigned("the session"), reader.Unsigned("the number"), reader.Unsigned("the first outstanding number"));
            parents?[i] = reader.Text("an activity") is { Length: > 0 } parent ? parent : null;
        }

        return new ProposalBatch(commands, parents) { Headers = headers };
    }

    private static void Write(ref CodecWriter writer, ProposalReply[] replies)
    {
        writer.Unsigned(replies.Length);
        foreach (ProposalReply reply in replies)
        {
            WriteAnswer(ref writer, (byte)reply.Outcome, reply.Index, reply.Result, reply.Leader, reply.State);
            writer.Flag(reply.Reason is not null);
            if (reply.Reason is { } reason)
            {
                writer.Text(reason);
            }
        }
    }

    private static ProposalReply[] ReadProposalReplies(ref CodecReader reader)
    {
        ProposalReply[] replies = new ProposalReply[reader.Count("the number of answers", int.MaxValue, 1)];
        for (int i = 0; i < replies.Length; i++)
        {
            replies[i] = new ProposalReply(
                (ProposalOutcome)reader.Byte("the outcome"),
                reader.Signed("the index"),
                reader.Counted("the result"),
                reader.Signed("the leader"),
                (NodeState)reader.Byte("the state"),
                reader.Flag("whether a reason follows") ? reader.Text("the reason") : null);
        }

        return replies;
    }

    private static void Write(ref CodecWriter writer, ReadRequest read)
    {
        writer.Counted(read.Query.Span);
        writer.Byte((byte)read.Consistency);
        writer.Signed(read.MaxAge.Ticks);
        writer.Signed(read.MinIndex);
    }

    private static void Write(ref CodecWriter writer, ReadReply reply) =>
        WriteAnswer(ref writer, (byte)reply.Outcome, reply.Index, reply.Result, reply.Leader, reply.State);

    private static void WriteAnswer(ref CodecWriter writer, byte outcome, long index, ReadOnlyMemory<byte> result, long leader, NodeState state)
    {
        writer.Byte(outcome);
        writer.Signed(index);
        writer.Counted(result.Span);
        writer.Signed(leader);
        writer.Byte((byte)state);
    }
}
