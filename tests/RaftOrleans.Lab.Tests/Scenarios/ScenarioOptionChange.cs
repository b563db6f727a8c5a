namespace RaftOrleans.Lab.Tests;

/// <summary>Changes one option of a scenario's group. Unlike <see cref="ScenarioChanges"/>, it does not read the file again.</summary>
internal static class ScenarioOptionChange
{
    /// <exception cref="LabException">There is no such option, or the value is not allowed.</exception>
    public static Scenario WithOption(this Scenario scenario, string key, string value)
    {
        GroupSpecification group = scenario.Group with { Options = GroupOptions.With(scenario.Group.Options, key, value) };
        return group.Options.Validate() is [var error, ..]
            ? throw new LabException(LabFailure.Invalid, error)
            : scenario with { Group = group, Changes = [.. scenario.Changes, $"{key}={value}"] };
    }
}
