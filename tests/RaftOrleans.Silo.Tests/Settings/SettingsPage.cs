using System.Collections;
using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using RaftOrleans.Consensus;
using RaftOrleans.Web;

namespace RaftOrleans.Silo.Tests;

/// <summary>Writes the tables of docs/reference/settings.md. Each stands below a comment <c>table: section</c>; all other text stays as it is.</summary>
internal static partial class SettingsPage
{
    private const string Head = "| setting | default | allowed | meaning |\n|---|---|---|---|\n";

    public static string Update(string page) => Table().Replace(page, static match => match.Groups["mark"].Value + TableOf(match.Groups["section"].Value));

    private static string TableOf(string section) => section switch
    {
        "Options" => "| option | sets | meaning |\n|---|---|---|\n" + string.Concat(new SiloCommandLine().Shortcuts.Select(OptionRow)),
        "General" => Head + string.Concat(Settings(new SiloSettings(), "").Where(static setting => !setting.Key.Contains(':')).Select(Row)),
        "Groups" => Head + string.Concat(Settings(new GroupSettings(), "Groups:0").Select(Row)),
        "Raft" => "| setting | default | meaning and range |\n|---|---|---|\n" + string.Concat(GroupOptions.Describe(RaftOptions.Default).Select(RaftRow)),
        _ => Head + string.Concat(Settings(new SiloSettings(), "").Where(setting => setting.Key.StartsWith(section + ":", StringComparison.Ordinal)).Select(Row)),
    };

    private static IEnumerable<Setting> Settings(object owner, string section) => Setting.Of(owner, section);

    private static string OptionRow((Option<string> Option, string Key) shortcut) =>
        $"| `{shortcut.Option.Name} <{shortcut.Option.HelpName!.Replace("|", "\\|")}>` | `{shortcut.Key}` | {shortcut.Option.Description} |\n";

    private static string Row(Setting setting)
    {
        SettingAttribute about = setting.About;
        Type type = setting.Property.PropertyType;
        string allowed = type == typeof(TimeSpan) && about.Range is { } range ? range
            : AllowedByApi(setting)
                ?? SettingFormat.Of(setting.Key, setting.About.IsList ? type.GenericTypeArguments[0] : type, about).Allowed;
        string key = about.IsList ? $"{setting.Key}:0" : setting.Key;
        return $"| `{key}` | {about.Default ?? Format(setting.Property.GetValue(setting.Owner))} | {allowed.Replace("<", "\\<")} | {about.Meaning} |\n";
    }

    private static string Format(object? value) => value switch
    {
        null or "" => "none",
        TimeSpan time => $"`{Duration.Format(time)}`",
        IEnumerable list and not string => list.Cast<object>().FirstOrDefault() is { } first ? $"`{first}`" : "none",
        _ => FormattableString.Invariant($"`{value}`"),
    };

    /// <summary>The range of a setting that the API checks itself. It states the range when it refuses a value.</summary>
    private static string? AllowedByApi(Setting setting)
    {
        if (setting.About is not { Format: null, Allowed: null, Range: null } || !setting.Key.StartsWith("Http:", StringComparison.Ordinal)
            || typeof(RaftApiOptions).GetProperty(setting.Property.Name) is not { } property)
        {
            return null;
        }

        RaftApiOptions api = new();
        property.SetValue(api, property.PropertyType == typeof(int) ? -1 : property.PropertyType == typeof(TimeSpan) ? TimeSpan.Zero : "-");
        return Assert.Single(api.Validate()).Split("it must be ")[1];
    }

    private static string RaftRow(GroupOption option) =>
        $"| `Raft:{option.Name}` | `{option.Usual}` | {SummaryOf(typeof(RaftOptions).GetProperty(option.Name)!)} |\n";

    /// <summary>The summary of a property in the source, without the default, which has a column of its own.</summary>
    private static string SummaryOf(PropertyInfo property)
    {
        Type type = property.DeclaringType!;
        XElement summary = XDocument.Load(Path.ChangeExtension(type.Assembly.Location, ".xml")).Descendants("member")
            .Single(member => member.Attribute("name")!.Value == $"P:{type.FullName}.{property.Name}").Element("summary")!;
        foreach (XElement element in summary.Elements().ToList())
        {
            element.ReplaceWith($"`{element.Attribute("cref")?.Value.Split('(')[0].Split('.')[^1] ?? element.Value}`");
        }

        return DefaultValue().Replace(Spaces().Replace(summary.Value, " ").Trim(), "");
    }

    [GeneratedRegex(@"(?<mark><!-- table: (?<section>\w+) -->\n)(\|.*\n)*", RegexOptions.ExplicitCapture)]
    private static partial Regex Table();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"[,;] default [^;]*?(?=\.( |$)| \()| Default \w+\.$", RegexOptions.ExplicitCapture)]
    private static partial Regex DefaultValue();
}
