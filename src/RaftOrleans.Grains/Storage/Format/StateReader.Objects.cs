using System.Text.Json;
using Newtonsoft.Json.Serialization;
using RaftOrleans.Values;
using JsonProperty = System.Text.Json.JsonProperty;

namespace RaftOrleans.Grains;

/// <content>Brings an instance of a class back: its constructor, its fields, and then the setters that it has written itself.</content>
internal sealed partial class StateReader
{
    /// <summary>A second instance of each class, as its constructor leaves it. Null in the reader that makes such an instance.</summary>
    private Dictionary<ClassForm, object>? Twins { get; init; } = [];

    private static void Notify(IList<SerializationCallback> callbacks, object instance)
    {
        foreach (SerializationCallback callback in callbacks)
        {
            callback(instance, default);
        }
    }

    private Found ReadObject(JsonElement stored, Header header, ClassForm form, Initial initial)
    {
        trail.Meet(form);
        StoredPart? part = needsParts ? new StoredPart(form) : null;
        Members members = new(form, Match(stored, header, form, part), new Found?[form.Slots.Length]);
        bool isReused = !form.IsBuiltFromMembers && IsFree(initial, form);
        object instance = isReused ? initial.Value! : form.Parameters.Length == 0 ? Create(form) : form.CreateBare();
        Take(instance, header, part);
        if (!isReused && form.Parameters.Length > 0 && NeedsConstructor(members))
        {
            form.Construct(instance, ReadArguments(members));
        }

        Notify(form.Contract.OnDeserializingCallbacks, instance);
        Func<object?> findTwin = isReused ? initial.FindTwin! : () => FindTwin(members);

        // An object in a cycle may become the key of a set before it is complete, so the simple values come first.
        Set(static slot => slot is { Field: not null, Place.Form: ScalarForm });
        Set(static slot => slot is { Field: not null, Place.Form: not ScalarForm });
        RestoreFields(instance, members);
        Set(static slot => slot.Field is null);
        if (!form.Layout.IsAllStored)
        {
            RestoreFields(instance, members);
        }

        Notify(form.Contract.OnDeserializedCallbacks, instance);
        for (int number = 0; part is not null && number < form.Slots.Length; number++)
        {
            part.Members[form.Slots[number].Member] = members.Values[number] ?? default;
        }

        return new Found(instance, part);

        void Set(Predicate<Slot> isDue)
        {
            for (int number = 0; number < form.Slots.Length; number++)
            {
                if (members.Stored[number] is not null && isDue(form.Slots[number]))
                {
                    SetMember(instance, members, number, findTwin);
                }
            }
        }
    }

    private static object Create(ClassForm form) => !form.Type.IsAbstract && (form.HasConstructor || form.Layout.IsAllStored)
        ? form.Create([])
        : throw new InvalidOperationException($"{form.Type} has no constructor that a read can call; mark one with [JsonConstructor]");

    /// <summary>A constructor may change or reject its arguments, so it runs only where the stored fields are not all.</summary>
    private bool NeedsConstructor(Members members) => !members.Form.Layout.IsAllStored || members.Form.Slots.Zip(members.Stored)
        .Any(one => one.Second is { } value ? MayBeWired(value, one.First.Place) : one.First.Field is not null);

    /// <summary>Whether the constructor may give a collection its comparer or its handlers, or make it a view of another.</summary>
    private bool MayBeWired(JsonElement stored, Place place) => !place.IsConverted && Header.Of(stored) is var header
        && (header.Comparer == Comparers.Initial || FormOf(stored, header, place) is CollectionForm { IsSure: false });

