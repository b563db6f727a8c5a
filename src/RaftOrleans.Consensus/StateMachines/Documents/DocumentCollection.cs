using System.Text;

namespace RaftOrleans.Consensus;

/// <summary>How far a <see cref="DocumentStore"/> has collected its cleared states. Both versions are 0 before the first collection.</summary>
/// <param name="Horizon">Cleared states up to this version may be gone.</param>
/// <param name="Next">The horizon after the next <see cref="CollectionStep.Advance"/>.</param>
internal readonly record struct DocumentCollection(long Horizon, long Next)
{
    /// <summary>Differs from the kind of a <see cref="DocumentQuota"/>, which the store keeps in the same place.</summary>
    private const byte Kind = 4;

    /// <summary>Splits what <see cref="Before"/> has joined.</summary>
    public static (DocumentCollection Collection, ReadOnlyMemory<byte> Quota) Split(ReadOnlyMemory<byte> settings) =>
        settings.Span is not [CodecLimits.Version, Kind, ..] ? (default, settings) : Codec.Decode(settings, static (ref CodecReader reader) =>
        {
            _ = reader.Byte("the kind of the settings");
            return (Read(ref reader), reader.Slice(reader.Remaining, "the quota"));
        });

    public static DocumentCollection Read(ref CodecReader reader) => new(reader.Unsigned("the horizon"), reader.Unsigned("the next horizon"));

    public void Write(ref CodecWriter writer)
    {
        writer.Unsigned(Horizon);
        writer.Unsigned(Next);
    }

    /// <summary>A store that has never collected keeps the quota alone, as earlier versions do.</summary>
    public ReadOnlyMemory<byte> Before(ReadOnlyMemory<byte> quota) => Next == 0 ? quota : Codec.Encode(
        (this, quota),
        static (ref CodecWriter writer, (DocumentCollection Collection, ReadOnlyMemory<byte> Quota) settings) =>
        {
            writer.Byte(Kind);
            settings.Collection.Write(ref writer);
            writer.Bytes(settings.Quota.Span);
        });
}

/// <summary>What a <see cref="CollectionRequest"/> asks for. Logs hold these numbers.</summary>
internal enum CollectionStep
{
    /// <summary>Query: how far the collection is, and whether another one is due.</summary>
    Look = 0,

    /// <summary>Query: a page of the cleared states between the horizon and the next one.</summary>
    List = 1,

    /// <summary>Command: moves to the next horizon, and announces the present version as the one after it.</summary>
    Advance = 2,

    /// <summary>Command: removes a page of the cleared states up to the horizon.</summary>
    Sweep = 3,
}

/// <summary>A command or query for the collection of cleared states.</summary>
/// <param name="From">The first name of the page.</param>
/// <param name="Next">The next horizon that an advance expects. With another one, a different client was faster, and nothing changes.</param>
internal readonly record struct CollectionRequest(CollectionStep Step, string From = "", long Next = 0)
{
    /// <summary>Neither the kind of another command, nor the length of a name in another query.</summary>
    private static ReadOnlySpan<byte> Mark => [0xFF, 0x7F];

    public static bool IsOne(ReadOnlyMemory<byte> request) => request.Span is [CodecLimits.Version, .. var rest] && rest.StartsWith(Mark);

    /// <exception cref="CodecException">The request is malformed.</exception>
    public static CollectionRequest Decode(ReadOnlyMemory<byte> request) => Codec.Decode(request, static (ref CodecReader reader) =>
    {
        _ = reader.Slice(Mark.Length, "the mark of a collection");
        return new CollectionRequest(
            (CollectionStep)reader.Unsigned("the step", 0, (long)CollectionStep.Sweep),
            Encoding.UTF8.GetString(DocumentRange.ReadName(ref reader, 0).Span),
            reader.Unsigned("the next horizon"));
    });

    public ReadOnlyMemory<byte> Encode() => Codec.Encode(this, static (ref CodecWriter writer, CollectionRequest request) =>
    {
        writer.Bytes(Mark);
        writer.Unsigned((long)request.Step);
        writer.Text(request.From);
        writer.Unsigned(request.Next);
    });

    public override string ToString() => Step == CollectionStep.Advance ? "begin to collect cleared states" : $"collect cleared states from '{From}' on";
}

/// <summary>The answer to a <see cref="CollectionRequest"/>.</summary>
/// <param name="IsDue">Whether the cleared states take enough room to be worth a collection.</param>
/// <param name="IsUrgent">Whether half of the quota is used.</param>
/// <param name="Rest">The first name of the next page; null if there is none.</param>
/// <param name="Cleared">The states of a list.</param>
internal sealed record CollectionAnswer(DocumentCollection Collection, bool IsDue, bool IsUrgent, string? Rest, List<(string Name, long Version)> Cleared)
{
    /// <summary>Follows the kinds of <see cref="DocumentAnswer"/>.</summary>
    private const byte Kind = 4;

    /// <exception cref="FormatException">It is another answer.</exception>
    public static CollectionAnswer Decode(ReadOnlyMemory<byte> answer) => Codec.Decode(answer, static (ref CodecReader reader) =>
    {
        DocumentAnswer.Expect(ref reader, Kind);
        CollectionAnswer page = new(
            DocumentCollection.Read(ref reader),
            reader.Flag("whether it is due"),
            reader.Flag("whether it is urgent"),
            reader.Flag("whether there is more") ? reader.Text("the next name") : null,
            []);
        while (reader.Remaining > 0)
        {
            page.Cleared.Add((reader.Text("the name"), reader.Unsigned("the version")));
        }

        return page;
    });

    public ReadOnlyMemory<byte> Encode() => Codec.Encode(this, static (ref CodecWriter writer, CollectionAnswer page) =>
    {
        writer.Byte(Kind);
        page.Collection.Write(ref writer);
        writer.Flag(page.IsDue);
        writer.Flag(page.IsUrgent);
        writer.Flag(page.Rest is not null);
        if (page.Rest is not null)
        {
            writer.Text(page.Rest);
        }

        foreach ((string name, long version) in page.Cleared)
        {
            writer.Text(name);
            writer.Unsigned(version);
        }
    });
}
