using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Values;

/// <summary>Finds what an object remembers. That is in its fields, so each field is stored unless it is ignored; computed properties are not.</summary>
internal sealed class MemberFinder
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly ObjectShape _owner;
    private readonly List<Member> _members = [];

    /// <summary>The properties of the classes that were visited, which are all that can use the fields of the current one.</summary>
    private readonly List<PropertyInfo> _properties = [];

    public MemberFinder(ObjectShape owner, Type? until)
    {
        _owner = owner;
        List<PropertyInfo> coded = [];
        for (Type? level = owner.Type; level is not null && level != until; level = level.BaseType)
        {
            _properties.AddRange(level.GetProperties(Declared).Where(static one => one.GetIndexParameters() is []));
            FieldInfo[] fields = level.GetFields(Declared);
            List<PropertyInfo> properties = [.. level.GetProperties(Declared).Where(static one => one.GetMethod is not null && one.GetIndexParameters() is [])];
            foreach (FieldInfo field in fields.OrderBy(static field => field.Name, StringComparer.Ordinal))
            {
                AddField(field, properties);
            }

            coded.AddRange(properties);
        }

        // A property with code is the application's way to store what it has marked as ignored.
        foreach (PropertyInfo property in coded.Where(property => Ignored.Count > 0 && IsVisible(property) && IsRestored(property)))
        {
            if (!_members.Exists(member => member.CodeName == property.Name))
            {
                Add(property, property, property.Name);
            }
        }

        // Reflection promises no order, and equal states must give equal bytes on every node.
        Members = [.. _members.OrderBy(static member => member.Name, StringComparer.Ordinal)];
    }

    public Member[] Members { get; }

    /// <summary>The fields that are not stored.</summary>
    public List<FieldInfo> Ignored { get; } = [];

    /// <summary>The omitted members that a constructor may compute from the stored ones.</summary>
    public IEnumerable<Member> Derived => Members.Where(member => member.IsOmitted && !IsParameter(member.CodeName.TrimStart('_'))
        && _owner.Type.GetConstructors(Declared).Any(constructor => MethodCode.Sets(constructor, member.Field!)));

    private static bool IsIgnored(MemberInfo member) => member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    private static bool IsVisible(PropertyInfo property) =>
        (property.GetMethod!.IsPublic || property.IsDefined(typeof(JsonIncludeAttribute))) && !IsIgnored(property);

    private static string WithoutPrefix(string field) => field.StartsWith("m_", StringComparison.Ordinal) ? field[2..] : field.TrimStart('_');

    /// <param name="properties">Those of the field's class that no field has taken yet.</param>
    private void AddField(FieldInfo field, List<PropertyInfo> properties)
    {
        // The compiler names the field of a property, and that of a parameter of a primary constructor, <Name>...
        bool isGenerated = field.Name.StartsWith('<');
        string name = isGenerated ? TypeText.Of(field) : WithoutPrefix(field.Name);
        PropertyInfo? property = isGenerated ? properties.Find(one => one.Name == name)
            : field.IsPublic || field.IsDefined(typeof(JsonIncludeAttribute)) ? null
            : properties.Find(one => IsVisible(one) && one.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && MethodCode.Returns(one, field))
                ?? properties.Find(one => IsIgnored(field) && IsVisible(one) && IsRestored(one) && MethodCode.Returns(one, field));
        bool isIgnored = isGenerated && property is not null
            ? IsIgnored(property) || IsIgnored(field)
            : IsIgnored(field) && !(property is not null && (IsRestored(property) || IsFilled(property)));
        if (isIgnored || IsPlumbing(field, property))
        {
            Ignored.Add(field);
            properties.RemoveAll(one => isGenerated && one == property && IsIgnored(one));
            return;
        }

        properties.RemoveAll(one => one == property);
        bool isNamedItself = property is null || field.IsDefined(typeof(JsonPropertyNameAttribute)) || property.PropertyType != field.FieldType;
        Add(field, isNamedItself ? field : property!, property?.Name ?? (isGenerated ? name : field.Name), property is null ? FindIgnoredOwner(field, name) : null);
    }

    /// <summary>The ignored property whose value a field holds; null if there is none, or if something else asks for the field to be stored.</summary>
    private PropertyInfo? FindIgnoredOwner(FieldInfo field, string name)
    {
        if (field.IsPublic || field.IsDefined(typeof(JsonIncludeAttribute)) || field.IsDefined(typeof(JsonPropertyNameAttribute)) || !_properties.Exists(IsIgnored))
        {
            return null;
        }

        // In a state and its answers, a mere getter is a view of data that would be lost. Secrets can only come in by messages.
        List<PropertyInfo> owners = _properties.FindAll(property => Holds(field, name, property));
        return owners.TrueForAll(IsIgnored)
            ? owners.Find(property => _owner.Catalog.Use == ValueUse.Message || property.SetMethod is not null || MethodCode.Sets(property.GetMethod, field))
            : null;
    }

    /// <summary>Whether a field holds the value of a property, and is not just something that the property computes with.</summary>
    private bool Holds(FieldInfo field, string name, PropertyInfo property)
    {
        bool isNamesake = property.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
        bool isSet = MethodCode.Sets(property.SetMethod, field) || MethodCode.Refers(property.SetMethod, field);
        return MethodCode.Loads(property.GetMethod, field)
            ? isNamesake || isSet || MethodCode.OnlyReturns(property, field) || (IsParameter(property.Name) && !IsParameter(name))
            : isNamesake && isSet;
    }

    /// <summary>Whether a field of a message is an event, or a private tool such as a <see cref="Lazy{T}"/> that only the constructor can create.</summary>
    private bool IsPlumbing(FieldInfo field, PropertyInfo? property) =>
        _owner.Catalog.Use != ValueUse.State && !field.IsPublic && !ApplicationTypes.IsOfFramework(_owner.Type)
        && (field.DeclaringType!.GetEvent(field.Name, Declared) is not null
            || (field.IsInitOnly && property is null && ApplicationTypes.IsOfFramework(field.FieldType) && _owner.Catalog.Of(field.FieldType).Refusal is not null
                && !_owner.Type.GetConstructors(Declared).SelectMany(static one => one.GetParameters()).Any(one => field.FieldType.IsAssignableFrom(one.ParameterType))));

    /// <summary>Whether a setter or a constructor takes the value of a property.</summary>
    private bool IsRestored(PropertyInfo property) => property.SetMethod is not null || IsParameter(property.Name);

    private bool IsParameter(string name) => _owner.Type.GetConstructors()
        .Any(constructor => constructor.GetParameters().Any(parameter => name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)));

    /// <summary>A collection that the state itself shows is a part of it, also if its field is ignored.</summary>
    private bool IsFilled(PropertyInfo property) =>
        _owner.Type == _owner.Catalog.Types.State && property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable));

    private void Add(MemberInfo storage, MemberInfo declared, string codeName, PropertyInfo? ignored = null)
    {
        string name = declared.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? JsonNamingPolicy.CamelCase.ConvertName(WithoutPrefix(codeName));

        // A base class may have a field of the same name, and names that begin with $ are marks.
        while (name is "" or ['$', ..] || _members.Exists(member => member.Name == name))
        {
            name = $"_{name}";
        }

        codeName = ignored is not null && IsParameter(ignored.Name) ? ignored.Name : codeName;
        _members.Add(new Member(_owner, storage, declared, codeName, name) { IsOmitted = ignored is not null });
    }
}