    /// <returns>The stored value of each slot.</returns>
    private JsonElement?[] Match(JsonElement stored, Header header, ClassForm form, StoredPart? part)
    {
        JsonElement?[] values = new JsonElement?[form.Slots.Length];
        List<JsonProperty> lacked = part?.Lacked ?? [];
        foreach (JsonProperty member in stored.EnumerateObject().Skip(header.Length))
        {
            if (form.NumberOf(member.Name) is >= 0 and int number)
            {
                values[number] = member.Value;
            }
            else if (!form.HasRemoved(member.Name))
            {
                lacked.Add(member);
            }
        }

        for (int number = 0; lacked.Count > 0 && number < values.Length; number++)
        {
            string name = form.Slots[number].Name;
            if (values[number] is null && lacked.FindIndex(member => Slot.Resemble(member.Name, name)) is >= 0 and int similar)
            {
                values[number] = lacked[similar].Value;
                lacked.RemoveAt(similar);
            }
        }

        IsPartial |= lacked.Count > 0;
        Slot[] missing = lacked.Count == 0 ? [] : [.. form.Slots.Where((slot, number) => slot.IsAlwaysWritten && values[number] is null)];
        return missing.Length == 0 ? values : throw new InvalidOperationException(
            $"the stored {form.Type} has {Quote(lacked.Select(static member => member.Name))} and lacks"
            + $" {Quote(missing.Select(static slot => slot.Member))}; if a member was renamed, give it [JsonProperty(\"{lacked[0].Name}\")]"
            + $" of Newtonsoft.Json, and if the stored value may go, give the class [RemovedProperties(\"{lacked[0].Name}\")]");

        static string Quote(IEnumerable<string> names) => string.Join(", ", names.Select(static name => $"'{name}'"));
    }

    private object?[] ReadArguments(Members members) => Array.ConvertAll(members.Form.Parameters, parameter =>
    {
        if (parameter.Slot < 0 || members.Stored[parameter.Slot] is not { } stored)
        {
            return parameter.Info.HasDefaultValue ? parameter.Info.DefaultValue : null;
        }

        Slot slot = members.Form.Slots[parameter.Slot];
        trail.Enter(slot.Member);
        object? argument = (members.Values[parameter.Slot] ??= Read(stored, slot.Place)).Value;
        if (argument is not null && !parameter.Info.ParameterType.IsInstanceOfType(argument))
        {
            argument = Read(stored, new Place(catalog, parameter.Info.ParameterType, slot.Place.Converter)).Value;
        }

        trail.Leave();
        return argument;
    });

    private object? FindTwin(Members members)
    {
        if (Twins is not null && !Twins.ContainsKey(members.Form))
        {
            // The constructor may keep or change its arguments, so the twin gets its own.
            StateReader other = new(catalog, new StateTrail(), root, needsParts: false) { Twins = null };
            Twins[members.Form] = members.Form.Create(other.ReadArguments(members with { Values = new Found?[members.Values.Length] }));
        }

        return Twins?[members.Form];
    }

    private void SetMember(object instance, Members members, int number, Func<object?> findTwin)
    {
        Slot slot = members.Form.Slots[number];
        trail.Enter(slot.Member);
        bool isArgument = members.Values[number] is not null;
        object? initial = slot.Place.Form is ScalarForm || (slot.Field is null && slot.Set is not null) ? null : slot.Get?.Invoke(instance);
        Func<object?>? twin = initial is null ? null : () => findTwin() is { } owner ? slot.Get!(owner) : null;
        object? value = (members.Values[number] ??= Read(members.Stored[number]!.Value, slot.Place, new Initial(initial, twin))).Value;
        bool mayBeView = initial is not null && catalog.Of(initial.GetType()) is CollectionForm { IsWrapper: true };

        // A setter may reject the value with which its class starts.
        if (slot.Set is not null && (slot.Get is null || !IsSame(slot.Get(instance), value)))
        {
            slot.Set(instance, value);
        }
        else if (slot.Set is null && (!isArgument || value is ValueType) && !mayBeView)
        {
            slot.Field?.SetValue(instance, value);
        }

        trail.Leave();
    }

    /// <summary>
    /// Code of the class may have changed a field. An equal copy or view that it has made stays, because other fields may share it.
    /// </summary>
    private void RestoreFields(object instance, Members members)
    {
        for (int number = 0; number < members.Values.Length; number++)
        {
            if (members.Form.Slots[number].Field is { } field && members.Values[number] is { } found
                && !IsLike(field.GetValue(instance), found.Value))
            {
                field.SetValue(instance, found.Value);
            }
        }
    }

    private bool IsSame(object? held, object? stored) => stored is ValueType or string ? IsLike(held, stored) : held == stored;

    private bool IsLike(object? held, object? stored) => held == stored
        || (stored is ValueType or string && catalog.Of(stored.GetType()) is ScalarForm
            ? held is not null && ScalarForm.AreEqual(stored, held)
            : new StateComparison(catalog, new StateTrail()) { IsDuringRead = true }.AreEqual(stored, held));

    /// <param name="Stored">For each slot; null where the state lacks it.</param>
    /// <param name="Values">The same, as far as they are read.</param>
    private readonly record struct Members(ClassForm Form, JsonElement?[] Stored, Found?[] Values);
}
