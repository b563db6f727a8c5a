namespace RaftOrleans.Storage;

/// <summary>Opens a file that only one handle may have open at a time.</summary>
internal static class LockedFile
{
    // .NET has no exception type for a file that is locked.
    private const int LockedOnLinux = 11;
    private const int LockedOnMacOs = 35;
    private const int LockedOnWindows = unchecked((int)0x80070020);

    /// <summary>Holds a lock file, and creates it if it is missing.</summary>
    /// <exception cref="IOException">Another handle holds it (<see cref="IsHeld"/>), or it cannot be written.</exception>
    public static FileStream Hold(string path) => PrivateFile.Open(path, FileMode.OpenOrCreate, FileShare.None);

    /// <summary>Whether a further handle could hold it.</summary>
    public static bool IsFree(string path)
    {
        try
        {
            Hold(path).Dispose();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Whether another handle is the cause of a failure, and not a disk that is full, broken or read-only.</summary>
    public static bool IsHeld(IOException failure) =>
        failure.HResult == (OperatingSystem.IsWindows() ? LockedOnWindows : OperatingSystem.IsLinux() ? LockedOnLinux : LockedOnMacOs);
}
