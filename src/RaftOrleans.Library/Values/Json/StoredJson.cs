using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Looks at the values of a document by their offsets, without creating objects of the application.</summary>
internal sealed class StoredJson(ReadOnlyMemory<byte> document)
{
    public static readonly JsonReaderOptions Options = new() { MaxDepth = int.MaxValue, AllowMultipleValues = true };

    private Dictionary<int, int>? _offsets;

    /// <summary>The last comparison with each constant. A state may hold one a million times.</summary>
    private Dictionary<object, (ReadOnlyMemory<byte> Json, bool IsEqual)>? _compared;

    /// <summary>Where the object with an id begins.</summary>
    public int OffsetOf(int id) =>
        (_offsets ??= FindIds()).TryGetValue(id, out int offset) ? offset : throw new ValueException($"refers to the object {id}, which is missing");

    /// <summary>Whether the object at an offset has the content that a constant has now. Caches, and members that only one side has, do not count.</summary>
    public bool Holds(int offset, object constant, ObjectShape shape)
    {
        _compared ??= new(ReferenceEqualityComparer.Instance);
        if (!_compared.TryGetValue(constant, out (ReadOnlyMemory<byte> Json, bool IsEqual) last) || !document.Span[offset..].StartsWith(last.Json.Span))
        {
            _compared[constant] = last = (RawAt(offset), Compare(offset, constant, shape));
        }

        return last.IsEqual;
    }

    private bool Compare(int offset, object constant, ObjectShape shape)
    {
        ValueWriter writer = new(shape.Catalog, default) { Objects = [] };
        ReadOnlyMemory<byte> json = writer.WriteRoot(shape, constant);
        if (document.Span[offset..].StartsWith(json.Span))
        {
            return true;
        }

        StoredJson current = new(json);
        HashSet<(int, int)> seen = [];
        for (Stack<(int Stored, int Current)> open = new([(offset, 0)]); open.TryPop(out (int Stored, int Current) next);)
        {
            (Content stored, Content now) = (ContentAt(next.Stored), current.ContentAt(next.Current));
            ObjectShape? owner = writer.Objects.GetValueOrDefault(now.Offset);

            // The name of the constant has settled its type, and the kind of a list is no part of its content.
            if (stored.Token != now.Token || (stored.Type != now.Type && next.Current != 0 && now.Token != JsonTokenType.StartArray)
                || (owner is null && !stored.Parts.Select(static part => part.Name).SequenceEqual(now.Parts.Select(static part => part.Name)))
                || (now.Token is JsonTokenType.String or JsonTokenType.Number && !RawAt(stored.Offset).Span.SequenceEqual(current.RawAt(now.Offset).Span)))
            {
                return false;
            }

            foreach ((int, int) pair in Pair(stored, now, owner).Where(seen.Add))
            {
                open.Push(pair);
            }
        }

        return true;
    }

    private static IEnumerable<(int Stored, int Current)> Pair(Content stored, Content now, ObjectShape? owner) => owner is null
        ? stored.Parts.Zip(now.Parts, static (one, other) => (one.Offset, other.Offset))
        : from one in stored.Parts
          let member = owner.Members.ElementAtOrDefault(owner.IndexOf(one.Name))
          where member is not { IsCache: true }
          join other in now.Parts on member?.Name ?? one.Name equals other.Name
          select (one.Offset, other.Offset);

    private Content ContentAt(int offset)
    {
        Content marked = MarkedAt(offset, isReferenced: false);
        return marked.Parts is [("$value", int value)] ? MarkedAt(value, isReferenced: false) with { Type = marked.Type } : marked;
    }

    private Content MarkedAt(int offset, bool isReferenced)
    {
        Utf8JsonReader json = ReaderAt(offset);
        Content content = new(offset, json.TokenType, null, []);
        int reference = 0;
        while (content.Token == JsonTokenType.StartArray && json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            content.Parts.Add(("", offset + (int)json.TokenStartIndex));
            json.Skip();
        }

        while (content.Token == JsonTokenType.StartObject && json.Read() && json.TokenType != JsonTokenType.EndObject)
        {
            Utf8JsonReader name = json;
            json.Read();
            if (name.ValueTextEquals(Marks.Ref) && !isReferenced)
            {
                reference = json.GetInt32();
            }
            else if (name.ValueTextEquals(Marks.Type))
            {
                content = content with { Type = json.GetString() };
            }
            else if (!name.ValueTextEquals(Marks.Id) && !name.ValueTextEquals(Marks.Comparer) && !name.ValueTextEquals(Marks.More))
            {
                content.Parts.Add((name.GetString()!, offset + (int)json.TokenStartIndex));
            }

            json.Skip();
        }

        return reference != 0 ? MarkedAt(OffsetOf(reference), isReferenced: true) with { Type = content.Type } : content;
    }

    private ReadOnlyMemory<byte> RawAt(int offset)
    {
        Utf8JsonReader json = ReaderAt(offset);
        json.Skip();
        return document.Slice(offset, (int)json.BytesConsumed);
    }

    private Utf8JsonReader ReaderAt(int offset)
    {
        Utf8JsonReader json = new(document.Span[offset..], Options);
        json.Read();
        return json;
    }

    private Dictionary<int, int> FindIds()
    {
        Dictionary<int, int> offsets = [];
        Utf8JsonReader json = new(document.Span, Options);
        for (int start = 0; json.Read(); start = json.TokenType == JsonTokenType.StartObject ? (int)json.TokenStartIndex : start)
        {
            if (json.TokenType == JsonTokenType.PropertyName && json.ValueTextEquals(Marks.Id) && json.Read())
            {
                offsets[json.GetInt32()] = start;
            }
        }

        return offsets;
    }

    /// <summary>A value without the marks that depend on its place in a document.</summary>
    /// <param name="Parts">Its members, or its elements with empty names.</param>
    private readonly record struct Content(int Offset, JsonTokenType Token, string? Type, List<(string Name, int Offset)> Parts);
}
