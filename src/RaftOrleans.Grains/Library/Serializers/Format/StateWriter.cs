using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;

namespace RaftOrleans.Grains;

/// <summary>Writes one state in the default format.</summary>
/// <param name="kept">The stored members that the classes lack; null if there are none.</param>
internal sealed class StateWriter(FormCatalog catalog, StateTrail trail, KeptMembers? kept) : IReferenceResolver
{
    /// <summary>A read needs more of the thread's stack for each level than a write.</summary>
    private const int SureDepth = 100;

    private readonly Dictionary<object, string> _ids = new(ReferenceEqualityComparer.Instance);
    private Utf8JsonWriter _json = null!;
    private int _lastId;

    /// <summary>The bytes never stand in a page, so only what JSON needs is escaped.</summary>
    private static JavaScriptEncoder Encoder => JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    /// <summary>Whether the types of all values so far prove that they read back equal.</summary>
    public bool IsSure { get; private set; } = true;

    private JsonSerializer Foreign => field ??= catalog.CreateSerializer(this);

    /// <param name="stored">What a read has found at this place.</param>
    public void Write(IBufferWriter<byte> output, object? value, Place place, StoredPart? stored)
    {
        using Utf8JsonWriter json = new(output, new JsonWriterOptions { Encoder = Encoder, MaxDepth = FormCatalog.MaxDepth });
        _json = json;
        Write(value, place, stored);
    }

    bool IReferenceResolver.IsReferenced(object context, object value) => _ids.ContainsKey(value);

    string IReferenceResolver.GetReference(object context, object value) => _ids.GetValueOrDefault(value) ?? AddId(value);

    object IReferenceResolver.ResolveReference(object context, string reference) => throw new NotSupportedException();

    void IReferenceResolver.AddReference(object context, string reference, object value) => throw new NotSupportedException();

    /// <summary>Many converters and collections cannot take an empty struct, which Orleans' JSON leaves out.</summary>
    private static bool IsEmptyStruct(object value, Form form, Place place) =>
        (place.IsConverted || form is ForeignForm or CollectionForm) && form.Type is { IsEnum: false, IsPrimitive: false }
        && place.Default is { } empty && RuntimeHelpers.Equals(value, empty);

    private void Write(object? value, Place place, StoredPart? stored)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        Form? form = value is null ? null : FormOf(value, place);
        if (value is null || IsEmptyStruct(value, form!, place))
        {
            _json.WriteNullValue();
            return;
        }

