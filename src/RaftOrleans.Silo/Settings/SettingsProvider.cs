using System.Collections;

namespace RaftOrleans.Silo;

/// <summary>A setting as a user wrote it. Its source is a file, an environment variable or an option.</summary>
internal sealed record RawSetting(string Key, string Value, string Source)
{
    /// <summary>The beginning of an error: an option as it was typed, or a key after its place.</summary>
    public string Subject => Source.StartsWith("--", StringComparison.Ordinal) ? Source : $"{Source}: {Key}";

    /// <summary>
    /// The JSON reader of .NET turns <c>[]</c> into an empty text. Elsewhere an empty text may be a variable that was not set.
    /// </summary>
    public bool IsEmptyList => Value == "[]" || (IsOfFile && Value.Length == 0);

    public bool IsOfFile { get; init; }
}

/// <summary>The settings of one place: the file, the environment or the command line. Errors name the source of each value.</summary>
internal sealed class SettingsProvider : ConfigurationProvider, IConfigurationSource
{
    public const string Prefix = "RAFT_";

    private readonly Dictionary<string, RawSetting> _settings = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The settings that were written with a key of the library, by the key of the host. Within one place they come first.</summary>
    private readonly Dictionary<string, RawSetting> _synonyms = new(StringComparer.OrdinalIgnoreCase);

    public SettingsProvider(params IEnumerable<RawSetting> settings)
    {
        foreach (RawSetting setting in settings)
        {
            Set(setting);
        }
    }

    /// <summary>The setting that counts for a key of the host.</summary>
    public RawSetting? Find(string key) => _synonyms.GetValueOrDefault(key) ?? _settings.GetValueOrDefault(key);

    public void Set(RawSetting setting)
    {
        _settings[setting.Key] = setting;
        string key = setting.Key;
        if (SettingKeys.Synonyms.TryGetValue(key, out string? own))
        {
            _synonyms[key = own] = setting;
        }

        Set(key, Find(key)!.Value);
        if (setting.Key.Equals(SettingKeys.Data, StringComparison.OrdinalIgnoreCase))
        {
            _synonyms[SettingKeys.StorageProvider] = setting with { Key = SettingKeys.StorageProvider, Value = StorageSettings.File };
            Set(SettingKeys.StorageProvider, StorageSettings.File);
        }
    }

    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

    /// <summary>Takes the settings of environment variables: <c>RAFT_Http__Port</c> is <c>Http:Port</c>.</summary>
    /// <remarks>
    /// Other programs use this prefix, too. A variable without a section is a setting only if its name is one, or nearly one.
    /// </remarks>
    public static SettingsProvider Of(IDictionary environment) => new(
        from variable in environment.Keys.Cast<string>().Order(StringComparer.Ordinal)
        where variable.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
        let key = KeyOf(variable)
        where key.Contains(':', StringComparison.Ordinal) || Spelling.Nearest(key, SettingKeys.TopLevel) is not null
        select new RawSetting(key, (string?)environment[variable] ?? "", variable));

    /// <param name="variable">Begins with <see cref="Prefix"/>.</param>
    public static string KeyOf(string variable) => variable[Prefix.Length..].Replace("__", ":", StringComparison.Ordinal);
}

internal static class ConfigurationExtensions
{
    /// <summary>The setting that counts, which is that of the last provider.</summary>
    public static RawSetting? Find(this IConfigurationRoot configuration, string key) =>
        configuration.Providers.OfType<SettingsProvider>().Reverse().Select(provider => provider.Find(key)).FirstOrDefault(static found => found is not null);

    /// <summary>All settings in the order of their keys.</summary>
    public static IEnumerable<RawSetting> All(this IConfigurationRoot configuration) => configuration.AsEnumerable()
        .Select(pair => configuration.Find(pair.Key))
        .OfType<RawSetting>()
        .OrderBy(static setting => setting.Key, StringComparer.OrdinalIgnoreCase);
}
