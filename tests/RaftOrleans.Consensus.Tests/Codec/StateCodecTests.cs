using System.Buffers;
using FsCheck;
using FsCheck.Fluent;

namespace RaftOrleans.Consensus.Tests.Codec;

public class StateCodecTests
{
    [Fact]
    public void A_run_of_entries_survives_a_round_trip() =>
        Prop.ForAll(CodecGenerators.Run.ToArbitrary(), static entries =>
        {
            byte[] bytes = EncodeRun(entries);
            Assert.Equal(Fields.Of(entries), Fields.Of(EntryCodec.DecodeRun(bytes)));
        }).Check(Quiet.Config);

    [Fact]
    public void A_single_entry_survives_a_round_trip() =>
        Prop.ForAll(CodecGenerators.Run.Where(static entries => entries.Length > 0).ToArbitrary(), static entries =>
        {
            byte[] bytes = EncodeRun([entries[0]]);
            Assert.Equal(Fields.Of(entries[0]), Fields.Of(Assert.Single(EntryCodec.DecodeRun(bytes))));
        }).Check(Quiet.Config);

    [Fact]
    public void A_hard_state_survives_a_round_trip() =>
        Prop.ForAll(CodecGenerators.HardState.ToArbitrary(), static state =>
        {
            byte[] bytes = Encode(state);
            Assert.Equal(state, DecodeHardState(bytes));
        }).Check(Quiet.Config);

    [Fact]
    public void A_gap_in_a_log_is_rejected()
    {
        LogEntry one = new(1, 1, default, EntryKind.NoOp, default);
        LogEntry three = new(3, 1, default, EntryKind.NoOp, default);
        Assert.Throws<ArgumentException>(() => EncodeRun([one, three]));
    }

    [Fact]
    public void A_negative_term_is_rejected()
    {
        HardState state = new(-1, NodeId.None);
        Assert.Throws<ArgumentException>(() => Encode(state));
    }

    [Fact]
    public void An_index_beyond_the_largest_number_is_rejected()
    {
        byte[] bytes = EncodeRun([new LogEntry(long.MaxValue, 1, default, EntryKind.NoOp, default)]);
        Assert.Equal(long.MaxValue, EntryCodec.DecodeRun(bytes)[0].Index);
        bytes[10]++; // the number of entries
        byte[] second = bytes[^4..];
        CodecException error = Assert.Throws<CodecException>(() => EntryCodec.DecodeRun((byte[])[.. bytes, .. second]));
        Assert.Contains("leaves room for 2", error.Message, StringComparison.Ordinal);
    }

    internal static byte[] EncodeRun(LogEntry[] entries) => Written(output => EntryCodec.EncodeRun(entries, output));

    internal static byte[] Encode(HardState state) => Written(output => HardStateCodec.Encode(state, output));

    /// <summary>The product only measures the encoded hard state, so it has no decoder.</summary>
    internal static HardState DecodeHardState(ReadOnlyMemory<byte> input) => Consensus.Codec.Decode(
        input, static (ref reader) => new HardState(reader.Unsigned("the latest term"), reader.Node("the node that got the vote")));

    private static byte[] Written(Action<IBufferWriter<byte>> encode)
    {
        ArrayBufferWriter<byte> output = new();
        encode(output);
        return output.WrittenSpan.ToArray();
    }
}
