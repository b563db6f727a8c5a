using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Creates the graph of objects that a <see cref="ValueWriter"/> has written. It reads one document, once.</summary>
internal sealed partial class ValueReader(ShapeCatalog catalog, ReadOnlyMemory<byte> document)
{
    /// <summary>More than any writer nests.</summary>
    private const int MaxDepth = 600;

    private Dictionary<int, object>? _objects;

    /// <summary>Objects that were allocated for a reference, and whose members stand elsewhere.</summary>
    private Queue<(object Target, Shape Shape, int Offset, Place Place)>? _unread;
    private List<Action>? _postponed;
    private Dictionary<object, object>? _views;

    /// <summary>Where in the document the JSON reader in use has begun.</summary>
    private int _start;
    private int _depth;

    /// <summary>The types that a user may name who has typed the document; null if a program has written it.</summary>
    public Func<Type, bool>? MayName { get; init; }

    /// <summary>The first type or static field that the document names and must not; null if there is none. No code of it has run.</summary>
    public string? ForbiddenName { get; private set; }

    /// <summary>Whether a user has typed the document. Constructors then check it, as they do in a program.</summary>
    public bool IsTyped => MayName is not null;

    /// <summary>How much work waits for the end of the document.</summary>
    public int Postponed => _postponed?.Count ?? 0;

    private StoredJson Stored => field ??= new StoredJson(document);

    public static void Expect(JsonTokenType found, JsonTokenType expected)
    {
        if (found != expected)
        {
            throw new ValueException(expected == JsonTokenType.StartObject ? "is no JSON object" : "is no JSON array of the expected form");
        }
    }

    /// <summary>Reads a state or a message.</summary>
    /// <exception cref="ValueException">It is none.</exception>
    public object ReadRoot(Shape shape) => ReadRoot(shape, shape is ObjectShape ? [] : Marks.Value) ?? throw new ValueException($"is null, and no {TypeText.Of(shape.Type)}");

    /// <summary>Reads the value that is a member of the root, or the root itself if the name is empty.</summary>
    /// <exception cref="ValueException">It is none.</exception>
    public object? ReadRoot(Shape shape, ReadOnlySpan<byte> member)
    {
        try
        {
            Utf8JsonReader json = new(document.Span, StoredJson.Options);
            json.Read();
            object? root = member.IsEmpty || MoveTo(ref json, member) ? Read(ref json, shape) : throw new ValueException("is missing");
            if (member.IsEmpty && json.Read())
            {
                throw new ValueException("is followed by more JSON");
            }

            Finish();
            return root;
        }
        catch (ValueException failure) when (failure.Within(TypeText.Of(shape.Type)))
        {
            throw;
        }
        catch (Exception failure) when (failure is not ValueException && !ApplicationFailures.IsOfThisMachine(failure))
        {
            throw ValueException.Of(failure, "cannot be read", TypeText.Of(shape.Type));
        }
    }

    /// <summary>Reads a document that is the value of a member.</summary>
    public object? ReadAlone(Member member, object? owner)
    {
        Utf8JsonReader json = new(document.Span, StoredJson.Options);
        object? value = ReadMember(ref json, member, owner);
        Finish();
        return value;
    }

    /// <summary>Reads from the first token of a value to its last.</summary>
    /// <param name="member">The member, if it holds the value itself and not as an element.</param>
    /// <param name="owner">The object of the member, if its constructor has run.</param>
    public object? Read(ref Utf8JsonReader json, Shape declared, Member? member = null, object? owner = null)
    {
        if (json.TokenType == JsonTokenType.Null)
        {
            return null;
        }

        if (json.TokenType != JsonTokenType.StartObject && declared is ScalarShape)
        {
            return declared.Read(ref json, this, default);
        }

        if (++_depth > MaxDepth)
        {
            throw new ValueException("is nested too deeply");
        }

        if (declared is InterfaceShape && _place.Declaration is { } holder && ClassBehind?.Invoke(holder, declared.Type) is { } earlier)
        {
            declared = catalog.Of(earlier);
        }

        Place place = _place;
        object? value = ReadMarked(ref json, declared, new Destination(member, owner, null));
        (_place, _depth) = (place, _depth - 1);
        return value;
    }

    /// <summary>Reads the value that follows the current token.</summary>
    public T ReadNext<T>(ref Utf8JsonReader json, Shape declared)
    {
        json.Read();
        return ReadAs<T>(ref json, declared);
    }

