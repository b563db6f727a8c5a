using System.Collections;
using System.Collections.ObjectModel;
using System.Reflection;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>A collection of .NET. It is written and read through its public members, so the JSON is the same in every version of .NET.</summary>
internal abstract class CollectionShape(Type type) : Shape(type)
{
    /// <summary>The property that has the comparer, or null.</summary>
    public PropertyInfo? ComparerProperty { get; } = type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer");

    /// <summary>The protected property by which a <see cref="Collection{T}"/> shows the list that it wraps; null for other collections.</summary>
    public PropertyInfo? Wrapped { get; } = type.GetProperty("Items", BindingFlags.Instance | BindingFlags.NonPublic);

    /// <summary>Whether a reader can fill an instance that exists.</summary>
    public abstract bool IsMutable { get; }

    /// <summary>Whether the order of the elements follows from the comparer.</summary>
    public bool IsSorted => ComparerProperty?.PropertyType.GetGenericTypeDefinition() == typeof(IComparer<>);

    /// <summary>What the comparer compares.</summary>
    public Type? Compared => ComparerProperty?.PropertyType.GenericTypeArguments[0];

    /// <summary>Whether the order depends on hash codes, which differ between processes.</summary>
    public bool IsInHashOrder { get; init; }

    public override Identity Identity => IsMutable ? Identity.BeforeContent : Identity.AfterContent;

    public override bool HasSubtypes => !Type.IsSealed;

    public override bool IsCertain => ComparerProperty is null && Wrapped is null;

    public override CollectionShape Collection => this;

    /// <summary>The comparer of a collection without <c>$comparer</c>.</summary>
    public object? UsualComparer => Compared is null ? null : field ??= Comparers.Usual(Compared, IsSorted);

    /// <summary>How many handlers an <see cref="ObservableCollection{T}"/> calls when it changes.</summary>
    public int CountSubscribers(object? collection) => Type.IsInstanceOfType(collection) ? CountSubscribers(Type, collection) : 0;

