using Orleans.Serialization.Cloning;

namespace RaftOrleans.Grains;

/// <summary>A <see cref="CommandBatch"/> in a grain call. It must not change any more.</summary>
[Immutable]
internal sealed record ProposalBatch(ReadOnlyMemory<byte>[] Commands, string?[]? Parents = null)
{
    public CommandHeader[]? Headers { get; init; }
}

/// <summary>Writes each command as one block of bytes. Orleans' general codec would write each byte of an array's element as a field.</summary>
[RegisterSerializer]
internal sealed class ProposalBatchCodec : BlockCodec<ProposalBatch>
{
    protected override ReadOnlyMemory<byte> Encode(ProposalBatch value) => CallCodec.Encode(value);

    protected override ProposalBatch Decode(byte[] bytes) => CallCodec.DecodeBatch(bytes);
}

/// <summary>A batch never changes, so inside a silo it is not copied.</summary>
[RegisterCopier]
internal sealed class ProposalBatchCopier : ShallowCopier<ProposalBatch>;
