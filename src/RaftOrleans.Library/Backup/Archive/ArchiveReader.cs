using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>The image of a group in an open archive.</summary>
/// <param name="Number">Its place in the manifest.</param>
internal sealed record ArchivedCopy(string Path, ArchiveReader Reader, int Number)
{
    public SavedGroup Saved => Reader.Manifest.Groups[Number];
}

/// <summary>
/// Reads an archive (see <see cref="BackupManifest"/>). Whatever is wrong with it gives a <see cref="LabException"/> with <see cref="LabFailure.Invalid"/>.
/// </summary>
internal sealed class ArchiveReader : IDisposable
{
    public const int PieceBytes = 1 << 20;

    /// <summary>Enough for 100,000 groups.</summary>
    private const int MaxManifestBytes = 256 << 20;

    private readonly ZipArchive _zip;

    private ArchiveReader(ZipArchive zip, BackupManifest manifest) => (_zip, Manifest) = (zip, manifest);

    public BackupManifest Manifest { get; }

    /// <summary>Counts the bytes of the images.</summary>
    public ByteProgress? Progress { get; set; }

    /// <summary>Reads and verifies the manifest alone.</summary>
    public static async Task<ArchiveReader> OpenAsync(Stream input, CancellationToken cancellationToken)
    {
        if (!input.CanSeek)
        {
            throw new ArgumentException("a backup is read twice, so it needs a seekable stream or a regular file", nameof(input));
        }

        ZipArchive? zip = null;
        try
        {
            zip = await ZipArchive.CreateAsync(input, ZipArchiveMode.Read, leaveOpen: true, entryNameEncoding: null, cancellationToken);
            byte[] json = await ReadWholeAsync(zip, BackupManifest.FileName, cancellationToken);
            string checksum = Encoding.ASCII.GetString(await ReadWholeAsync(zip, BackupManifest.ChecksumName, cancellationToken));
            ArchiveReader reader = checksum == Convert.ToHexStringLower(SHA256.HashData(json))
                ? new(zip, Parse(json)) : throw Damaged("its manifest has a wrong checksum");
            zip = null;
            return reader;
        }
        catch (Exception failure) when (IsOfContent(failure))
        {
            throw new LabException(
                LabFailure.Invalid, $"the file is not a backup, or it is truncated or damaged ({failure.Message.TrimEnd('.')})", failure);
        }
        finally
        {
            await (zip?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
    }

    public async Task VerifyAsync(CancellationToken cancellationToken)
    {
        for (int place = 0; place < Manifest.Groups.Count; place++)
        {
            await ReadAsync(place, take: null, cancellationToken);
        }
    }

    /// <summary>Hands out the image of a group in pieces. They are verified only when the task has completed.</summary>
    public async Task ReadAsync(int place, Func<ReadOnlyMemory<byte>, Task>? take, CancellationToken cancellationToken)
    {
        SavedGroup group = Manifest.Groups[place];
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        ZipArchiveEntry entry = _zip.GetEntry(BackupManifest.FileOf(place)) ?? throw Damaged($"group '{group.Name}' is missing");
        await using Stream file = await Checked(() => entry.OpenAsync(cancellationToken));
        byte[] piece = [];
        for (long left = group.Bytes; left > 0; left -= piece.Length)
        {
            int length = (int)Math.Min(left, PieceBytes);
            piece = take is null && piece.Length == length ? piece : new byte[length];
            await Checked(() => file.ReadAtLeastAsync(piece, length, throwOnEndOfStream: true, cancellationToken).AsTask());
            hash.AppendData(piece);
            await (take?.Invoke(piece) ?? Task.CompletedTask);
            Progress?.Add(length);
        }

        if (Convert.ToHexStringLower(hash.GetHashAndReset()) != group.Sha256)
        {
            throw Damaged($"group '{group.Name}' has a wrong checksum");
        }

        async Task<T> Checked<T>(Func<Task<T>> read)
        {
            try
            {
                return await read();
            }
            catch (Exception failure) when (IsOfContent(failure))
            {
                throw Damaged($"group '{group.Name}' cannot be read: {failure.Message}");
            }
        }
    }

    public void Dispose() => _zip.Dispose();

    /// <remarks>A damaged offset makes the reader of ZIP files seek outside the file, which streams report in different ways.</remarks>
    private static bool IsOfContent(Exception failure) =>
        failure is InvalidDataException or EndOfStreamException or JsonException or ArgumentException or OverflowException or NotSupportedException;

    private static LabException Damaged(string what) => new(LabFailure.Invalid, $"the backup is damaged, because {what}");

    private static async Task<byte[]> ReadWholeAsync(ZipArchive zip, string name, CancellationToken cancellationToken)
    {
        ZipArchiveEntry entry = zip.GetEntry(name) ?? throw new InvalidDataException($"it has no {name}");
        byte[] bytes = entry.Length is >= 0 and <= MaxManifestBytes ? new byte[entry.Length] : throw new InvalidDataException($"its {name} is too large");
        await using Stream file = await entry.OpenAsync(cancellationToken);
        await file.ReadExactlyAsync(bytes, cancellationToken);
        return bytes;
    }

    private static BackupManifest Parse(byte[] json)
    {
        if (JsonSerializer.Deserialize<Heading>(json, BackupManifest.Json) is { Format: (< BackupManifest.FirstFormat or > BackupManifest.CurrentFormat) and var format })
        {
            throw new LabException(
                LabFailure.Invalid,
                $"the backup has format {format}, and this program reads formats up to {BackupManifest.CurrentFormat}; use the RaftOrleans that has written it");
        }

        BackupManifest? manifest = JsonSerializer.Deserialize<BackupManifest>(json, BackupManifest.Json);
        bool isValid = manifest is not null && manifest.Groups.All(IsValid) && manifest.Groups.DistinctBy(static group => group.Name).Count() == manifest.Groups.Count;
        return isValid ? manifest! : throw Damaged("its manifest names a group twice, or an invalid one");

        static bool IsValid(SavedGroup? group) => group is { Bytes: > 0 } && (group.Specification ?? new() { Name = group.Name }) is var specification
            && specification.Name == group.Name && specification.Validate().Count == 0;
    }

    private sealed record Heading(int Format);
}
