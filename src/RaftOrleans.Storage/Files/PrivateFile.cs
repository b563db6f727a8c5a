namespace RaftOrleans.Storage;

/// <summary>Opens the files that hold users' data for writing. On Windows, they inherit the permissions of their directory.</summary>
internal static class PrivateFile
{
    /// <summary>The umask and the directory decide about the group, whose users may share a volume.</summary>
    private const UnixFileMode OwnerAndGroup =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <summary>Opens a file without a buffer. A new one has no permissions for other users, whatever its directory has.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">It cannot be opened.</exception>
    public static FileStream Open(string path, FileMode mode, FileShare share = FileShare.Read)
    {
        FileStreamOptions options = new() { Mode = mode, Access = FileAccess.ReadWrite, Share = share, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerAndGroup;
        }

        return new FileStream(path, options);
    }
}
