using System.Runtime.CompilerServices;
using System.Text.Json;
using Newtonsoft.Json.Serialization;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;

namespace RaftOrleans.Grains;

/// <summary>Reads one state of the default format.</summary>
/// <param name="needsParts">Whether a write asks for what is stored where.</param>
internal sealed partial class StateReader(FormCatalog catalog, StateTrail trail, JsonElement root, bool needsParts) : IReferenceResolver
{
    private readonly Dictionary<string, Found> _read = new(StringComparer.Ordinal);

    /// <summary>The instances that hold a stored value by now, and must not take another.</summary>
    private readonly HashSet<object> _taken = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether the state has a member that its class lacks.</summary>
    public bool IsPartial { get; private set; }

    public Dictionary<string, JsonElement> Index => Parent?.Index ?? (field ??= Header.IndexOf(root));

    private JsonSerializer Foreign => field ??= catalog.CreateSerializer(this);

    public Found Read(Place place) => Read(root, place);

    /// <returns>Null if nothing that this build knows has the id.</returns>
    public object? FindRead(string id) => _read.GetValueOrDefault(id).Value;

    object IReferenceResolver.ResolveReference(object context, string reference) =>
        FindRead(reference) ?? Read(Target(reference), catalog.RootOf(typeof(object))).Value!;

    void IReferenceResolver.AddReference(object context, string reference, object value) => _read.TryAdd(reference, new Found(value));

    bool IReferenceResolver.IsReferenced(object context, object value) => false;

    string IReferenceResolver.GetReference(object context, object value) => throw new NotSupportedException();

    private JsonElement Target(string reference) => Index.TryGetValue(reference, out JsonElement target)
        ? target
        : throw new InvalidOperationException($"no object has the id '{reference}'");

    /// <param name="initial">What the owner's constructor has put at this place.</param>
    private Found Read(JsonElement stored, Place place, Initial initial = default)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (stored.ValueKind == JsonValueKind.Null)
        {
            return new Found(place.Default);
        }

        if (place.IsConverted)
        {
            // A converter of the type knows it without Nullable.
            object? free = initial.Value is not null && IsFree(initial, catalog.Of(initial.Value.GetType())) ? initial.Value : null;
            Type declared = place.Converter is null ? place.Form.Type : place.Declared;
            return new Found(ForeignJson.Read(Foreign, stored, declared, place.Converter, free));
        }

        // Members are not read in the order in which they stand, so an object may have been read through a reference.
        Header header = Header.Of(stored);
        if ((header.Reference ?? header.Id) is { } id && _read.TryGetValue(id, out Found known)
            && place.Declared.IsInstanceOfType(known.Value))
        {
            return known;
        }

        return header.Reference is { } reference ? Read(Target(reference), place, initial) : FormOf(stored, header, place) switch
        {
            ScalarForm scalar => new Found(scalar.Read(header.Content ?? stored)),
            CollectionForm collection => ReadCollection(stored, header, collection, place.OfItemsIn(collection), initial),
            ClassForm members when stored.ValueKind == JsonValueKind.Object && header.Content is null =>
                ReadObject(stored, header, members, initial),
            ForeignForm foreign =>
                new Found(ForeignJson.Read(Foreign, header is { Id: null, Content: { } boxed } ? boxed : stored, foreign.Type)),
            Form form => throw new InvalidOperationException($"{form.Type} cannot take the stored value"),
        };
    }

    private Form FormOf(JsonElement stored, Header header, Place place)
    {
        if (header.Label is null && place.Declared == typeof(object))
        {
            return catalog.Of(stored.ValueKind switch
            {
                JsonValueKind.String => typeof(string),
                JsonValueKind.True or JsonValueKind.False => typeof(bool),
                JsonValueKind.Number => stored.TryGetInt64(out _) ? typeof(long) : typeof(double),
                _ => typeof(Newtonsoft.Json.Linq.JToken),
            });
        }

        Form form = header.Label is null || header.Label == place.Usual.Label ? place.Usual : catalog.Find(header.Label);
        if (form.Type.IsAssignableTo(place.Form.Type))
        {
            return form;
        }

        // A member may change from one kind of collection or number to another.
        return (form, place.Usual) is (CollectionForm, CollectionForm) or (ScalarForm, ScalarForm)
            ? place.Usual
            : throw new InvalidOperationException($"the stored {form.Type} is no {place.Declared}");
    }

    private Found ReadCollection(JsonElement stored, Header header, CollectionForm form, Place items, Initial initial)
    {
        object? target = form.Code.Refill is null ? null
            : IsFree(initial, form) && form.Fits(initial.Value!, header.Comparer) ? initial.Value
            : form.CreateEmpty(header.Comparer);
        StoredPart? part = needsParts ? new StoredPart(form) : null;
        Take(target, header, part);

        List<(Found Key, Found Item)> found = part?.Entries ?? [];
        JsonElement content = header.Content ?? stored;
        found.AddRange((form.Key, content.ValueKind) switch
        {
            (null, _) => content.EnumerateArray().Select(item => (default(Found), Read(item, items))),
            ({ } keys, JsonValueKind.Array) => content.EnumerateArray()
                .Select(entry => (Read(entry.GetProperty(Header.EntryKey), keys), Read(entry.GetProperty(Header.EntryValue), items))),
            _ when form.Names is { } names => content.EnumerateObject().Skip(header.Length)
                .Select(entry => (new Found(names.ReadName(entry.Name)), Read(entry.Value, items))),
            _ => throw new InvalidOperationException($"the keys of {form.Type} cannot be read from names"),
        });

        List<(object? Key, object? Value)> entries = found.ConvertAll(static entry => (entry.Key.Value, entry.Item.Value));
        target ??= form.Build(entries, header.Comparer);
        form.Code.Refill?.Invoke(target, entries);
        return form.ComparerOf(target) is null || form.Code.EntriesOf(target).Count() == entries.Count
            ? new Found(target, part)
            : throw new InvalidOperationException($"{form.Type} takes different items for equal");
    }

    private void Take(object? instance, Header header, StoredPart? part)
    {
        if (instance is not null)
        {
            _taken.Add(instance);
            part?.Value = instance;
            _ = header.Id is { } id && _read.TryAdd(id, new Found(instance, part));
        }
    }

    private bool IsFree(Initial initial, Form form) =>
        initial.Value?.GetType() == form.Type && !form.Type.IsValueType && !_taken.Contains(initial.Value)
        && initial.FindTwin!() is { } twin && twin.GetType() == form.Type && !ReferenceEquals(twin, initial.Value);

    /// <summary>
    /// A read fills what an initializer has made, because only that has the comparer, the handlers and the views that the class gives it.
    /// But an initializer may also name a static instance, which a second owner then has too.
    /// </summary>
    /// <param name="FindTwin">Gives the value at the same place in a second owner.</param>
    private readonly record struct Initial(object? Value, Func<object?>? FindTwin);
}
