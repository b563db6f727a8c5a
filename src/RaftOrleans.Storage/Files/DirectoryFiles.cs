using Microsoft.Win32.SafeHandles;

namespace RaftOrleans.Storage;

/// <summary>The files of a directory that one process owns at a time.</summary>
internal sealed class DirectoryFiles : IStorageFiles
{
    /// <summary>The file that the owning process holds open.</summary>
    public const string LockName = "raft.lock";

    private static readonly TimeSpan RenamePatience = TimeSpan.FromSeconds(2);

    private readonly FileStream? _lock;

    private DirectoryFiles(string path, FileStream? held)
    {
        Path = path;
        _lock = held;
    }

    /// <inheritdoc/>
    public string Path { get; }

    /// <summary>Whether the lock keeps other processes out. Some file systems have no locks, and .NET then continues without.</summary>
    internal bool IsLocked { get; private init; }

    (long Free, long Total)? IStorageFiles.Space
    {
        get
        {
            try
            {
                DriveInfo disk = new(Path);
                return disk.TotalSize is > 0 and long total ? (disk.AvailableFreeSpace, total) : null;
            }
            catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // A network share on Windows has no drive.
                return null;
            }
        }
    }

    /// <summary>Takes possession of a directory and creates it if it is missing. On Unix, other users cannot read its new files.</summary>
    /// <exception cref="StorageInUseException">A process has the directory already.</exception>
    /// <exception cref="IOException">The directory cannot be created or written to.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be created or written to.</exception>
    public static DirectoryFiles Take(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        string full = System.IO.Path.GetFullPath(path);
        PrivateDirectory.Create(full);
        string name = System.IO.Path.Combine(full, LockName);
        try
        {
            FileStream held = LockedFile.Hold(name);
            if (!LockedFile.IsFree(name))
            {
                return new DirectoryFiles(full, held) { IsLocked = true };
            }

            // Closing the second handle may have released the lock of the whole process.
            held.Dispose();
            return new DirectoryFiles(full, LockedFile.Hold(name));
        }
        catch (IOException failure) when (LockedFile.IsHeld(failure))
        {
            throw new StorageInUseException($"the directory {full} is in use by another process (it holds {LockName} open)", failure);
        }
    }

    /// <summary>Opens a directory for reading, without taking possession of it.</summary>
    /// <exception cref="DirectoryNotFoundException">The directory does not exist.</exception>
    public static DirectoryFiles LookAt(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        string full = System.IO.Path.GetFullPath(path);
        return Directory.Exists(full)
            ? new DirectoryFiles(full, null)
            : throw new DirectoryNotFoundException($"there is no directory {full}");
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List() =>
    [
        .. Directory.EnumerateFiles(Path).Select(System.IO.Path.GetFileName).OfType<string>().Where(name => name != LockName)
            .Order(StringComparer.Ordinal),
    ];

    /// <inheritdoc/>
    public byte[] Read(string name)
    {
        using Stream stream = OpenRead(name);
        byte[] bytes = GC.AllocateUninitializedArray<byte>(checked((int)stream.Length));
        stream.ReadExactly(bytes);
        return bytes;
    }

    /// <inheritdoc/>
    /// <remarks>The process that has the directory may be writing to it.</remarks>
    public Stream OpenRead(string name) => ReadableFile.OpenShared(At(name));

    /// <inheritdoc/>
    public IStorageFile Open(string name) =>
        new OpenFile(PrivateFile.Open(Writable(name), FileMode.OpenOrCreate, FileShare.Read | FileShare.Delete));

    /// <inheritdoc/>
    public void Truncate(string name, long length)
    {
        using SafeFileHandle handle = File.OpenHandle(Writable(name), FileMode.Open, FileAccess.ReadWrite, FileShare.Read);
        RandomAccess.SetLength(handle, length);
        DiskSync.SyncData(handle, At(name));
    }

    /// <inheritdoc/>
    public void Rename(string name, string newName) => DiskSync.Rename(Writable(name), Writable(newName), RenamePatience);

    /// <inheritdoc/>
    public void Delete(string name) => DiskSync.DeleteUnsynced(Writable(name));

    /// <inheritdoc/>
    public void SyncNames() => DiskSync.SyncNames(Writable(""));

    /// <inheritdoc/>
    public void Dispose() => _lock?.Dispose();

    void IStorageFiles.DropCache(string name, long length)
    {
        using SafeFileHandle handle = File.OpenHandle(At(name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        DiskSync.DropCache(handle, length);
    }

    void IStorageFiles.CreateDirectory(string name) => PrivateDirectory.CreateInside(Path, Writable(name));

    private string At(string name) => System.IO.Path.Combine(Path, name);

    private string Writable(string name) =>
        _lock is null ? throw new InvalidOperationException($"{Path} was opened for reading") : At(name);

    private sealed class OpenFile(FileStream file) : IStorageFile
    {
        /// <summary>The stream's property costs a system call each time.</summary>
        private readonly SafeFileHandle _handle = file.SafeFileHandle;

        public void Write(long offset, ReadOnlySpan<byte> bytes) => RandomAccess.Write(_handle, bytes, offset);

        public void Sync() => DiskSync.SyncData(_handle, file.Name);

        public void Dispose() => file.Dispose();
    }
}
