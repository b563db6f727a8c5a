using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Library;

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

    /// <summary>The compiler creates such a field for a property, and for a parameter of a primary constructor.</summary>
    private static bool IsGenerated(FieldInfo field) => field.Name.StartsWith('<');

    private static string WithoutPrefix(string field) => field.StartsWith("m_", StringComparison.Ordinal) ? field[2..] : field.TrimStart('_');

    /// <param name="properties">Those of the field's class that no field has taken yet.</param>
    private void AddField(FieldInfo field, List<PropertyInfo> properties)
    {
        string name = IsGenerated(field) ? TypeText.Of(field) : WithoutPrefix(field.Name);
        PropertyInfo? property = FindPropertyOf(field, name, properties);
        if (IsMarkedAsIgnored(field, property) || IsEventOrTool(field, property))
        {
            Ignored.Add(field);
            properties.RemoveAll(one => IsGenerated(field) && one == property && IsIgnored(one));
            return;
        }

        if (property is null)
        {
            Add(field, field, IsGenerated(field) ? name : field.Name, FindIgnoredOwner(field, name));
            return;
        }

        properties.Remove(property);
        bool hasOwnDeclaration = field.IsDefined(typeof(JsonPropertyNameAttribute)) || property.PropertyType != field.FieldType;
        Add(field, hasOwnDeclaration ? field : property, property.Name);
    }

    /// <summary>The property under whose name a field is stored; null if the field stands for itself.</summary>
    private PropertyInfo? FindPropertyOf(FieldInfo field, string name, List<PropertyInfo> properties)
    {
        if (IsGenerated(field))
        {
            return properties.Find(one => one.Name == name);
        }

        if (field.IsPublic || field.IsDefined(typeof(JsonIncludeAttribute)))
        {
            return null;
        }

        PropertyInfo? namesake = properties.Find(one =>
            IsVisible(one) && one.Name.Equals(name, StringComparison.OrdinalIgnoreCase) && MethodCode.Returns(one, field));
        if (namesake is not null || !IsIgnored(field))
        {
            return namesake;
        }

        // An application that ignores a field may store it through a property of any name.
        return properties.Find(one => IsVisible(one) && IsRestored(one) && MethodCode.Returns(one, field));
    }

    private bool IsMarkedAsIgnored(FieldInfo field, PropertyInfo? property)
    {
        if (property is null)
        {
            return IsIgnored(field);
        }

        if (IsGenerated(field))
        {
            return IsIgnored(field) || IsIgnored(property);
        }

        // The property stores the value of an ignored field if that value can come back.
        return IsIgnored(field) && !IsRestored(property) && !IsCollectionOfState(property);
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
    private bool IsEventOrTool(FieldInfo field, PropertyInfo? property)
    {
        if (_owner.Catalog.Use == ValueUse.State || field.IsPublic || ApplicationTypes.IsOfFramework(_owner.Type))
        {
            return false;
        }

        bool isEvent = field.DeclaringType!.GetEvent(field.Name, Declared) is not null;
        return isEvent || (field.IsInitOnly && property is null && IsTool(field.FieldType));
    }

    /// <summary>Whether it is a type of .NET that cannot be stored, and that no caller can pass to a constructor.</summary>
    private bool IsTool(Type type) => ApplicationTypes.IsOfFramework(type)
        && _owner.Catalog.Of(type).Refusal is not null
        && !_owner.Type.GetConstructors(Declared).SelectMany(static one => one.GetParameters())
            .Any(one => type.IsAssignableFrom(one.ParameterType));

    /// <summary>Whether a setter or a constructor takes the value of a property.</summary>
    private bool IsRestored(PropertyInfo property) => property.SetMethod is not null || IsParameter(property.Name);

    private bool IsParameter(string name) => _owner.Type.GetConstructors()
        .Any(constructor => constructor.GetParameters().Any(parameter => name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)));

    /// <summary>A collection that the state itself shows is a part of it, also if its field is ignored.</summary>
    private bool IsCollectionOfState(PropertyInfo property) =>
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
