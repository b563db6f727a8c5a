namespace RaftOrleans.Lab;

/// <summary>The changes that a user asks for when starting a scenario. The console and the host both apply them.</summary>
internal static class ScenarioChanges
{
    /// <param name="isOff">Whether to apply the scenario's own <c>off</c>.</param>
    /// <param name="settings">Options of the group as <c>option=value</c>.</param>
    /// <exception cref="LabException">A change is invalid; the message begins with <c>off</c> or <c>set</c>.</exception>
    public static Scenario Apply(Scenario scenario, bool isOff, IReadOnlyList<string> settings)
    {
        if (isOff)
        {
            scenario = scenario.Off?.TakeFrom(scenario) ?? throw new LabException(LabFailure.Invalid, $"off: {scenario.Name} does not say what to take away");
        }

        return settings.Aggregate(scenario, Set);
    }

    private static Scenario Set(Scenario scenario, string setting)
    {
        if (setting.Split('=', 2) is not [{ Length: > 0 } option, var value])
        {
            throw new LabException(LabFailure.Invalid, $"set is '{setting}', which is not option=value, for example preVote=false");
        }

        try
        {
            return ScenarioFile.WithOption(scenario, option, value);
        }
        catch (LabException failure)
        {
            throw new LabException(LabFailure.Invalid, $"set: {failure.Message}", failure);
        }
    }
}
