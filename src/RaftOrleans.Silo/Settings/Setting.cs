using System.Reflection;

namespace RaftOrleans.Silo;

/// <summary>Makes a property a setting. The tables of docs/reference/settings.md are written from these attributes.</summary>
/// <param name="meaning">What the setting does.</param>
/// <param name="format">The name of a <see cref="SettingFormat"/>, if the type does not tell how users write a value.</param>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SettingAttribute(string meaning, string? format = null) : Attribute
{
    public string Meaning => meaning;

    public string? Format => format;

    /// <summary>The least and the greatest value, such as <c>100ms to 1h</c>. Without it, another check knows the range.</summary>
    public string? Range { get; init; }

    /// <summary>The allowed values in words, if format and range do not tell them.</summary>
    public string? Allowed { get; init; }

    /// <summary>The default in words, if the property's value does not tell it.</summary>
    public string? Default { get; init; }

    /// <summary>Whether users give a list of such values.</summary>
    public bool IsList { get; init; }

    /// <summary>Whether the value must not appear in messages.</summary>
    public bool IsSecret { get; init; }
}

/// <summary>A property that users can set. Its key is the path of properties that leads to it, and its owner holds the default.</summary>
internal sealed record Setting(string Key, object Owner, PropertyInfo Property, SettingAttribute About)
{
    /// <summary>Lists the settings of an object. A property that is a class and has no <see cref="SettingAttribute"/> is a section.</summary>
    public static IEnumerable<Setting> Of(object owner, string section = "") => owner.GetType().GetProperties()
        .Where(static property => property.SetMethod is { IsPublic: true })
        .SelectMany(property =>
        {
            string key = section.Length == 0 ? property.Name : $"{section}:{property.Name}";
            SettingAttribute? about = property.GetCustomAttribute<SettingAttribute>();
            return about is null && !property.PropertyType.IsValueType
                ? Of(property.GetValue(owner)!, key)
                : [new Setting(key, owner, property, about ?? new SettingAttribute(""))];
        });
}
