namespace RaftOrleans.Grains;

/// <summary>The names of the groups of Orleans' providers.</summary>
internal static class ProviderNames
{
    /// <summary>Begins the names of all groups here, so that an application can use the words after it for its own.</summary>
    private const string Prefix = "orleans-";

    /// <summary>The name of a storage, a dash and a number follow it.</summary>
    public const string StoragePrefix = $"{Prefix}storage-";

    public const string RemindersGroup = $"{Prefix}reminders";

    /// <summary>Begins the names of the groups of grain directories.</summary>
    public const string DirectoryPrefix = $"{Prefix}directory-";
}
