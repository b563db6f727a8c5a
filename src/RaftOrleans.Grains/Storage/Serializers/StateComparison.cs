using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace RaftOrleans.Grains;

/// <summary>Compares a state, field by field, with the copy that a serializer has written and read.</summary>
internal sealed class StateComparison
{
    /// <summary>A list of any length must not overflow the stack.</summary>
    private readonly Stack<(object? Value, object? Copy, StateField? Member)> _open = [];
    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly FieldUse _least;

    private StateComparison(FieldUse least) => _least = least;

    /// <param name="least">A difference in a field with a less certain use does not count.</param>
    /// <returns>The members whose values differ, each as its class and name.</returns>
    public static List<string> FindLosses(object? state, object? copy, FieldUse least)
    {
        StateComparison comparison = new(least);
        SortedSet<string> losses = new(StringComparer.Ordinal);
        comparison._open.Push((state, copy, null));
        while (comparison._open.TryPop(out (object? Value, object? Copy, StateField? Member) pair))
        {
            if (!comparison.MayBeEqual(pair.Value, pair.Copy, pair.Member) && (pair.Member is null || pair.Member.Use >= least))
            {
                losses.Add(pair.Member?.Name ?? "its value");
            }
        }

        return [.. losses];
    }

    /// <summary>The fields of these types hold caches and handles, and their own equality says what counts.</summary>
    private static bool HasOwnEquality(object? value) => value switch
    {
        null or string or Enum or IAddressable or GrainId or SiloAddress or Type or Newtonsoft.Json.Linq.JValue => true,
        IEnumerable => false,
        _ => StateField.IsOfPlatform(value.GetType()) && !value.GetType().IsGenericType
            && value.GetType().GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object),
    };

    /// <summary>JSON does not keep the width of a number in a member of type object.</summary>
    private static bool AreSameNumber(object value, object copy) => value is IConvertible one && copy is IConvertible other
        && one.GetTypeCode() is >= TypeCode.SByte and <= TypeCode.Decimal
        && other.GetTypeCode() is >= TypeCode.SByte and <= TypeCode.Decimal
        && one.ToString(CultureInfo.InvariantCulture) == other.ToString(CultureInfo.InvariantCulture);

    private static bool IsUnordered(Type type) => type.IsGenericType && (type.GetGenericTypeDefinition() == typeof(ConcurrentBag<>)
        || type.GetInterfaces().Any(static one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(ISet<>)));

    /// <returns>True if only the pairs that it has opened can differ.</returns>
    private bool MayBeEqual(object? value, object? copy, StateField? member)
    {
        if (value is null || copy is null)
        {
            return value is null && copy is null;
        }

        if (value is JsonElement { ValueKind: not JsonValueKind.Undefined } json)
        {
            return copy is JsonElement { ValueKind: not JsonValueKind.Undefined } other && JsonElement.DeepEquals(json, other);
        }

        if (HasOwnEquality(value))
        {
            return value.Equals(copy) || AreSameNumber(value, copy);
        }

        // A member that is declared as an interface may come back as another collection.
        Type type = value.GetType();
        bool isAnyCollection = value is IEnumerable && copy is IEnumerable
            && (StateField.Of(type).Length == 0 || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false));
        if (type != copy.GetType() && !isAnyCollection)
        {
            return false;
        }

        if (!_seen.Add(value))
        {
            return true;
        }

        foreach (StateField field in type == copy.GetType() ? StateField.Of(type) : [])
        {
            if (IsCompared(field))
            {
                _open.Push((field.Field.GetValue(value), field.Field.GetValue(copy), field.Name is null ? member : field));
            }
        }

        return !StateField.IsCollection(type) || OpenItems((IEnumerable)value, (IEnumerable)copy, member);
    }

    /// <summary>A field of unknown use may hold an object with stored ones.</summary>
    private bool IsCompared(StateField field) => field.Use != FieldUse.Cache || _least == FieldUse.Cache;

    private bool OpenItems(IEnumerable items, IEnumerable copy, StateField? member)
    {
        List<object?> values = [.. items.Cast<object?>()];
        List<object?> copies = [.. copy.Cast<object?>()];
        if (values.Count != copies.Count)
        {
            return false;
        }

        if (items is IDictionary map && copy is IDictionary other && map.Keys.Cast<object>().All(other.Contains))
        {
            values = [.. map.Keys.Cast<object>().Select(key => map[key])];
            copies = [.. map.Keys.Cast<object>().Select(key => other[key])];
        }
        else if (IsUnordered(items.GetType()))
        {
            values = [.. values.OrderBy(SortKeyOf, StringComparer.Ordinal)];
            copies = [.. copies.OrderBy(SortKeyOf, StringComparer.Ordinal)];
        }

        values.Zip(copies).ToList().ForEach(pair => _open.Push((pair.First, pair.Second, member)));
        return true;
    }

    /// <summary>Brings equal items of two sets to the same places, by their plain values.</summary>
    private string SortKeyOf(object? item) => HasOwnEquality(item)
        ? $"{item}"
        : string.Join('\0', StateField.Of(item!.GetType()).Where(IsCompared)
            .Select(field => field.Field.GetValue(item)).Where(HasOwnEquality));
}
