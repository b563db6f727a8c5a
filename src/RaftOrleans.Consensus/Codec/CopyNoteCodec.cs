using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>A <see cref="CopyNote"/> as bytes.</summary>
/// <remarks>
/// In a batch a note follows its message, wrapped as a piece of a snapshot for no node. A node of an earlier version ignores that, whereas an unknown
/// type of message would make it drop the whole batch.
/// </remarks>
internal static class CopyNoteCodec
{
    private const int MaxTextBytes = 16 << 10;

    /// <summary>The message that carries the note of another.</summary>
    public static InstallSnapshot Wrap(Message message)
    {
        ReadOnlyMemory<byte> bytes = Codec.Encode(message.Note!, Write);
        return new InstallSnapshot(message.From, NodeId.None, 0, default, Membership.None, 0, bytes.Length, 0, 0, bytes, 0);
    }

    /// <returns>The note, or null if the message carries none.</returns>
    public static CopyNote? Unwrap(Message message) =>
        message is InstallSnapshot { To.IsNone: true, Term: 0, Data: { IsEmpty: false } bytes } && bytes.Span[0] == CodecLimits.Version
            ? Codec.Decode(bytes, Read)
            : null;

    private static void Write(ref CodecWriter writer, CopyNote note)
    {
        writer.Unsigned(note.Asked.Length);
        foreach (long index in note.Asked)
        {
            writer.Unsigned(index);
        }

        writer.Unsigned(note.Digests.Length);
        foreach (CopyDigest digest in note.Digests)
        {
            WriteDigest(ref writer, digest);
        }

        writer.Unsigned((long)note.Order);
        writer.Flag(note.Finding is not null);
        if (note.Finding is { } finding)
        {
            writer.Unsigned(finding.Index);
            writer.Signed((long)finding.Build);
            writer.Unsigned(finding.Differing.Length);
            foreach (NodeId node in finding.Differing)
            {
                writer.Node(node);
            }

            writer.Flag(finding.IsRepaired);
            writer.Text(finding.Text);
            writer.Flag(finding.IsOfAnswers);
        }

        if (note.OfVariant is { } variant)
        {
            WriteOptional(ref writer, variant.Told);
            writer.Signed(variant.SentAt.Ticks);
            WriteOptional(ref writer, variant.Echo?.Ticks);
        }
    }

    private static void WriteOptional(ref CodecWriter writer, long? number)
    {
        writer.Flag(number is not null);
        writer.Signed(number ?? 0);
    }

    private static long? ReadOptional(ref CodecReader reader, string what) =>
        (reader.Flag(what), reader.Signed(what)) is (true, var number) ? number : null;

    private static VariantNote ReadOfVariant(ref CodecReader reader) => new(
        ReadOptional(ref reader, "the number of a variant"),
        new TimeSpan(reader.Signed("the time of a message")),
        ReadOptional(ref reader, "the echo of a time") is { } echo ? new TimeSpan(echo) : null);

    /// <summary>A <see cref="RecordedDigest"/> stores these bytes.</summary>
    public static void WriteDigest(ref CodecWriter writer, CopyDigest digest)
    {
        writer.Unsigned(digest.Index);
        writer.Signed((long)digest.Build);
        writer.Signed(digest.AnswersAfter);
        writer.Signed((long)digest.Answers);
        writer.Unsigned(digest.Parts.Length);
        foreach (CopyPart part in digest.Parts)
        {
            writer.Text(part.Name);
            writer.Signed((long)part.Hash);
        }
    }

    private static CopyNote Read(ref CodecReader reader) => new()
    {
        Asked = reader.Items("the number of digests to take", CopyDigest.MaxInFlight, static (ref reader) => reader.Unsigned("an index")),
        Digests = reader.Items("the number of digests", CopyDigest.MaxInFlight, ReadDigest),
        Order = (CopyOrder)reader.Unsigned("what the node must do", 0, (long)CopyOrder.Stop),
        Finding = reader.Flag("whether copies differ") ? ReadFinding(ref reader) : null,
        OfVariant = reader.Remaining > 0 ? ReadOfVariant(ref reader) : null,
    };

    public static CopyDigest ReadDigest(ref CodecReader reader) => new(
        reader.Unsigned("the index of a digest"),
        (ulong)reader.Signed("a build"),
        reader.Signed("the index before the answers"),
        (ulong)reader.Signed("the hash of the answers"),
        reader.Items(
            "the number of parts",
            CopyDigest.MaxParts + 1,
            static (ref reader) => new CopyPart(ReadText(ref reader), (ulong)reader.Signed("the hash of a part"))));

    private static CopyFinding ReadFinding(ref CodecReader reader) => new(
        reader.Unsigned("the index of a difference"),
        (ulong)reader.Signed("a build"),
        reader.Items("the number of nodes that differ", int.MaxValue, static (ref reader) => reader.Node("a node that differs")),
        reader.Flag("whether the nodes are replaced"),
        ReadText(ref reader))
    {
        IsOfAnswers = reader.Flag("whether only answers differ"),
    };

    private static string ReadText(ref CodecReader reader) =>
        Encoding.UTF8.GetString(reader.Slice(reader.Count("the length of a text", MaxTextBytes, 1), "a text").Span);
}
