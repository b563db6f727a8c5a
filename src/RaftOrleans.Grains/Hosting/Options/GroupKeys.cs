using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace RaftOrleans.Grains;

/// <summary>The options of nodes in the section <c>Raft</c>, such as <c>Raft:ElectionTimeoutMin</c>. They replace the library's defaults.</summary>
internal sealed class GroupKeys(IReadOnlyList<(PropertyInfo Option, object Value)> values)
{
    public static readonly GroupKeys None = new([]);

    private Func<RaftOptions, RaftOptions> Change { get; init; } = static options => options;

    /// <param name="errors">Gets a line for each malformed value.</param>
    public static GroupKeys Read(IConfigurationSection section, List<string> errors)
    {
        List<(PropertyInfo, object)> values = [];
        foreach (PropertyInfo option in GroupOptions.Names.Select(static name => typeof(RaftOptions).GetProperty(name)!))
        {
            if (section[option.Name] is not { Length: > 0 } text)
            {
                continue;
            }

            object? value = ValueText.Parse(option.Name, option.PropertyType, text);
            if (value is null)
            {
                errors.Add($"{section.Path}:{option.Name} is '{text}'; it must be {ValueText.Allowed(option.PropertyType)}");
            }
            else
            {
                values.Add((option, value));
            }
        }

        return new GroupKeys(values);
    }

    /// <returns>A line for each option that is out of its range.</returns>
    public IEnumerable<string> Validate() =>
        ApplyTo(LibraryDefaults.Options).Validate().Select(static error => $"{SettingNames.Section}:{error}");

    /// <summary>
    /// Changes a group that has the default options of typed groups, recipes, grain storage or reminders. Options that the application has
    /// chosen stay, and so do those of a grain directory, which must fit its lease. Only a key turns the stop on differing copies off.
    /// </summary>
    public GroupSpecification ApplyTo(GroupSpecification group)
    {
        bool hasDefaults = group.Options == LibraryDefaults.Options || group.Options == new RaftProviderOptions().Raft;
        RaftOptions options = hasDefaults ? ApplyTo(group.Options) : group.Options;
        bool stops = ApplyTo(RaftOptions.Default with { StopWhenCopiesDiffer = true }).StopWhenCopiesDiffer;
        return group with { Options = Change(options with { StopWhenCopiesDiffer = stops }) };
    }

    /// <summary>Adds the change of a test, which follows the keys and applies to every group.</summary>
    public GroupKeys Then(Func<RaftOptions, RaftOptions> change) => new(values) { Change = change };

    public RaftOptions ApplyTo(RaftOptions defaults)
    {
        RaftOptions options = defaults with { };
        foreach ((PropertyInfo option, object value) in values)
        {
            option.SetValue(options, value);
        }

        return options;
    }
}
