using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using RaftOrleans.Values;

namespace RaftOrleans.Grains;

/// <summary>How sure it is that the application wants a field stored.</summary>
internal enum FieldUse
{
    /// <summary>It is private and has no attribute, in a class that marks what it stores.</summary>
    Cache,
    Unknown,

    /// <summary>It has an attribute that tells a serializer to store it.</summary>
    Stored,
}

/// <summary>A field of a grain state that a comparison looks at.</summary>
/// <param name="Name">Its class and its name; null in a type of the platform, whose fields the application does not know.</param>
internal sealed record StateField(FieldInfo Field, string? Name, FieldUse Use)
{
    private const BindingFlags OwnMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, StateField[]> OfTypes = new();

    public static StateField[] Of(Type type) => OfTypes.GetOrAdd(type, static one => [.. Find(one)]);

    public static bool IsOfPlatform(Type type) => type.Namespace?.Split('.')[0] is "System" or "Newtonsoft";

    /// <summary>Whether its items are compared instead of its buckets. A default immutable array cannot be enumerated.</summary>
    public static bool IsCollection(Type type) => type.IsAssignableTo(typeof(IEnumerable))
        && !(type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>));

    private static IEnumerable<StateField> Find(Type type)
    {
        for (Type? level = type; level is not null && !(IsCollection(type) && IsOfPlatform(level)); level = level.BaseType)
        {
            foreach (FieldInfo field in level.GetFields(OwnMembers))
            {
                MemberInfo member = PropertyOf(field) ?? (MemberInfo)field;
                if (!IsTransient(field, member))
                {
                    string? name = IsOfPlatform(level) ? null : $"{TypeText.Of(level)}.{TypeText.Of(field)}";
                    yield return new StateField(field, name, UseOf(field, member));
                }
            }
        }
    }

    private static PropertyInfo? PropertyOf(FieldInfo field) =>
        IsGenerated(field) ? field.DeclaringType!.GetProperty(TypeText.Of(field), OwnMembers) : null;

    private static bool IsGenerated(MemberInfo? member) => member?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    private static bool IsMarked(MemberInfo member) =>
        member.IsDefined(typeof(IdAttribute)) || member.IsDefined(typeof(JsonIncludeAttribute));

    /// <summary>Whether the application has declared that the field is not stored.</summary>
    private static bool IsTransient(FieldInfo field, MemberInfo member)
    {
        if (field.IsDefined(typeof(NonSerializedAttribute)) || field.FieldType.IsPointer
            || field.FieldType.IsAssignableTo(typeof(Delegate)))
        {
            return true;
        }

        // Orleans' serializer stores a member with an Id whatever the JSON serializers are told.
        return !member.IsDefined(typeof(IdAttribute)) && member.GetCustomAttributes().Any(static attribute =>
            attribute is IgnoreDataMemberAttribute or Newtonsoft.Json.JsonIgnoreAttribute
                or JsonIgnoreAttribute { Condition: JsonIgnoreCondition.Always });
    }

    private static FieldUse UseOf(FieldInfo field, MemberInfo member)
    {
        if (IsMarked(member))
        {
            return FieldUse.Stored;
        }

        if (field.IsPublic || IsGenerated(field))
        {
            return FieldUse.Unknown;
        }

        // A private field may hold the value of a property that has its own accessors.
        Type owner = field.DeclaringType!;
        PropertyInfo[] written = [.. owner.GetProperties(OwnMembers).Where(static property => !IsGenerated(property.GetMethod))];
        if (written.Any(IsMarked))
        {
            return FieldUse.Stored;
        }

        bool marksWhatItStores = owner.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);
        return marksWhatItStores && !written.Any(static property => property.CanWrite) ? FieldUse.Cache : FieldUse.Unknown;
    }
}
