using System.Globalization;
using System.Reflection;

namespace RaftOrleans.Consensus;

/// <summary>The parameters of a variant as text, such as the end of <c>sizes:commit=2:elect=4</c>.</summary>
/// <remarks>They are part of its name, so that every file, message and command that names a variant has them too.</remarks>
internal static class VariantParameters
{
    public const char Separator = ':';

    private static readonly Dictionary<Type, string> Kinds = new()
    {
        [typeof(int)] = "a whole number",
        [typeof(long)] = "a whole number",
        [typeof(double)] = "a number",
        [typeof(bool)] = "true or false",
        [typeof(RegionMap)] = "regions such as us+us+eu",
    };

    /// <summary>Their values by their lowercase names.</summary>
    public static (string Name, object Value)[] Of(RaftVariant variant) =>
        [.. PropertiesOf(variant).Select(property => (NameOf(property), property.GetValue(variant)!))];

    public static string Format(string name, object value) =>
        string.Create(CultureInfo.InvariantCulture, $"{Separator}{name}={value}").ToLowerInvariant();

    /// <summary>The same name with each parameter once, and in order. Of two values, the last counts.</summary>
    public static string Tidy(string name)
    {
        string[] parts = name.Split(Separator);
        IEnumerable<string> settings = parts.Skip(1).Reverse().DistinctBy(KeyOf).OrderBy(KeyOf, StringComparer.Ordinal);
        return string.Join(Separator, settings.Prepend(parts[0]));
    }

    public static string KeyOf(string setting) => setting.Split('=')[0];

    /// <summary>Another instance with these values, or the same if it has them.</summary>
    /// <exception cref="FormatException">A name or a value is wrong. The message completes a sentence about the variant.</exception>
    public static RaftVariant Apply(RaftVariant variant, string[] settings)
    {
        if (!settings.Except(Of(variant).Select(static one => Format(one.Name, one.Value)[1..]), StringComparer.Ordinal).Any())
        {
            return variant;
        }

        RaftVariant copy = variant.CreateAnother();
        PropertyInfo[] all = [.. PropertiesOf(variant)];
        Array.ForEach(all, property => property.SetValue(copy, property.GetValue(variant)));
        foreach (string[] setting in settings.Select(static text => text.Split('=', 2)))
        {
            PropertyInfo property = Array.Find(all, one => NameOf(one) == setting[0]) ?? throw new FormatException(
                $"has no parameter '{setting[0]}'; it has {string.Join(", ", all.Select(NameOf).DefaultIfEmpty("none"))}");
            Set(copy, property, setting.ElementAtOrDefault(1) ?? "");
        }

        return copy;
    }

    private static string NameOf(PropertyInfo property) => property.Name.ToLowerInvariant();

    private static IEnumerable<PropertyInfo> PropertiesOf(RaftVariant variant) => variant.GetType().GetProperties()
        .Where(static one => one is { GetMethod: { IsPublic: true, IsStatic: false }, SetMethod.IsPublic: true })
        .Where(static one => Kinds.ContainsKey(one.PropertyType) && one.GetIndexParameters() is [])
        .OrderBy(NameOf, StringComparer.Ordinal);

    private static void Set(RaftVariant variant, PropertyInfo property, string text)
    {
        try
        {
            property.SetValue(variant, property.PropertyType == typeof(RegionMap)
                ? new RegionMap(text.Split(RegionMap.Separator))
                : Convert.ChangeType(text, property.PropertyType, CultureInfo.InvariantCulture));
        }
        catch (TargetInvocationException refusal)
        {
            throw new FormatException($"refuses {NameOf(property)}={text}: {refusal.GetBaseException().Message}", refusal);
        }
        catch (Exception wrong) when (wrong is FormatException or OverflowException or ArgumentException)
        {
            throw new FormatException($"needs {Kinds[property.PropertyType]} for {NameOf(property)}, and not '{text}'", wrong);
        }
    }
}