    public List<T> ReadArray<T>(ref Utf8JsonReader json, Shape declared)
    {
        Expect(json.TokenType, JsonTokenType.StartArray);
        List<T> elements = [];
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            elements.Add(ReadAs<T>(ref json, declared));
        }

        return elements;
    }

    /// <summary>Reads the value that follows the name of a member.</summary>
    public object? ReadMember(ref Utf8JsonReader json, Member member, object? owner)
    {
        Place place = Enter(member.Name, member);
        try
        {
            json.Read();
            object? value = Read(ref json, member.Shape, member, owner);
            _place = place;
            return value ?? member.Shape.Null(member.Type);
        }
        catch (ValueException failure) when (failure.Within($".{member.CodeName}"))
        {
            throw;
        }
        catch (Exception failure) when (failure is not ValueException && !ApplicationFailures.IsOfThisMachine(failure))
        {
            throw ValueException.Of(failure, "cannot be read", $".{member.CodeName}");
        }
    }

    /// <summary>Skips a value, and returns its JSON.</summary>
    public ReadOnlySpan<byte> TakeRaw(scoped ref Utf8JsonReader json)
    {
        int from = (int)json.TokenStartIndex;
        json.Skip();
        return document.Span[(_start + from)..(_start + (int)json.BytesConsumed)];
    }

    /// <summary>Lets references find an object. The id 0 is none.</summary>
    public void Remember(int id, object? value)
    {
        if (id != 0 && value is not null)
        {
            (_objects ??= [])[id] = value;
        }
    }

    /// <summary>The one view of a value. Records compare their collections by reference, so copies of a record must share them as before.</summary>
    public object ViewOf(object content, Type type, Func<object?, object> wrap)
    {
        _views ??= new(ReferenceEqualityComparer.Instance);
        return _views.TryGetValue(content, out object? view) && view.GetType() == type ? view : _views[content] = wrap(content);
    }

    /// <summary>Keeps work for the time when all objects have their members. Work for the inner objects comes first.</summary>
    public void Postpone(Action work) => (_postponed ??= []).Add(work);

    /// <summary>Does the work that was added since <see cref="Postponed"/> had a value.</summary>
    public void FinishSince(int count)
    {
        for (int at = count; at < Postponed; at++)
        {
            _postponed![at]();
        }

        _postponed?.RemoveRange(count, Postponed - count);
    }

    /// <summary>Moves from the beginning of an object to the value of a member.</summary>
    private static bool MoveTo(ref Utf8JsonReader json, scoped ReadOnlySpan<byte> member)
    {
        Expect(json.TokenType, JsonTokenType.StartObject);
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            if (json.ValueTextEquals(member))
            {
                return json.Read();
            }

            json.Skip();
        }

        return false;
    }

    private T ReadAs<T>(ref Utf8JsonReader json, Shape declared) => (Read(ref json, declared) ?? declared.Null(typeof(T))) is { } value ? (T)value : default!;

    /// <summary>Moves to the value of a mark if that is the next member.</summary>
    private bool TryEnter(ref Utf8JsonReader json, scoped ReadOnlySpan<byte> mark)
    {
        // Most objects have no marks, and a look at the bytes costs less than a copy of the reader.
        ReadOnlySpan<byte> rest = document.Span[(_start + (int)json.BytesConsumed)..].TrimStart(", \t\r\n"u8);
        return rest.Length > mark.Length + 1 && rest[0] == '"' && rest[1..].StartsWith(mark) && rest[mark.Length + 1] == '"' && json.Read() && json.Read();
    }

    private void Finish()
    {
        Stack<int>? rounds = null;
        while (_unread?.TryDequeue(out (object Target, Shape Shape, int Offset, Place Place) next) == true)
        {
            (rounds ??= []).Push(Postponed);
            _place = next.Place;
            ReadAt(next.Offset, next.Shape, next.Target);
        }

        // An object that was read later lies deeper.
        while (rounds?.TryPop(out int count) == true)
        {
            FinishSince(count);
        }

        FinishSince(0);
    }

    private object? ReadAt(int offset, Shape shape, object? target)
    {
        (int start, _start) = (_start, offset);
        Utf8JsonReader json = new(document.Span[offset..], StoredJson.Options);
        json.Read();
        object? value = ReadMarked(ref json, shape, new Destination(null, null, target), isReferenced: true);
        _start = start;
        return value;
    }

    /// <param name="isReferenced">Whether a reference has led here, and has named the shape.</param>
    private object? ReadMarked(ref Utf8JsonReader json, Shape declared, Destination destination, bool isReferenced = false)
    {
        if (json.TokenType != JsonTokenType.StartObject || (declared is ViewShape && !isReferenced))
        {
            return declared is ObjectShape
                ? throw new ValueException("is no JSON object")
                : ReadContent(ref json, ShapeWithoutType(declared, destination.Member), 0, null, destination);
        }

        (int level, int offset) = (json.CurrentDepth, _start + (int)json.TokenStartIndex);
        bool isReference = TryEnter(ref json, Marks.Ref);
        int id = isReference || TryEnter(ref json, Marks.Id) ? json.GetInt32() : 0;
        if (id != 0 && !isReferenced && _objects?.GetValueOrDefault(id) is { } known)
        {
            return SkipRest(ref json, level, known);
        }

        string? type = TryEnter(ref json, Marks.Type) ? json.GetString() : null;
        if ((type is null || isReferenced ? ShapeWithoutType(declared, destination.Member) : FindShape(type, declared)) is not { } shape)
        {
            return SkipRest(ref json, level, null);
        }

        if (isReference)
        {
            return SkipRest(ref json, level, Follow(id, shape));
        }

        if (TryEnter(ref json, Marks.Static) && FindStatic(json.GetString()!, shape, offset) is { } held)
        {
            return SkipRest(ref json, level, held);
        }

        object? comparer = TryEnter(ref json, Marks.Comparer) ? ReadComparer(ref json, shape, destination) : null;
        if (shape is ObjectShape || json.TokenType == JsonTokenType.StartObject)
        {
            return ReadContent(ref json, shape, id, comparer, destination);
        }

        return TryEnter(ref json, Marks.Value)
            ? SkipRest(ref json, level, ReadContent(ref json, shape, id, comparer, destination))
            : throw new ValueException("has marks and no value");
    }

    private object? ReadContent(ref Utf8JsonReader json, Shape shape, int id, object? comparer, Destination destination)
    {
        object? existing = destination is { Member.IsFilledInPlace: true, Owner: { } owner } && destination.Member.Get(owner) is { } own
            && shape is CollectionShape && own.GetType() == shape.Type
            ? own
            : destination.Target;
        object? value = shape.Read(ref json, this, new ValueHeader(id, comparer, existing));
        Remember(id, value);
        return value;
    }

    private static object? SkipRest(ref Utf8JsonReader json, int level, object? result)
    {
        while ((json.TokenType != JsonTokenType.EndObject || json.CurrentDepth > level) && json.Read())
        {
        }

        return result;
    }

    /// <summary>Finds an object that stands later, or in a property that this version has removed.</summary>
    private object? Follow(int id, Shape shape)
    {
        int offset = Stored.OffsetOf(id);
        if (shape is not ObjectShape { Identity: Identity.BeforeContent } one)
        {
            return ReadAt(offset, shape, null);
        }

        object target = one.Allocate();
        Remember(id, target);
        (_unread ??= []).Enqueue((target, shape, offset, _place));
        return target;
    }

    private object? ReadComparer(ref Utf8JsonReader json, Shape shape, Destination destination)
    {
        if (shape.Collection is not { ComparerProperty: { } property, Compared: { } compared } collection)
        {
            json.Skip();
            return null;
        }

        if (json.TokenType != JsonTokenType.String)
        {
            return Read(ref json, catalog.Of(property.PropertyType));
        }

        string name = json.GetString()!;
        if (name != Comparers.Initial)
        {
            return Comparers.Find(name, compared, collection.IsSorted) ?? StaticValues(name).FirstOrDefault(property.PropertyType.IsInstanceOfType)
                ?? throw new ValueException($"has the comparer {name}, which this version does not have");
        }

        object? initial = destination is { Member: { } member, Owner: { } owner } ? member.Get(owner) : destination.Member?.Initial;
        return property.GetValue(collection.Type.IsInstanceOfType(initial) ? initial : (shape as ObjectShape)?.Construction.Sample
            ?? throw new ValueException("has the comparer of its declaration, which this version does not have"));
    }

    /// <summary>Where a value goes.</summary>
    /// <param name="Target">The object that was allocated for it, or null.</param>
    private readonly record struct Destination(Member? Member, object? Owner, object? Target);
}
