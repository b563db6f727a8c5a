using System.Globalization;

namespace RaftOrleans.Silo;

/// <summary>Turns <c>--preset</c> into settings.</summary>
internal static class Presets
{
    public const string Option = "--preset";

    /// <param name="others">The settings of all other places, which choose the world.</param>
    public static SettingsProvider Read(string name, IConfiguration others)
    {
        if (!name.Equals(PaperPreset.Name, StringComparison.OrdinalIgnoreCase))
        {
            throw new SettingsException($"{Option} is '{name}'; it must be {PaperPreset.Name}");
        }

        const string source = $"{Option} {PaperPreset.Name}";
        bool isSimulated = nameof(WorldKind.Simulated).Equals(others[SettingKeys.World], StringComparison.OrdinalIgnoreCase);

        // The file keeps the limits that the preset leaves alone, but not an extension that is off by default.
        return new SettingsProvider(GroupOptions.Describe(PaperPreset.Options(isSimulated))
            .Where(static option => option.Value != option.Usual || option.Name == nameof(RaftOptions.Leases))
            .Select(static option => new RawSetting($"Raft:{option.Name}", option.Value, source))
            .Append(new RawSetting($"{SettingKeys.Groups}:0:Nodes", PaperPreset.Nodes.ToString(CultureInfo.InvariantCulture), source)));
    }
}
