using RaftOrleans.Grains;

namespace RaftOrleans.Silo;

/// <summary>The keys of the silo in the section <c>Raft</c>. The library reads them, so the settings of an application work in the host.</summary>
internal static class LibrarySettings
{
    /// <summary>Checks the keys.</summary>
    /// <returns>The settings with what these keys imply.</returns>
    public static SiloSettings Read(SettingsReader reader, IConfigurationRoot raw, SiloSettings settings)
    {
        IEnumerable<string> backup = RaftBackupOptions.Names.Select(static name => $"{nameof(RaftSiloOptions.Backup)}:{name}");
        string[] keys = [.. RaftSiloKeys.Names.Concat(backup).Select(static name => $"{SettingNames.Section}:{name}")];
        reader.Accept(keys);
        reader.Accept(reader.Places(SettingKeys.Members).DefaultIfEmpty(0)
            .Select(static place => FormattableString.Invariant($"{SettingKeys.Members}:{place}")));
        if (reader.IsEmptyList(SettingKeys.Members))
        {
            reader.Refuse(SettingKeys.Members, "at least one founding silo");
        }

        // The host has its own messages for all other keys.
        RaftSiloKeys libraryKeys = new(raw, []);
        RaftSiloOptions library = libraryKeys.Read();
        reader.Errors.AddRange(
            from key in keys
            join wrong in libraryKeys.WrongValues on key equals wrong.Key
            select $"{raw.Find(key)?.Source}: {wrong.Error}");

        bool isClustered = library.Members.Count > 0 || library.Cluster is not null || raw.GetSection(SettingKeys.Clustering).Exists();
        return !isClustered || !AreUsed(settings) ? settings : settings with
        {
            Cluster = settings.Cluster with
            {
                Placement = raw.Find(SettingKeys.Placement) is null && settings.Storage.IsFile ? SiloPlacement.Home : settings.Cluster.Placement,
                Silos = library.Silos ?? (library.Members.Count > 0 ? library.Members.Count : settings.Groups.Max(static group => group.Nodes)),
            },
        };
    }

    /// <summary>Whether the user describes the cluster as to the library, which infers the placement and the number of silos.</summary>
    public static bool AreUsed(SiloSettings settings) =>
        settings.Raw.GetSection(SettingKeys.Members).Exists()
        || settings.Raw[SettingKeys.SharedDirectory] is not null
        || settings.WrittenKey(SettingKeys.StoragePath).Equals(SettingKeys.Data, StringComparison.OrdinalIgnoreCase);
}
