using System.Buffers;
using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>A document as a <see cref="DocumentStore"/> returns it.</summary>
/// <param name="Version">Its version; 0 if the document does not exist.</param>
/// <param name="Content">Its content; a slice of the answer.</param>
internal readonly record struct Document(string Name, long Version, ReadOnlyMemory<byte> Content);

/// <summary>The outcome of a write or removal.</summary>
/// <param name="IsDone">Whether the document had the expected version and was changed.</param>
/// <param name="Version">The version after the command: 0 if the document does not exist.</param>
internal readonly record struct DocumentOutcome(bool IsDone, long Version);

/// <summary>Reads the answers of a <see cref="DocumentStore"/>.</summary>
/// <param name="Documents">The documents, in the order of their names.</param>
/// <param name="HasMore">Whether the range holds further documents.</param>
internal sealed record DocumentAnswer(IReadOnlyList<Document> Documents, bool HasMore)
{
    private const byte ChangeKind = 0;
    private const byte PageKind = 1;
    private const byte MalformedKind = 2;
    private const byte FullKind = 3;

    /// <summary>Where the next page begins, for <see cref="DocumentCommand.List"/>; null if this is the last one.</summary>
    public string? Next => HasMore ? Documents[^1].Name + '\0' : null;

    /// <summary>Whether an answer belongs to a write or removal and not to a query.</summary>
    public static bool IsOutcome(ReadOnlyMemory<byte> answer) => answer.Span is [CodecLimits.Version, ChangeKind, ..];

    /// <summary>Reads the answer to a write or removal.</summary>
    /// <exception cref="FormatException">It is another answer, or the store rejected the command as malformed or for its quota.</exception>
    public static DocumentOutcome ReadOutcome(ReadOnlyMemory<byte> answer) => Codec.Decode(answer, static (ref CodecReader reader) =>
    {
        Expect(ref reader, ChangeKind);
        return new DocumentOutcome(reader.Flag("whether it was changed"), reader.Unsigned("the version"));
    });

    /// <summary>Reads the answer to a query.</summary>
    /// <exception cref="FormatException">It is another answer, or the store rejected the query as malformed.</exception>
    public static DocumentAnswer Read(ReadOnlyMemory<byte> answer) => Codec.Decode(answer, static (ref CodecReader reader) =>
    {
        Expect(ref reader, PageKind);
        bool hasMore = reader.Flag("whether there is more");
        List<Document> documents = [];
        while (reader.Remaining > 0)
        {
            string name = Encoding.UTF8.GetString(DocumentRange.ReadName(ref reader, 1).Span);
            long version = reader.Unsigned("the version", 1);
            int length = (int)reader.Unsigned("the length of the content", 0, int.MaxValue);
            documents.Add(new Document(name, version, reader.Slice(length, "the content")));
        }

        return new DocumentAnswer(documents, hasMore);
    });

    internal static ReadOnlyMemory<byte> Changed(bool isDone, long version) => Codec.Encode(
        (isDone, version),
        static (ref CodecWriter writer, (bool IsDone, long Version) answer) =>
        {
            writer.Byte(ChangeKind);
            writer.Flag(answer.IsDone);
            writer.Unsigned(answer.Version);
        },
        capacity: 16);

    internal static ReadOnlyMemory<byte> Full(long bytes, long quota) => Codec.Encode((bytes, quota), static (ref CodecWriter writer, (long Bytes, long Quota) answer) =>
    {
        writer.Byte(FullKind);
        writer.Unsigned(answer.Bytes);
        writer.Unsigned(answer.Quota);
    });

    /// <summary>The size of the store and its quota, if the answer rejects a write for the quota; otherwise null.</summary>
    internal static (long Bytes, long Quota)? ReadFull(ReadOnlyMemory<byte> answer) => answer.Span is [CodecLimits.Version, FullKind, ..]
        ? Codec.Decode(answer, static (ref CodecReader reader) =>
        {
            _ = reader.Byte("the kind of the answer");
            return (reader.Unsigned("the size"), reader.Unsigned("the quota"));
        })
        : null;

    internal static ReadOnlyMemory<byte> Malformed(CodecException error) => Codec.Encode(error.Message, static (ref CodecWriter writer, string message) =>
    {
        writer.Byte(MalformedKind);
        writer.Bytes(Encoding.UTF8.GetBytes(message));
    });

    internal static void Expect(ref CodecReader reader, byte expected)
    {
        byte kind = reader.Byte("the kind of the answer");
        if (kind == MalformedKind)
        {
            throw new FormatException($"the document store rejected the request: {Encoding.UTF8.GetString(reader.Slice(reader.Remaining, "").Span)}");
        }

        if (kind == FullKind)
        {
            throw new FormatException("the document store rejected the write, because it has reached its quota");
        }

        if (kind != expected)
        {
            throw reader.Malformed(expected == PageKind ? "the answer to a query" : "the answer to a command");
        }
    }

    /// <summary>Writes the answer to a query, document by document.</summary>
    internal sealed class Writer
    {
        private readonly ArrayBufferWriter<byte> _output = new();

        public int Count { get; private set; }

        public int Bytes => _output.WrittenCount;

        public void Add(ReadOnlySpan<byte> name, long version, ReadOnlySpan<byte> content)
        {
            CodecWriter writer = new(_output);
            writer.Counted(name);
            writer.Unsigned(version);
            writer.Counted(content);
            writer.Flush();
            Count++;
        }

        public ReadOnlyMemory<byte> End(bool hasMore) => Codec.Encode(
            (hasMore, _output),
            static (ref CodecWriter writer, (bool HasMore, ArrayBufferWriter<byte> Output) page) =>
            {
                writer.Byte(PageKind);
                writer.Flag(page.HasMore);
                writer.Bytes(page.Output.WrittenSpan);
            },
            capacity: _output.WrittenCount + 16);
    }
}