        IsSure &= !place.IsConverted && form!.IsSure && value is not DateTime { Kind: DateTimeKind.Local }
            && _json.CurrentDepth < SureDepth;
        if (place.IsConverted)
        {
            _json.WriteRawValue(ForeignJson.Write(Foreign, value, place.Declared, place.Converter));
        }
        else if (form is ScalarForm or ForeignForm)
        {
            WriteLeaf(value, form, place);
        }
        else if (_ids.TryGetValue(value, out string? id))
        {
            _json.WriteStartObject();
            _json.WriteString(Header.ReferenceName, id);
            _json.WriteEndObject();
        }
        else if (form is ClassForm members)
        {
            WriteObject(value, members, place, kept?.Match(value, members, stored));
        }
        else
        {
            WriteCollection(value, (CollectionForm)form!, place, stored);
        }
    }

    private Form FormOf(object value, Place place)
    {
        if (value.GetType() == place.Form.Type || place.IsConverted)
        {
            return place.Form;
        }

        // No read can make a query, or the hidden class of a collection expression. Their interface shows nothing but their items.
        Form form = catalog.Of(value.GetType());
        bool isHidden = FormCatalog.IsHidden(form.Type);
        return form is ForeignForm { HasConverter: false } or ClassForm && value is IEnumerable && isHidden
            ? place.Usual as CollectionForm ?? FindListFor(form.Type) ?? form
            : form;
    }

    /// <summary>A list has all the interfaces of a collection expression. A query may have more, such as the key of a group.</summary>
    private Form? FindListFor(Type hidden) =>
        hidden.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)
        && Array.Find(hidden.GetInterfaces(), static one => TypeText.KindOf(one) == typeof(IReadOnlyList<>)) is { } items
            ? catalog.Of(typeof(List<>).MakeGenericType(items.GenericTypeArguments))
            : null;

    private void WriteLeaf(object value, Form form, Place place)
    {
        bool needsLabel = form != place.Form && !(form is ScalarForm { IsEvident: true } && place.Declared == typeof(object));
        if (needsLabel)
        {
            _json.WriteStartObject();
            WriteLabel(form, place);
            _json.WritePropertyName(Header.ValueName);
        }

        if (form is ScalarForm scalar)
        {
            scalar.Write(_json, value);
        }
        else
        {
            _json.WriteRawValue(ForeignJson.Write(Foreign, value, form.Type, converter: null));
        }

        if (needsLabel)
        {
            _json.WriteEndObject();
        }
    }

    private void WriteObject(object value, ClassForm form, Place place, StoredPart? stored)
    {
        trail.Meet(form);
        Notify(form.Contract.OnSerializingCallbacks);
        _json.WriteStartObject();
        if (!form.Type.IsValueType && (form.Contract.IsReference ?? catalog.Ids.HasFlag(PreserveReferencesHandling.Objects)))
        {
            _json.WriteString(Header.IdName, AddId(value));
        }

        if (form != place.Usual || form.Type == typeof(object) || catalog.Labels.HasFlag(TypeNameHandling.Objects))
        {
            WriteLabel(form, place);
        }

        foreach (Slot slot in form.Slots)
        {
            trail.Enter(slot.Member);
            if (slot.Get is not null && slot.IsWritten?.Invoke(value) != false)
            {
                _json.WritePropertyName(slot.Name);
                Write(slot.Get(value), slot.Place, stored?.Members.GetValueOrDefault(slot.Member).Part);
            }

            trail.Leave();
        }

        kept?.WriteMembers(_json, stored);
        _json.WriteEndObject();
        Notify(form.Contract.OnSerializedCallbacks);

        void Notify(IList<SerializationCallback> callbacks)
        {
            for (int at = 0; at < callbacks.Count; at++)
            {
                callbacks[at](value, default);
            }
        }
    }

    private void WriteCollection(object value, CollectionForm form, Place place, StoredPart? stored)
    {
        string? comparer = form.NameComparer(value);
        IsSure &= comparer != Comparers.Initial;
        bool hasId = form.Code.Refill is not null && catalog.Ids != PreserveReferencesHandling.None;
        bool hasLabel = form != place.Usual
            || catalog.Labels.HasFlag(form.Key is null ? TypeNameHandling.Arrays : TypeNameHandling.Objects);

        // A first name that begins with $ would count as metadata.
        bool hasNames = form.Names is not null
            && form.Code.EntriesOf(value).FirstOrDefault().Key as string is not ['$', ..];
        bool isObject = hasId || hasLabel || hasNames || comparer is not null;
        if (isObject)
        {
            _json.WriteStartObject();
            WriteIf(Header.IdName, hasId ? AddId(value) : null);
            if (hasLabel)
            {
                WriteLabel(form, place);
            }

            WriteIf(Header.ComparerName, comparer);
        }

        if (!hasNames)
        {
            if (isObject)
            {
                _json.WritePropertyName(Header.ItemsName);
            }

            _json.WriteStartArray();
        }

        WriteEntries(value, form, place.OfItemsIn(form), hasNames, stored);
        if (!hasNames)
        {
            _json.WriteEndArray();
        }

        if (isObject)
        {
            _json.WriteEndObject();
        }
    }

    private void WriteEntries(object collection, CollectionForm form, Place items, bool hasNames, StoredPart? stored)
    {
        KeptMembers.Entries? earlier = kept?.EntriesOf(stored, isKeyed: form.Key is not null);
        foreach ((object? key, object? item) in form.Code.EntriesOf(collection))
        {
            (Found Key, Found Item) found = earlier?.Take(form.Key is null ? item : key) ?? default;
            if (form.Key is null)
            {
                Write(item, items, found.Item.Part);
            }
            else if (hasNames)
            {
                _json.WritePropertyName(ScalarForm.NameOf(key!));
                Write(item, items, found.Item.Part);
            }
            else
            {
                _json.WriteStartObject();
                _json.WritePropertyName(Header.EntryKey);
                Write(key, form.Key, found.Key.Part);
                _json.WritePropertyName(Header.EntryValue);
                Write(item, items, found.Item.Part);
                _json.WriteEndObject();
            }
        }

        earlier?.Close();
    }

    private void WriteLabel(Form form, Place place)
    {
        // A read knows the declared type. Any other must be one that the application allows.
        if (form != place.Usual && catalog.Find(form.Label) != form)
        {
            throw new InvalidOperationException($"the name '{form.Label}' stands for another type than {form.Type}");
        }

        _json.WriteString(Header.LabelName, form.Label);
    }

    private void WriteIf(string name, string? text)
    {
        if (text is not null)
        {
            _json.WriteString(name, text);
        }
    }

    private string AddId(object value)
    {
        string id;
        do
        {
            id = (++_lastId).ToString(CultureInfo.InvariantCulture);
        }
        while (kept?.UsesId(id) == true);

        return _ids[value] = id;
    }
}
