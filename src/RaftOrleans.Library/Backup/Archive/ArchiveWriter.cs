using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace RaftOrleans.Library;

/// <summary>Writes an archive (see <see cref="BackupManifest"/>) as a stream. Without <see cref="FinishAsync"/> it has no manifest, and no reader accepts it.</summary>
internal sealed class ArchiveWriter(Stream output) : IAsyncDisposable
{
    private readonly ZipArchive _zip = new(output, ZipArchiveMode.Create, leaveOpen: true);
    private readonly List<SavedGroup> _groups = [];

    /// <summary>The version of the cluster whose data it gets.</summary>
    public int Version { get; init; }

    /// <inheritdoc cref="BackupManifest.LacksGroups"/>
    public bool LacksGroups { get; init; }

    /// <inheritdoc cref="BackupManifest.RecoveredFrom"/>
    public Guid RecoveredFrom { get; init; }

    /// <inheritdoc cref="BackupManifest.Losses"/>
    public IReadOnlyList<string>? Losses { get; init; }

    /// <summary>The <see cref="SavedGroup.Life"/> of each group.</summary>
    public Dictionary<string, long> Lives { get; init; } = [];

    /// <summary>Counts the bytes of the images.</summary>
    public ByteProgress? Progress { get; init; }

    /// <param name="read">Gives the bytes of the image from an offset on, and none at its end.</param>
    public async Task AddAsync(
        string name, GroupSpecification? specification, long index, Func<long, Task<ReadOnlyMemory<byte>>> read, CancellationToken cancellationToken)
    {
        await using ImageFile file = new(await CreateAsync(BackupManifest.FileOf(_groups.Count), cancellationToken), Progress, cancellationToken);
        for (Task<ReadOnlyMemory<byte>> next = read(0); await next is { IsEmpty: false } bytes;)
        {
            // The silo prepares the next piece while this one is compressed.
            next = read(file.Length + bytes.Length);
            await file.WriteAsync(bytes, cancellationToken);
        }

        _groups.Add(new SavedGroup(name, specification, index, file.Length, file.Sha256) { Life = Lives.GetValueOrDefault(name) });
    }

    /// <summary>Adds an image that is in this process. The thread waits for the output.</summary>
    public async Task AddAsync(string name, GroupSpecification? specification, GroupImage image, CancellationToken cancellationToken)
    {
        await using ImageFile file = new(await CreateAsync(BackupManifest.FileOf(_groups.Count), cancellationToken), Progress, cancellationToken);
        image.Write(file);
        long index = image.Last.Index;
        _groups.Add(new SavedGroup(name, specification, index, file.Length, file.Sha256) { Life = Lives.GetValueOrDefault(name) });
    }

    /// <summary>Copies the image of a group from another archive.</summary>
    public async Task AddAsync(ArchivedCopy copy, GroupSpecification? specification, CancellationToken cancellationToken)
    {
        Stream entry = await CreateAsync(BackupManifest.FileOf(_groups.Count), cancellationToken);
        await using ImageFile file = new(entry, Progress, cancellationToken);
        await copy.Reader.ReadAsync(copy.Number, piece => file.WriteAsync(piece, cancellationToken).AsTask(), cancellationToken);
        _groups.Add(copy.Saved with { Specification = specification });
    }

    public async Task<BackupManifest> FinishAsync(Guid id, Guid cluster, DateTimeOffset time, TimeSpan maxPause, CancellationToken cancellationToken)
    {
        BackupManifest manifest = new(BackupManifest.FormatAt(Version), id, cluster, time, maxPause, _groups)
        {
            LacksGroups = LacksGroups,
            RecoveredFrom = RecoveredFrom,
            Losses = Losses,
        };
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(manifest, BackupManifest.Json);
        await WriteAsync(BackupManifest.FileName, json, cancellationToken);
        await WriteAsync(BackupManifest.ChecksumName, Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(json))), cancellationToken);
        return manifest;
    }

    public ValueTask DisposeAsync() => _zip.DisposeAsync();

    private Task<Stream> CreateAsync(string name, CancellationToken cancellationToken) => _zip.CreateEntry(name, CompressionLevel.Fastest).OpenAsync(cancellationToken);

    private async Task WriteAsync(string name, byte[] bytes, CancellationToken cancellationToken)
    {
        await using Stream file = await CreateAsync(name, cancellationToken);
        await file.WriteAsync(bytes, cancellationToken);
    }

    /// <summary>Counts and hashes what goes into a file of the archive.</summary>
    private sealed class ImageFile(Stream file, ByteProgress? progress, CancellationToken stop) : OneWayStream
    {
        private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        private long _length;

        public override bool CanWrite => true;

        public override long Length => _length;

        public string Sha256 => Convert.ToHexStringLower(_hash.GetCurrentHash());

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            stop.ThrowIfCancellationRequested();
            Note(buffer);
            file.Write(buffer);
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Note(buffer.Span);
            return file.WriteAsync(buffer, cancellationToken);
        }

        public override async ValueTask DisposeAsync()
        {
            _hash.Dispose();
            await file.DisposeAsync();
            await base.DisposeAsync();
        }

        private void Note(ReadOnlySpan<byte> bytes)
        {
            _hash.AppendData(bytes);
            _length += bytes.Length;
            progress?.Add(bytes.Length);
        }
    }
}
