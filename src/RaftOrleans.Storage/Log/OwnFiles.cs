namespace RaftOrleans.Storage;

/// <summary>The files of an open log. Every call fails once the path leads to other files, such as those of a volume that was mounted late.</summary>
/// <remarks>
/// Each opening writes a random number into <see cref="LogEnd"/>, so even a copy of the same log from another run is recognized. Missing and unreadable
/// files prove nothing: they are damage, which the log may repair.
/// </remarks>
internal sealed class OwnFiles(IStorageFiles files) : IStorageFiles
{
    /// <summary>The end that the last opening has left. It counts until <see cref="Claim"/>.</summary>
    private SegmentStart? _earlierEnd = StartOf(files, LogEnd.Name, isRetried: true);
    private readonly Lock _gate = new();
    private Guid? _log;
    private DirectoryFiles? _retaken;
    private bool _isClosed;
    private volatile bool _isMissing;
    private volatile string? _refusal;

    public string Path => files.Path;

    public long Opening { get; } = Random.Shared.NextInt64(1, long.MaxValue);

    public (long Free, long Total)? Space => files.Space;

    /// <summary>Notes that the log is open, and has written its end.</summary>
    public void Claim(Guid log) => (_log, _earlierEnd) = (log, null);

    /// <summary>Looks at the end of the log, and at one more file.</summary>
    /// <returns>Why the directory must not be used any more, with the remedy; null if it may.</returns>
    public string? FindRefusal(string name = LogEnd.Name)
    {
        if (_refusal is null && FindForeign(name) is { } foreign)
        {
            _refusal = $"the data directory now holds {(foreign.Log == _log ? "another copy of the log" : $"the log {foreign.Log:N} instead of the one")} that this process has"
                + " opened. A volume was probably mounted late, or the files were replaced. They stay untouched, and nothing more is stored. Restart the process to use them";
        }

        return _refusal;
    }

    /// <summary>Creates the directory and its lock again if they were deleted, so that the log can be written anew and no other process takes its place.</summary>
    /// <returns>Whether the lock was gone, as it is in a copy that has replaced the directory.</returns>
    /// <exception cref="DirectoryNotFoundException">The directory is missing for the first time. An operator may be about to put another one there.</exception>
    /// <exception cref="ObjectDisposedException">The log is closed, so nothing would release a new lock.</exception>
    public bool Retake()
    {
        using Lock.Scope held = _gate.EnterScope();
        ObjectDisposedException.ThrowIf(_isClosed, this);
        bool wasMissing = _isMissing;
        _isMissing = !Directory.Exists(Checked().Path);
        if (_isMissing && !wasMissing)
        {
            throw new DirectoryNotFoundException("the data directory is gone");
        }

        string name = System.IO.Path.Combine(Path, DirectoryFiles.LockName);
        bool isLost = !File.Exists(name) || (files is DirectoryFiles { IsLocked: true } && LockedFile.IsFree(name));
        if (isLost)
        {
            Interlocked.Exchange(ref _retaken, DirectoryFiles.Take(Path))?.Dispose();
        }

        return isLost;
    }

    public IReadOnlyList<string> List() => Checked().List();

    public byte[] Read(string name) => Checked(name).Read(name);

    public Stream OpenRead(string name) => Checked(name).OpenRead(name);

    public IStorageFile Open(string name) => new OwnFile(Checked(name).Open(name), this);

    public void Truncate(string name, long length) => Checked(name).Truncate(name, length);

    public void Rename(string name, string newName) => Checked(newName).Rename(name, newName);

    public void Delete(string name) => Checked(name).Delete(name);

    public void SyncNames() => files.SyncNames();

    public void DropCache(string name, long length) => Checked(name).DropCache(name, length);

    public void CreateDirectory(string name) => Checked().CreateDirectory(name);

    public void Dispose()
    {
        using Lock.Scope held = _gate.EnterScope();
        _isClosed = true;
        _retaken?.Dispose();
        files.Dispose();
    }

    /// <summary>The first frame of a segment or of the end; null if it cannot be read.</summary>
    private static SegmentStart? StartOf(IStorageFiles files, string name, bool isRetried = false)
    {
        try
        {
            byte[] bytes = new byte[512];
            return SegmentStart.Find(bytes.AsSpan(0, isRetried ? ReadRetry.Run(Read) : Read()), name, out _);

            int Read()
            {
                using Stream file = files.OpenRead(name);
                return file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            }
        }
        catch (StorageDamagedException)
        {
            // A newer version has written it, so it matches no log of this process.
            return default(SegmentStart);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private SegmentStart? FindForeign(string name)
    {
        SegmentStart? end = StartOf(files, LogEnd.Name);
        if (end is { } found && LogEnd.OpeningOf(found) != Opening && found != _earlierEnd)
        {
            return found;
        }

        IReadOnlyList<string> suspects = _log is null ? [] : end is null && Directory.Exists(Path) ? files.List() : [name];
        return suspects.Where(static one => SegmentStart.NumberOf(one) is not null).Select(segment => StartOf(files, segment))
            .FirstOrDefault(start => start is { } one && one.Log != _log);
    }

    private IStorageFiles Checked(string name = LogEnd.Name) => FindRefusal(name) is { } refusal ? throw new IOException(refusal) : files;

    /// <summary>An open file stays the same one, but the next start would not find what is written to it.</summary>
    private sealed class OwnFile(IStorageFile file, OwnFiles owner) : IStorageFile
    {
        public void Write(long offset, ReadOnlySpan<byte> bytes) => (owner._refusal is { } refusal ? throw new IOException(refusal) : file).Write(offset, bytes);

        public void Sync() => file.Sync();

        public void Dispose() => file.Dispose();
    }
}
