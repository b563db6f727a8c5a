using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>Why the sound files of a silo do not fit one of its starts.</summary>
internal enum Mismatch
{
    None,

    /// <summary>The silo looks for the notes of its disks in another place.</summary>
    Foreign,

    /// <summary>Its program is older than its files.</summary>
    Newer,
}

/// <summary>A node's disk and its shared note, as the library's <see cref="DiskClaim"/> sees them.</summary>
internal sealed class KeptDisk(KeptCluster cluster, KeptNode node, KeptActivation activation) : IClaimedDisk, IDocuments
{
    private readonly KeptSilo _silo = activation.Host.Silo!;

    public long Life => activation.Life.Member is { } member ? Coverage.LifeOf(member.Identity) : Coverage.UnknownLife;

    public async Task<long?> FindLifeAsync()
    {
        await activation.DelayAsync();
        return node.IsDiskLost ? null : Coverage.LifeOf(node.History.Identity);
    }

    public Task KeepOtherLifeAsync() => throw new NotSupportedException("no group of the search is created twice");

    public async Task<bool> IsEmptyAsync()
    {
        await activation.DelayAsync();
        return node.Server.Durable is { HardState.Term: 0, LastIndex: 0 };
    }

    public async Task<bool> OpenAsync(NodeId member)
    {
        await activation.DelayAsync();
        activation.RequireDiskOf(member);
        if (node.IsDiskLost)
        {
            node.CreateDisk();
        }

        return _silo.Mismatch != Mismatch.Newer
            ? true
            : throw new StorageDamagedException("a newer program wrote it") { IsNewerFormat = true };
    }

    /// <summary>Nothing could notice a disk that is lost together with its note.</summary>
    public Task<DocumentVersion> ReadAsync(string name) =>
        AskAsync(() => _silo.Mismatch == Mismatch.Foreign && !node.IsDiskLost ? default : node.Note);

    public Task<long?> WriteAsync(string name, long version, ReadOnlyMemory<byte> bytes) =>
        AskAsync<long?>(() => node.Note.Version == version ? (node.Note = new DocumentVersion(version + 1, bytes)).Version : null);

    public Task<bool> RemoveAsync(string name, long version) => throw new NotSupportedException("a claim removes no note");

    private Task<T> AskAsync<T>(Func<T> effect) => cluster.Calls.AskSharedAsync(_silo, activation.Host.Process, effect);
}
