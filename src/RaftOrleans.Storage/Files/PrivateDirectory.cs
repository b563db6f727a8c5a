namespace RaftOrleans.Storage;

/// <summary>Creates the directories that hold users' data. On Windows, they inherit the permissions of their parents.</summary>
internal static class PrivateDirectory
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Group = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;

    /// <summary>Creates a directory and its missing parents for their owner alone. Their names survive a crash. An existing one stays as it is.</summary>
    /// <exception cref="IOException">It cannot be created or synchronised.</exception>
    /// <exception cref="UnauthorizedAccessException">It cannot be created.</exception>
    public static void Create(string path) => Create(path, Owner);

    /// <summary>The same below a data directory, whose group gets the permissions that it has there.</summary>
    public static void CreateInside(string data, string path) =>
        Create(path, OperatingSystem.IsWindows() || !Path.Exists(data) ? Owner : Owner | (File.GetUnixFileMode(data) & Group));

    private static void Create(string path, UnixFileMode mode)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (OperatingSystem.IsWindows() || Path.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
        {
            Directory.CreateDirectory(path);
            return;
        }

        if (!Path.Exists(parent))
        {
            Create(parent, mode);
        }

        Directory.CreateDirectory(path, mode);
        DiskSync.SyncNames(parent);
    }
}
