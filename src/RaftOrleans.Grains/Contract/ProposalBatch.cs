using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.WireProtocol;

namespace RaftOrleans.Grains;

/// <summary>A <see cref="CommandBatch"/> in a grain call. It must not change any more.</summary>
[Immutable]
internal sealed record ProposalBatch(ReadOnlyMemory<byte>[] Commands, string?[]? Parents = null)
{
    public CommandHeader[]? Headers { get; init; }
}

/// <summary>Writes each command as one block of bytes. Orleans' general codec would write each byte of an array's element as a field.</summary>
[RegisterSerializer]
internal sealed class ProposalBatchCodec : IFieldCodec<ProposalBatch>
{
    private const byte HasHeaders = 1;
    private const byte HasParents = 2;

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] ProposalBatch value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (ReferenceCodec.TryWriteReferenceField(ref writer, fieldIdDelta, expectedType, value))
        {
            return;
        }

        ReadOnlyMemory<byte> bytes = Codec.Encode(value, Write, 16 + value.Commands.Sum(static command => command.Length + SessionCommand.MaxOverhead + 4));
        writer.WriteFieldHeader(fieldIdDelta, expectedType, typeof(ProposalBatch), WireType.LengthPrefixed);
        writer.WriteVarUInt32((uint)bytes.Length);
        writer.Write(bytes.Span);
    }

    [return: MaybeNull]
    public ProposalBatch ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.WireType == WireType.Reference)
        {
            return ReferenceCodec.ReadReference<ProposalBatch, TInput>(ref reader, field);
        }

        field.EnsureWireType(WireType.LengthPrefixed);

        // The commands are slices of this array, so it must not be a pooled one.
        ProposalBatch batch = Codec.Decode(reader.ReadBytes(reader.ReadVarUInt32()), Read);
        ReferenceCodec.RecordObject(reader.Session, batch);
        return batch;
    }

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
                writer.Counted(System.Text.Encoding.UTF8.GetBytes(parents[i] ?? ""));
            }
        }
    }

    private static ProposalBatch Read(ref CodecReader reader)
    {
        byte parts = reader.Flags("the parts of a batch", HasHeaders | HasParents);
        ReadOnlyMemory<byte>[] commands = new ReadOnlyMemory<byte>[reader.Count("the number of commands", int.MaxValue, 1)];
        CommandHeader[]? headers = (parts & HasHeaders) == 0 ? null : new CommandHeader[commands.Length];
        string?[]? parents = (parts & HasParents) == 0 ? null : new string?[commands.Length];
        for (int i = 0; i < commands.Length; i++)
        {
            commands[i] = Counted(ref reader, "a command");
            headers?[i] = new CommandHeader(reader.Unsigned("the session"), reader.Unsigned("the number"), reader.Unsigned("the first outstanding number"));
            parents?[i] = Counted(ref reader, "an activity") is { IsEmpty: false } parent ? System.Text.Encoding.UTF8.GetString(parent.Span) : null;
        }

        return new ProposalBatch(commands, parents) { Headers = headers };
    }

    private static ReadOnlyMemory<byte> Counted(ref CodecReader reader, string what) => reader.Slice((int)reader.Unsigned(what, 0, reader.Remaining), what);
}

/// <summary>A batch never changes, so inside a silo it is not copied.</summary>
[RegisterCopier]
internal sealed class ProposalBatchCopier : ShallowCopier<ProposalBatch>;