    /// <inheritdoc cref="CountSubscribers(object?)"/>
    public static int CountSubscribers(Type type, object collection) => type
        .GetEvents(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        .Select(one => type.GetField(one.Name, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(collection))
        .OfType<Delegate>().Sum(static handlers => handlers.GetInvocationList().Length);

    /// <summary>A collection of this shape with the elements of another one.</summary>
    public abstract object Copy(IEnumerable elements);

    /// <summary>Makes a collection empty and gives it a comparer, or initializes the base of a new object of a derived class.</summary>
    public abstract void Reset(object collection, object? comparer, bool isConstructed);
}

/// <summary>A collection of <typeparamref name="T"/>. Either <see cref="Add"/> or <see cref="Build"/> is set.</summary>
/// <param name="declared">The shapes of an element: one, or those of key and value.</param>
internal abstract class CollectionShape<T>(Type type, Func<Shape[]> declared) : CollectionShape(type)
{
    private ConstructorInfo? _constructor;

    /// <summary>Adds the elements to a mutable collection.</summary>
    public Action<object, List<T>>? Add { get; init; }

    /// <summary>Creates an immutable collection from elements and comparer.</summary>
    public Func<List<T>, object?, object>? Build { get; init; }

    public Func<object, IEnumerable<T>> Enumerate { get; init; } = static collection => (IEnumerable<T>)collection;

    public override bool IsMutable => Add is not null;

    public override IEnumerable<Shape> Elements => Parts;

    protected Shape[] Parts => field ??= declared();

    /// <summary>Whether a comparison needs nothing but the two keys, complete as soon as they are read.</summary>
    private bool HasSimpleKeys => Compared is null || Comparers.IsSimple(Compared);

    public override object Copy(IEnumerable elements) => Create([.. (IEnumerable<T>)elements], UsualComparer);

    public override void Reset(object collection, object? comparer, bool isConstructed)
    {
        if (isConstructed && Wrapped is not null)
        {
            ((ICollection<T>)Wrapped.GetValue(collection)!).Clear();
        }
        else if (isConstructed)
        {
            Type.GetMethod(nameof(IList.Clear))!.Invoke(collection, null);
        }

        comparer ??= UsualComparer;
        if (!isConstructed || (comparer is not null && !comparer.Equals(ComparerProperty!.GetValue(collection))))
        {
            // A comparer has no setter. The constructor, called on the empty collection, gives it one and keeps its identity.
            Constructor.Invoke(collection, comparer is null ? null : [comparer]);
        }
    }

    public override void Write(ValueWriter writer, object value)
    {
        IEnumerable<T> elements = Enumerate(value);
        if (!HasSimpleKeys)
        {
            writer.DemandProof();
        }

        // An immutable collection compares its keys when it is read, so they must stand in their places.
        using ValueWriter.Pin pin = writer.PinIf(!IsMutable && !HasSimpleKeys);
        WriteElements(writer, IsInHashOrder ? elements.OrderBy(element => writer.SortKey(Parts[0], KeyOf(element)), StringComparer.Ordinal) : elements);
    }

    public override object Read(ref Utf8JsonReader json, ValueReader reader, in ValueHeader header)
    {
        object? comparer = header.Comparer ?? UsualComparer;
        if (!IsMutable)
        {
            int postponed = reader.Postponed;
            List<T> all = ReadElements(ref json, reader);
            if (!HasSimpleKeys)
            {
                reader.FinishSince(postponed);
            }

            object built = Build!(all, comparer);
            CheckOrder(reader, built, all);
            return HasLost(built, all, comparer) ? Build(all, Comparers.Usual(Compared!, IsSorted)) : built;
        }

        object collection = header.Existing ?? Create([], comparer);
        if (header.Existing is not null)
        {
            Reset(collection, comparer, isConstructed: true);
        }

        reader.Remember(header.Id, collection);
        List<T> elements = ReadElements(ref json, reader);
        if (HasSimpleKeys && (comparer is null || Comparers.IsBuiltIn(comparer)))
        {
            Fill(collection, elements, comparer);
        }
        else
        {
            // Keys and comparer may refer to objects that are not complete yet.
            reader.Postpone(() => Fill(collection, elements, comparer));
        }

        CheckOrder(reader, collection, elements);
        return collection;
    }

    protected abstract object? KeyOf(T element);

    protected abstract void WriteElements(ValueWriter writer, IEnumerable<T> elements);

    protected abstract List<T> ReadElements(ref Utf8JsonReader json, ValueReader reader);

    private ConstructorInfo Constructor => _constructor ??= Type.GetConstructor(ComparerProperty is null ? [] : [ComparerProperty.PropertyType])!;

    private object Create(List<T> elements, object? comparer)
    {
        if (Build is not null)
        {
            return Build(elements, comparer);
        }

        object collection = Constructor.Invoke(comparer is null ? null : [comparer]);
        Add!(collection, elements);
        return collection;
    }

    private void CheckOrder(ValueReader reader, object collection, List<T> elements)
    {
        if (reader.ChecksOrder && IsSorted && collection is IEnumerable<T> sorted)
        {
            reader.CheckOrder(sorted, elements);
        }
    }

    private void Fill(object collection, List<T> elements, object? comparer)
    {
        Add!(collection, elements);
        if (HasLost(collection, elements, comparer))
        {
            Reset(collection, comparer: null, isConstructed: true);
            Add(collection, elements);
        }
    }

    /// <summary>Whether the culture of this machine takes two keys for one that the writer's told apart. The ordinal comparer keeps both.</summary>
    private bool HasLost(object collection, List<T> elements, object? comparer) =>
        comparer is not null && collection is IReadOnlyCollection<T> counted && counted.Count < elements.Count
        && (Comparers.UsesCulture(comparer, Compared!)
            ? true
            : throw new ValueException("has keys that its comparer takes for equal; do not change a key while it is in a collection"));
}

/// <summary>A collection as a JSON array.</summary>
internal sealed class SequenceShape<T>(Type type, ShapeCatalog catalog) : CollectionShape<T>(type, () => [catalog.Of(typeof(T))])
{
    protected override object? KeyOf(T element) => element;

    protected override void WriteElements(ValueWriter writer, IEnumerable<T> elements) => writer.WriteArray(Parts[0], elements);

    protected override List<T> ReadElements(ref Utf8JsonReader json, ValueReader reader) => reader.ReadArray<T>(ref json, Parts[0]);
}

/// <summary>A dictionary as a JSON object, or as an array of pairs where a key cannot be a name.</summary>
internal sealed class MapShape<TKey, TValue>(Type type, ShapeCatalog catalog)
    : CollectionShape<KeyValuePair<TKey, TValue>>(type, () => [catalog.Of(typeof(TKey)), catalog.Of(typeof(TValue))])
{
    protected override object? KeyOf(KeyValuePair<TKey, TValue> element) => element.Key;

    protected override void WriteElements(ValueWriter writer, IEnumerable<KeyValuePair<TKey, TValue>> elements)
    {
        ScalarShape? names = Parts[0] is ScalarShape { IsMutable: false } scalar && elements.All(pair => IsName(pair.Key)) ? scalar : null;
        using ValueWriter.Level level = writer.Open(names is null ? '[' : '{');
        foreach ((TKey key, TValue value) in elements)
        {
            try
            {
                if (names is not null)
                {
                    writer.Json.Name(names.Format(writer, key!));
                    writer.Write(Parts[1], value);
                    continue;
                }

                using ValueWriter.Level pair = writer.Open('[');
                writer.Write(Parts[0], key);
                writer.Write(Parts[1], value);
            }
            catch (ValueException failure) when (failure.Within($"[{(Parts[0] is ScalarShape ? key : "...")}]"))
            {
                throw;
            }
        }
    }

    protected override List<KeyValuePair<TKey, TValue>> ReadElements(ref Utf8JsonReader json, ValueReader reader)
    {
        List<KeyValuePair<TKey, TValue>> pairs = [];
        bool hasNames = json.TokenType == JsonTokenType.StartObject && Parts[0] is ScalarShape;
        if (!hasNames)
        {
            ValueReader.Expect(json.TokenType, JsonTokenType.StartArray);
        }

        while (json.Read() && json.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray))
        {
            if (hasNames)
            {
                pairs.Add(new((TKey)((ScalarShape)Parts[0]).Parse(reader, json.GetString()!), reader.ReadNext<TValue>(ref json, Parts[1])));
                continue;
            }

            ValueReader.Expect(json.TokenType, JsonTokenType.StartArray);
            pairs.Add(new(reader.ReadNext<TKey>(ref json, Parts[0]), reader.ReadNext<TValue>(ref json, Parts[1])));
            json.Read();
            ValueReader.Expect(json.TokenType, JsonTokenType.EndArray);
        }

        return pairs;
    }

    private static bool IsName(TKey key) =>
        key is not null && (key is not (string or char or Uri or System.Text.Rune)
            || ((key is Uri uri ? uri.OriginalString : key.ToString()) is { } text && !text.StartsWith('$') && JsonOutput.IsWellFormed(text)));
}
