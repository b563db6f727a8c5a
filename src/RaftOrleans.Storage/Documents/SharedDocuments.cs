using System.Buffers.Binary;
using System.Text;

namespace RaftOrleans.Storage;

/// <summary>Small documents in a directory that several processes of one machine share. Each may end or freeze at any time.</summary>
/// <remarks>
/// A new version is written beside the old one and made durable. Only then does the writer take the lock, to check the current version and
/// rename the file. The operating system releases the lock when the process ends. Readers need no lock: they find the old file or the new
/// one.
/// </remarks>
/// <param name="path">The directory; the first write creates it.</param>
internal sealed class SharedDocuments(string path) : IDocuments
{
    /// <summary>The file that a writer holds open while it replaces a document.</summary>
    public const string LockName = "lock";

    private const string Suffix = ".doc";
    private const string UnfinishedSuffix = ".tmp";
    private const uint Magic = 0x31_44_46_52;
    private const int HeaderSize = 16;
    private const int MaxNameBytes = 250;
    private static readonly TimeSpan DefaultPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UnfinishedAge = TimeSpan.FromMinutes(10);

    /// <summary>The full path of the directory.</summary>
    public string Path { get; } = System.IO.Path.GetFullPath(path);

    /// <summary>How long a change waits for another process that holds the lock; default 10 s.</summary>
    public TimeSpan Patience { get; init; } = DefaultPatience;

    /// <inheritdoc/>
    /// <exception cref="StorageDamagedException">Its file does not hold what was written to it.</exception>
    public Task<DocumentVersion> ReadAsync(string name)
    {
        string file = FileOf(name);
        return Task.Run(() => Read(file));
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">The directory cannot be written to, or another process holds the lock for too long.</exception>
    public async Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
    {
        // Versions follow the clock, so that a removed document never gets an old version again.
        long next = Math.Max(version + 1, DateTime.UtcNow.Ticks);
        string file = FileOf(name);
        string unfinished = await Task.Run(() => WriteBeside(next, bytes.Span));
        try
        {
            bool isReplaced = await ReplaceAsync(file, version, () => DiskSync.Rename(unfinished, file, Patience));
            return isReplaced ? next : null;
        }
        finally
        {
            DiskSync.DeleteUnsynced(unfinished);
        }
    }

    /// <inheritdoc/>
    /// <exception cref="IOException">As for writing.</exception>
    public async Task<bool> RemoveAsync(string name, long version)
    {
        string file = FileOf(name);
        return !Directory.Exists(Path) ? version == 0 : await ReplaceAsync(file, version, () => DiskSync.DeleteUnsynced(file));
    }

    private async Task<bool> ReplaceAsync(string file, long version, Action replace)
    {
        using (await LockAsync())
        {
            if (Read(file).Version != version)
            {
                return false;
            }

            replace();
        }

        await Task.Run(() => DiskSync.SyncNames(Path));
        return true;
    }

    /// <summary>Takes the lock. Every process releases it soon, unless it freezes just then.</summary>
    private async Task<FileStream> LockAsync()
    {
        string file = System.IO.Path.Combine(Path, LockName);
        long start = Environment.TickCount64;
        while (true)
        {
            try
            {
                return LockedFile.Hold(file);
            }
            catch (IOException held) when (LockedFile.IsHeld(held))
            {
                if (Environment.TickCount64 - start > Patience.TotalMilliseconds)
                {
                    throw new StorageInUseException(
                        FormattableString.Invariant($"another process has held {file} open for {Patience.TotalSeconds} s"), held);
                }
            }

            await Task.Delay(Random.Shared.Next(1, 10));
        }
    }

    private string WriteBeside(long version, ReadOnlySpan<byte> bytes)
    {
        PrivateDirectory.Create(Path);
        DeleteUnfinished();
        string file = System.IO.Path.Combine(Path, Guid.NewGuid().ToString("N") + UnfinishedSuffix);
        byte[] content = new byte[HeaderSize + bytes.Length];
        BinaryPrimitives.WriteUInt32LittleEndian(content, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(8), version);
        bytes.CopyTo(content.AsSpan(HeaderSize));
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(4), Checksum.Compute(content.AsSpan(8)));
        using FileStream stream = PrivateFile.Open(file, FileMode.CreateNew);
        stream.Write(content);
        DiskSync.SyncData(stream.SafeFileHandle, file);
        return file;
    }

    /// <summary>Deletes old files that ended processes have left unfinished. A frozen process may still need its own.</summary>
    private void DeleteUnfinished()
    {
        foreach (string file in Directory.EnumerateFiles(Path, "*" + UnfinishedSuffix))
        {
            if (DateTime.UtcNow - File.GetLastWriteTimeUtc(file) > UnfinishedAge)
            {
                DiskSync.DeleteUnsynced(file);
            }
        }
    }

    private static DocumentVersion Read(string file)
    {
        byte[] content;
        try
        {
            using FileStream stream = new(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            content = new byte[stream.Length];
            stream.ReadExactly(content);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return default;
        }

        bool isWhole = content.Length >= HeaderSize
            && BinaryPrimitives.ReadUInt32LittleEndian(content) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(content.AsSpan(4)) == Checksum.Compute(content.AsSpan(8));
        return isWhole
            ? new DocumentVersion(BinaryPrimitives.ReadInt64LittleEndian(content.AsSpan(8)), content.AsMemory(HeaderSize))
            : throw new StorageDamagedException($"{file} is damaged: its content is corrupt");
    }

    /// <summary>The file of a document. Some file systems ignore case, so only small letters, digits and - stay as they are.</summary>
    private string FileOf(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        string file = string.Concat(Encoding.UTF8.GetBytes(name).Select(static value =>
            char.IsAsciiLetterLower((char)value) || char.IsAsciiDigit((char)value) || value == '-' ? $"{(char)value}" : $"%{value:x2}"));
        return file.Length <= MaxNameBytes
            ? System.IO.Path.Combine(Path, file + Suffix)
            : throw new ArgumentException($"'{name}' is too long for the name of a file", nameof(name));
    }
}
