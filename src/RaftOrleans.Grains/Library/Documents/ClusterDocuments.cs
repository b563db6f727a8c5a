using System.Buffers.Binary;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The shared knowledge of silos with disks in files: the groups with their members, and which log holds which disk.</summary>
/// <param name="IsShared">Whether other silos find the same there; otherwise this one has to be alone.</param>
/// <param name="HasAllDisks">
/// Whether there is a note of every disk. The first stored format has notes only in shared directories, and its disks stay usable.
/// </param>
internal sealed record ClusterDocuments(IDocuments Documents, bool IsShared, bool HasAllDisks = false);

/// <summary>The documents in the files of one silo, for the others; its key is the address of that silo. See <see cref="IDocuments"/>.</summary>
[Alias("RaftOrleans.IDocumentsGrain")]
internal interface IDocumentsGrain : IGrainWithStringKey
{
    [AlwaysInterleave]
    [Alias("Read")]
    Task<(long Version, ReadOnlyMemory<byte> Bytes)> Read(string name);

    /// <summary>Writes a document over the version that is named.</summary>
    [AlwaysInterleave]
    [Alias("Write")]
    Task<long?> Write(string name, long version, ReadOnlyMemory<byte> bytes);

    [AlwaysInterleave]
    [Alias("Remove")]
    Task<bool> Remove(string name, long version);
}

[GrainType(Type)]
[SiloPlacement]
internal sealed class DocumentsGrain(IServiceProvider services) : Grain, IDocumentsGrain
{
    public const string Type = "raft.documents";

    private readonly LogDocuments _documents = new(
        services.GetService<WriteAheadLog>()
            ?? throw new InvalidOperationException(
                "the primary silo has no files (AddRaftFiles), and the others keep the group metadata there"));

    public async Task<(long Version, ReadOnlyMemory<byte> Bytes)> Read(string name)
    {
        DocumentVersion found = await _documents.ReadAsync(name);
        return (found.Version, found.Bytes);
    }

    public Task<long?> Write(string name, long version, ReadOnlyMemory<byte> bytes) => _documents.WriteAsync(name, version, bytes);

    public Task<bool> Remove(string name, long version) => _documents.RemoveAsync(name, version);
}

/// <summary>Documents in the primary silo's files, for other silos. Orleans' development clustering needs that silo anyway.</summary>
internal sealed class PrimaryDocuments(IGrainFactory grains, IPEndPoint primary) : IDocuments
{
    private readonly IDocumentsGrain _grain = grains.GetGrain<IDocumentsGrain>(primary.ToString());

    public async Task<DocumentVersion> ReadAsync(string name)
    {
        (long version, ReadOnlyMemory<byte> bytes) = await _grain.Read(name);
        return new DocumentVersion(version, bytes);
    }

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) => _grain.Write(name, version, bytes);

    public Task<bool> RemoveAsync(string name, long version) => _grain.Remove(name, version);
}

/// <summary>Documents as records of a grain storage provider that all silos reach.</summary>
/// <remarks>A record begins with the version of its document, because the ETags of providers are texts of all kinds.</remarks>
internal sealed class StorageDocuments(IGrainStorage provider, TimeProvider time) : IDocuments
{
    private const string RecordName = "raft-document";

    public async Task<DocumentVersion> ReadAsync(string name) => ContentOf(await RecordsOf(name).ReadAsync(RecordName));

    public async Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
    {
        // By the clock, so that a document that was removed does not get an old version again.
        long next = Math.Max(version + 1, time.GetUtcNow().UtcTicks);
        byte[] content = new byte[sizeof(long) + bytes.Length];
        BinaryPrimitives.WriteInt64LittleEndian(content, next);
        bytes.CopyTo(content.AsMemory(sizeof(long)));
        StoredRecords records = RecordsOf(name);
        bool isWritten = await ChangeAsync(records, version, tag => records.WriteAsync(RecordName, new StoredRecord { Bytes = content }, tag));
        return isWritten ? next : null;
    }

    public Task<bool> RemoveAsync(string name, long version)
    {
        StoredRecords records = RecordsOf(name);
        return ChangeAsync(records, version, tag => version == 0 ? Task.CompletedTask : records.DeleteAsync(RecordName, tag));
    }

    private static async Task<bool> ChangeAsync(StoredRecords records, long version, Func<string?, Task> change)
    {
        GrainState<StoredRecord> found = await records.ReadAsync(RecordName);
        if (ContentOf(found).Version != version)
        {
            return false;
        }

        try
        {
            await change(version == 0 ? null : found.ETag);
            return true;
        }
        catch (InconsistentStateException)
        {
            // Another silo changed it first.
            return false;
        }
    }

    private static DocumentVersion ContentOf(GrainState<StoredRecord> record) => StoredRecords.Holds(record)
        ? new DocumentVersion(BinaryPrimitives.ReadInt64LittleEndian(record.State!.Bytes), record.State.Bytes.AsMemory(sizeof(long)))
        : default;

    private StoredRecords RecordsOf(string name) => new(provider, GrainId.Create("raft.document", name));
}
