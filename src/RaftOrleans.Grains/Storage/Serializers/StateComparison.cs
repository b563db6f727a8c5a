using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftOrleans.Values;

namespace RaftOrleans.Grains;

/// <summary>Compares a state, field by field, with the copy that a serializer has written and read.</summary>
internal sealed class StateComparison
{
    private const BindingFlags OwnMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, (FieldInfo Field, string Name)[]> Fields = new();

    /// <summary>A list of any length must not overflow the stack.</summary>
    private readonly Stack<(object? Value, object? Copy, string Member)> _open = [];
    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly SortedSet<string> _losses = new(StringComparer.Ordinal);

    /// <returns>The members whose values differ, each as its class and name.</returns>
    public static List<string> FindLosses(object? state, object? copy)
    {
        StateComparison comparison = new();
        comparison._open.Push((state, copy, "its value"));
        while (comparison._open.TryPop(out (object? Value, object? Copy, string Member) pair))
        {
            if (!comparison.MayBeEqual(pair.Value, pair.Copy, pair.Member))
            {
                comparison._losses.Add(pair.Member);
            }
        }

        return [.. comparison._losses];
    }

    private static bool IsOfPlatform(Type type) => type.Namespace?.Split('.')[0] is "System" or "Newtonsoft";

    /// <summary>The fields of these types hold caches and handles, and their own equality says what counts.</summary>
    private static bool HasOwnEquality(object value) => value switch
    {
        string or Enum or IAddressable or GrainId or SiloAddress or Type or Newtonsoft.Json.Linq.JValue => true,
        IEnumerable => false,
        _ => IsOfPlatform(value.GetType()) && !value.GetType().IsGenericType
            && value.GetType().GetMethod(nameof(Equals), [typeof(object)])!.DeclaringType != typeof(object),
    };

    private static IEnumerable<(FieldInfo Field, string Name)> FieldsOf(Type type)
    {
        // The items of a collection are compared instead of its buckets.
        bool isCollection = type.IsAssignableTo(typeof(IEnumerable));
        for (Type? level = type; level is not null && !(isCollection && IsOfPlatform(level)); level = level.BaseType)
        {
            foreach (FieldInfo field in level.GetFields(OwnMembers))
            {
                MemberInfo member = PropertyOf(field) ?? (MemberInfo)field;
                if (!IsTransient(field, member))
                {
                    yield return (field, $"{TypeText.Of(level)}.{TypeText.Of(field)}");
                }
            }
        }
    }

    private static PropertyInfo? PropertyOf(FieldInfo field) => field.IsDefined(typeof(CompilerGeneratedAttribute))
        ? field.DeclaringType!.GetProperty(TypeText.Of(field), OwnMembers)
        : null;

    /// <summary>Whether the application has declared that the field is not stored.</summary>
    private static bool IsTransient(FieldInfo field, MemberInfo member)
    {
        if (field.IsDefined(typeof(NonSerializedAttribute)) || field.FieldType.IsPointer
            || field.FieldType.IsAssignableTo(typeof(Delegate)))
        {
            return true;
        }

        // Orleans' serializer stores a member with an Id whatever the JSON serializers are told.
        bool isIgnored = member.GetCustomAttributes().Any(static attribute => attribute is IgnoreDataMemberAttribute
            or Newtonsoft.Json.JsonIgnoreAttribute
            or JsonIgnoreAttribute { Condition: JsonIgnoreCondition.Always });
        if (isIgnored)
        {
            return !member.IsDefined(typeof(IdAttribute));
        }

        // Such a class says which of its private fields it stores.
        return field.DeclaringType!.IsDefined(typeof(GenerateSerializerAttribute), inherit: false) && member == field && !field.IsPublic
            && field.CustomAttributes.All(static attribute => attribute.AttributeType.Namespace == typeof(NullableAttribute).Namespace)
            && !field.IsDefined(typeof(CompilerGeneratedAttribute));
    }

    private static (FieldInfo Field, string Name)[] FieldsIn(object value) =>
        Fields.GetOrAdd(value.GetType(), static type => [.. FieldsOf(type)]);

    /// <summary>The application knows no field of a pair or a tuple, so the member that holds it is named.</summary>
    private static string NameIn((FieldInfo Field, string Name) inner, string outer) =>
        IsOfPlatform(inner.Field.DeclaringType!) ? outer : inner.Name;

    /// <returns>True if only the pairs that it has opened can differ.</returns>
    private bool MayBeEqual(object? value, object? copy, string member)
    {
        if (value is null || copy is null)
        {
            return value is null && copy is null;
        }

        if (value is JsonElement { ValueKind: not JsonValueKind.Undefined } json)
        {
            return copy is JsonElement { ValueKind: not JsonValueKind.Undefined } other
                && JsonElement.DeepEquals(json, other);
        }

        if (HasOwnEquality(value))
        {
            return value.Equals(copy);
        }

        // A member that is declared as an interface may come back as another collection.
        bool isAnyCollection = value is IEnumerable && copy is IEnumerable
            && (FieldsIn(value).Length == 0 || value.GetType().IsDefined(typeof(CompilerGeneratedAttribute)));
        if (value.GetType() != copy.GetType() && !isAnyCollection)
        {
            return false;
        }

        if (!_seen.Add(value))
        {
            return true;
        }

        if (value.GetType() == copy.GetType())
        {
            Array.ForEach(FieldsIn(value), one => _open.Push((one.Field.GetValue(value), one.Field.GetValue(copy), NameIn(one, member))));
        }

        return value is not IEnumerable items || OpenItems(items, (IEnumerable)copy, member);
    }

    private bool OpenItems(IEnumerable items, IEnumerable copy, string member)
    {
        List<object?> values = [.. items.Cast<object?>()];
        List<object?> copies = [.. copy.Cast<object?>()];
        if (values.Count != copies.Count)
        {
            return false;
        }

        // The order of a concurrent dictionary depends on how it has grown.
        if (items is IDictionary map && copy is IDictionary other && map.Keys.Cast<object>().All(other.Contains))
        {
            values = [.. map.Keys.Cast<object>().Select(key => map[key])];
            copies = [.. map.Keys.Cast<object>().Select(key => other[key])];
        }

        values.Zip(copies).ToList().ForEach(pair => _open.Push((pair.First, pair.Second, member)));
        return true;
    }
}
