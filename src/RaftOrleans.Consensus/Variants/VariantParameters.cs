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

    /// <summary>A copy with other values. Of two for one parameter, the last counts.</summary>
    /// <exception cref="FormatException">A name or a value is wrong. The message completes a sentence about the variant.</exception>
    public static RaftVariant Apply(RaftVariant variant, IEnumerable<string> settings)
    {
        RaftVariant copy = variant.Copy();
        PropertyInfo[] all = [.. PropertiesOf(variant)];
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
