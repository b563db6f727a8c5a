using System.Collections;

namespace RaftOrleans.Silo;

/// <summary>Variables that look like a setting of the host, such as <c>Raft__Secret</c> or <c>RAFT_Http_Token</c>.</summary>
/// <remarks>The host must not take them: they may be meant for an application of the same shell, or come from Kubernetes.</remarks>
internal static class IgnoredVariables
{
    private const string Prefix = SettingsProvider.Prefix;

    /// <summary>The host does not know the keys of these sections, and their names may have underscores.</summary>
    private static readonly string[] OpenSections =
        [SettingKeys.Clustering, $"{SettingKeys.Orleans}:GrainStorage", SettingKeys.ConnectionStrings, SettingKeys.LogLevels];

    private static readonly Lazy<IReadOnlySet<string>> Keys = new(SiloSettingsReader.KnownKeys);

    /// <summary>Names each, unless the host has a variable of its own for that setting.</summary>
    public static IEnumerable<string> Warnings(IDictionary environment)
    {
        string[] variables = [.. environment.Keys.Cast<string>().Order(StringComparer.Ordinal)];
        return from variable in variables
               where variable.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
               let meant = FindMeant(variable)
               where meant is not null && !variables.Contains(meant, StringComparer.OrdinalIgnoreCase)
               select $"the host ignores the variable {variable}; name it {meant} if it is meant for the host";
    }

    /// <returns>The host's spelling of a variable that it does not take; null if the variable looks like no setting.</returns>
    private static string? FindMeant(string variable)
    {
        if (variable.StartsWith("Raft__", StringComparison.OrdinalIgnoreCase))
        {
            return Prefix + variable;
        }

        // The name of a connection string is one part, whatever underscores it has.
        bool isConnection = variable.StartsWith(Prefix + SettingKeys.ConnectionStrings, StringComparison.OrdinalIgnoreCase);
        string[] parts = variable[Prefix.Length..].Split('_', isConnection ? 2 : int.MaxValue, StringSplitOptions.RemoveEmptyEntries);
        string meant = Prefix + string.Join("__", parts);
        if (meant.Equals(variable, StringComparison.OrdinalIgnoreCase) || IsInOpenSection(variable))
        {
            return null;
        }

        return IsInOpenSection(meant) || Keys.Value.Contains(string.Join(':', parts.Select(FirstPlace))) ? meant : null;
    }

    private static bool IsInOpenSection(string variable) =>
        OpenSections.Any(section => SettingsProvider.KeyOf(variable).StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase));

    /// <summary>All places of a list have the settings of its first.</summary>
    private static string FirstPlace(string part) => part.All(char.IsAsciiDigit) ? "0" : part;
}
