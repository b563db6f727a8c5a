using System.Text;

namespace RaftOrleans.Storage;

/// <summary>
/// Small documents in a write-ahead log, as durable as the disks of nodes beside them. Each is a stream with one entry that is replaced as
/// a whole. A name has 1 to 254 bytes of UTF-8.
/// </summary>
internal sealed class LogDocuments(WriteAheadLog log) : IDocuments
{
    /// <summary>The first character of a document's stream. No group has such a name.</summary>
    private const char Mark = ':';

    /// <inheritdoc/>
    public Task<DocumentVersion> ReadAsync(string name)
    {
        string stream = StreamOf(name);
        return log.AskAsync(files => files.Find(stream) is { } state ? ContentOf(state) : default);
    }

    /// <inheritdoc/>
    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes)
    {
        string stream = StreamOf(name);
        return log.AskAsync<long?>(files =>
        {
            long current = files.Find(stream)?.Head.Incarnation ?? 0;
            if (current != version)
            {
                return null;
            }

            // Frame numbers only grow, so a removed document never gets an old version again.
            long next = Math.Max(current, files.LastSequence) + 1;
            files.Stage(new StreamChange(stream, new StreamHead(next, 0, default, default, 1, null))
            {
                IsWhole = true,
                Entries = [new[] { new LogEntry(1, 1, TimeSpan.Zero, EntryKind.Command, bytes) }],
            });
            return next;
        });
    }

    /// <inheritdoc/>
    public Task<bool> RemoveAsync(string name, long version)
    {
        string stream = StreamOf(name);
        return log.AskAsync(files =>
        {
            StreamState? state = files.Find(stream);
            if ((state?.Head.Incarnation ?? 0) != version)
            {
                return false;
            }

            if (state is not null)
            {
                files.Stage(new StreamChange(stream, state.Head) { IsRemoval = true });
            }

            return true;
        });
    }

    /// <summary>The names of all documents, in order.</summary>
    public Task<IReadOnlyList<string>> ListAsync() => log.AskAsync<IReadOnlyList<string>>(
        static files => [.. files.Streams.Select(NameOf).OfType<string>().Order(StringComparer.Ordinal)]);

    /// <summary>The name of the document in a stream; null for the disk of a node.</summary>
    internal static string? NameOf(string stream) => stream[0] == Mark ? stream[1..] : null;

    internal static DocumentVersion ContentOf(StreamState state) => state.Log.LastIndex > state.Log.Base.Index
        ? new(state.Head.Incarnation, state.Log[state.Log.LastIndex].Command)
        : throw new StorageDamagedException($"the document {NameOf(state.Name)} has no content");

    private static string StreamOf(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        string stream = Mark + name;
        return Encoding.UTF8.GetByteCount(stream) <= StreamChangeCodec.MaxNameBytes
            ? stream
            : throw new ArgumentException($"'{name}' has more than {StreamChangeCodec.MaxNameBytes - 1} bytes", nameof(name));
    }
}

/// <summary>Small documents by name. Each is written as a whole, and only over the version that the writer has read.</summary>
internal interface IDocuments
{
    /// <summary>Reads a document. A missing one has version 0.</summary>
    Task<DocumentVersion> ReadAsync(string name);

    /// <summary>Writes a document unless another client has changed it meanwhile. It is durable when the task completes.</summary>
    /// <param name="version">The version to replace; 0 for none.</param>
    /// <param name="bytes">The new content. Must not change afterwards.</param>
    /// <returns>The new version, or null if the document had another version.</returns>
    Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes);

    /// <summary>Removes a document unless another client has changed it meanwhile.</summary>
    /// <param name="version">The version to remove; 0 for none.</param>
    /// <returns>False if the document had another version.</returns>
    Task<bool> RemoveAsync(string name, long version);
}

/// <summary>A document as it was read.</summary>
/// <param name="Version">The version. No other content ever has the same one; 0 if the document does not exist.</param>
/// <param name="Bytes">The content.</param>
internal readonly record struct DocumentVersion(long Version, ReadOnlyMemory<byte> Bytes);
