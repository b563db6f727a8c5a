using System.Collections;
using System.Text.Json;
using Newtonsoft.Json.Serialization;
using JsonProperty = System.Text.Json.JsonProperty;

namespace RaftOrleans.Grains;

/// <content>Brings an instance of a class back: its constructor, its fields, and then the setters that it has written itself.</content>
internal sealed partial class StateReader
{
    /// <summary>A second instance of each class, as its constructor without parameters leaves it.</summary>
    private readonly Dictionary<ClassForm, object> _twins = [];

    /// <summary>The reader for whose twin this one reads the arguments. Such a reader makes no twins itself.</summary>
    private StateReader? Parent { get; init; }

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
        object? twin = null;
        Func<object?> findTwin = isReused ? initial.FindTwin! : () => twin ??= FindTwin(members);

        // An object in a cycle may become the key of a set before it is complete, so the simple values come first.
        // But a setter may rely on the order of the members.
        bool keepsOrder = Array.Exists(form.Slots, members.Runs);
        Set(slot => slot.IsSimple && !keepsOrder);
        Set(slot => slot.Field is not null && (!slot.IsSimple || keepsOrder));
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
                if ((members.Stored[number] is not null || form.Slots[number].Populated is not null) && isDue(form.Slots[number]))
                {
                    SetMember(instance, members, number, findTwin);
                }
            }
        }
    }

    private static object Create(ClassForm form) => !form.Type.IsAbstract && (form.HasConstructor || form.Layout.IsAllStored)
        ? form.Create([])
        : throw new InvalidOperationException($"{form.Type} has no constructor that a read can call; mark one with [JsonConstructor]");

    /// <summary>
    /// A constructor may reject the values of a later time, so it runs only where it can add something to the stored fields.
    /// </summary>
    private static bool NeedsConstructor(Members members) => !members.Form.Layout.IsAllStored || members.Form.MayWire || !members.IsComplete
        || Array.Exists(members.Stored, static value => value is not null && Header.Of(value.Value).Comparer == Comparers.Initial);

    /// <returns>The stored value of each slot.</returns>
    private JsonElement?[] Match(JsonElement stored, Header header, ClassForm form, StoredPart? part)
    {
        JsonElement?[] values = new JsonElement?[form.Slots.Length];
        List<JsonProperty> lacked = part?.Lacked ?? [];
        foreach (JsonProperty member in stored.EnumerateObject().Skip(header.Length))
        {
            if (form.NumberOf(member.Name) is >= 0 and int number)
            {
                // A member that can no longer be null gets its initializer.
                bool isUnset = member.Value.ValueKind == JsonValueKind.Null
                    && form.Slots[number].Place is { Form: ScalarForm, Default: not null, IsConverted: false };
                values[number] = isUnset ? null : member.Value;
            }
            else if (!form.HasRemoved(member.Name))
            {
                lacked.Add(member);
            }
        }

        foreach (JsonProperty member in lacked.ToArray())
        {
            int[] open = [.. Enumerable.Range(0, values.Length).Where(at => values[at] is null && form.Slots[at].Resembles(member.Name))];
            if (open is [int only])
            {
                values[only] = member.Value;
                lacked.Remove(member);
            }
        }

        IsPartial |= lacked.Count > 0;
        string[] missing = lacked.Count == 0 ? [] :
        [
            .. form.Slots.Where((slot, number) => slot.IsAlwaysWritten && values[number] is null).Select(static slot => slot.Member),
            .. lacked.SelectMany(member => form.Layout.FindUnstoredBehind(member.Name)),
        ];
        return missing.Length == 0 ? values : throw new InvalidOperationException(
            $"the stored {form.Type} has {Quote(lacked.Select(static member => member.Name))} and lacks"
            + $" {Quote(missing)}; if a member was renamed, give it [JsonProperty(\"{lacked[0].Name}\")]"
            + " of Newtonsoft.Json, in a record with the target 'property:';"
            + $" if the stored value may go, give the class [RemovedProperties(\"{lacked[0].Name}\")]");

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
        if (Parent is not null)
        {
            return null;
        }

        if (members.Form.Parameters.Length == 0)
        {
            return _twins.GetValueOrDefault(members.Form) ?? (_twins[members.Form] = members.Form.Create([]));
        }

        // The constructor may keep or change its arguments, so the twin gets its own.
        StateReader other = new(catalog, new StateTrail(), root, needsParts: false) { Parent = this };
        return members.Form.Create(other.ReadArguments(members with { Values = new Found?[members.Values.Length] }));
    }

    private void SetMember(object instance, Members members, int number, Func<object?> findTwin)
    {
        Slot slot = members.Form.Slots[number];
        trail.Enter(slot.Member);
        bool isArgument = members.Values[number] is not null;
        object? initial = slot.Place.Form is ScalarForm || slot is { Field: null, Set: not null } ? null : slot.Get?.Invoke(instance);
        Func<object?>? twin = initial is null ? null : () => findTwin() is { } owner ? slot.Get!(owner) : null;
        members.Values[number] ??= members.Stored[number] is { } stored
            ? Read(stored, slot.Place, new Initial(initial, twin))
            : new Found(slot.Populated);
        object? value = members.Values[number]!.Value.Value;
        if (!members.Runs(slot))
        {
            if ((!isArgument || value is ValueType) && !MayStay(initial))
            {
                slot.Field?.SetValue(instance, value);
            }
        }
        else if (slot.Get is null || !IsSame(slot.Get(instance), value))
        {
            // A setter may reject the value with which its class starts.
            slot.Set!(instance, value);
        }

        trail.Leave();
    }

    /// <summary>A view must follow its collection, and a constant must be the static instance. Both stay if they are equal.</summary>
    private bool MayStay(object? initial) => initial is not null && catalog.Of(initial.GetType()) switch
    {
        CollectionForm collection => collection.IsWrapper,
        ScalarForm or ForeignForm { HasConverter: true } => false,
        Form form when initial is IEnumerable => FormCatalog.IsHidden(form.Type),
        ClassForm { IsImmutable: true, Type.IsClass: true } form => Array.TrueForAll(form.Slots, static slot => slot.IsSimple),
        _ => false,
    };

    /// <summary>
    /// Code of the class may have changed a field. An equal copy or view that it has made stays, because other fields may share it.
    /// </summary>
    private void RestoreFields(object instance, Members members)
    {
        for (int number = 0; number < members.Values.Length; number++)
        {
            Slot slot = members.Form.Slots[number];
            if (slot.Field is not { } field || members.Values[number] is not { } found)
            {
                continue;
            }

            // A copy in place of the view of an unstored field would never change again. The comparison refuses such a state.
            object? held = field.GetValue(instance);
            bool mayShowCache = slot.MayShowCache && members.Form.Parameters is [] && held is not null
                && catalog.Of(held.GetType()) is CollectionForm { IsWrapper: true };

            // Equal numbers may still differ, as 1.5 and 1.50 do.
            if ((slot.IsSimple && found.Value is ValueType) || (!mayShowCache && !IsLike(held, found.Value)))
            {
                field.SetValue(instance, found.Value);
            }
        }
    }

    private bool IsSame(object? held, object? stored) => stored is ValueType or string ? IsLike(held, stored) : held == stored;

    private bool IsLike(object? held, object? stored) => held == stored
        || (stored is ValueType or string && catalog.Of(stored.GetType()) is ScalarForm
            ? held is not null && ScalarForm.AreEqual(stored, held)
            : new StateComparison(catalog, new StateTrail()) { IsDuringRead = true }.AreEqual(held, stored));

    /// <param name="Stored">For each slot; null where the state lacks it.</param>
    /// <param name="Values">The same, as far as they are read.</param>
    private readonly record struct Members(ClassForm Form, JsonElement?[] Stored, Found?[] Values)
    {
        public bool IsComplete { get; } = !Form.Slots.Where((slot, number) => slot.Field is not null && Stored[number] is null).Any();

        /// <summary>Whether the setter of a slot runs. That of a simple value adds nothing where all fields come from the store.</summary>
        public bool Runs(Slot slot) => slot.Set is not null && !(IsComplete && Form.Layout.IsAllStored && slot.IsSimple);
    }
}
