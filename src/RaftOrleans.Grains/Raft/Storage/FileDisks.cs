using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RaftOrleans.Grains;

/// <summary>The disks of nodes in the write-ahead log of this silo, and what the silos know together of all disks.</summary>
/// <param name="shared">Storage that all silos can read and that outlives each of them.</param>
/// <param name="isComplete">Whether the storage has a note of every disk; see <see cref="ClusterDocuments"/>.</param>
internal sealed partial class FileDisks(WriteAheadLog log, IDocuments shared, ILocalSiloDetails silo, bool isComplete = true)
{
    /// <summary>Disks that are opened at a time. Thousands of questions to the shared storage would time out together, again and again.</summary>
    public const int MostOpenings = 128;

    private readonly AsyncGate _openings = new(MostOpenings);

    /// <summary>Null with the memory engine.</summary>
    public StateStores? Stores { get; init; }

    /// <summary>Says why the silo has no room for so many bytes of one storage group, or returns null.</summary>
    public Func<string, long, string?>? FindLack { get; init; }

    /// <summary>Reads <see cref="GroupRecord.History"/> of a group. Without it, no disk with data is deleted.</summary>
    public Func<string, Task<CopyHistory>> HistoryOf { get; init; } = static _ => Task.FromResult(CopyHistory.AllOf(Coverage.UnknownLife));

    public ILogger Logger { get; init; } = NullLogger.Instance;

    public DeletedLives Deleted { get; } = new(shared);

    /// <summary>Whether a group, or the disk of one of its nodes, has states of grains. Evidence does not count.</summary>
    public static bool IsOfStorage(string name) => name.StartsWith(ProviderNames.StoragePrefix, StringComparison.Ordinal) && !name.Contains('@', StringComparison.Ordinal);

    /// <returns>Null if the group keeps its state in memory.</returns>
    public StateHome? NewHome(string group, string? machine, bool isScratch = false) =>
        IsOfStorage(group) && machine == StateMachineRegistry.Documents ? Stores?.NewHome(isScratch) : null;

    /// <param name="member">Which member it is: how often it has lost its disk.</param>
    /// <param name="moving">See <see cref="FileNodeStorage.Moving"/>.</param>
    public INodeStorage Of(
        string node, int member, StateHome? home = null, Action<long>? moving = null, long life = 0) => new RememberedDisk(
        new FileNodeStorage(log, node, member) { Home = home, Moving = moving, Life = life, Kept = ReportKept },
        new DiskClaim(shared, node, new DiskNote(member, log.Id), isComplete, LifecycleRules.Correct),
        this,
        node,
        _openings);

    /// <summary>A disk of which the other silos know nothing.</summary>
    public FileNodeStorage Plain(string node, int member, StateHome? home = null, long life = 0) =>
        new(log, node, member) { Home = home, Life = life };

    /// <summary>Deletes the disks of the members up to this one. A disk that the group does not cover is kept instead.</summary>
    public async Task DropAsync(string node, int member)
    {
        (string group, _) = GrainKeys.Parse(node);
        await new FileNodeStorage(log, node) { Kept = ReportKept }.ClearAsync(lastOwner: member, await HistoryOf(group));
    }

    /// <summary>Deletes the disks of a node whose group was deleted while this silo was away.</summary>
    public async Task DropDeletedAsync(string node)
    {
        (string group, _) = GrainKeys.Parse(node);
        await new FileNodeStorage(log, node) { Kept = ReportKept }.ClearLivesAsync(await Deleted.ReadAsync(group));
    }

    /// <summary>The disk of a member, also if it is set aside; empty if this silo has none.</summary>
    public Task<PersistentState> ReadAsync(string node, int member) => new FileNodeStorage(log, node, member).ReadOwnAsync();

    /// <summary>Deletes the note of a former member's disk. A later group with the same name would miss that disk.</summary>
    public async Task ForgetAsync(string node, int member)
    {
        DocumentVersion found = await shared.ReadAsync(DiskNote.NameOf(node));
        if (DiskNote.Parse(found)?.Member <= member)
        {
            await shared.RemoveAsync(DiskNote.NameOf(node), found.Version);
        }
    }

    /// <summary>Says which silo has this log. A silo may have another name than when the disks of its nodes were made.</summary>
    public async Task AnnounceAsync()
    {
        DocumentVersion found = await shared.ReadAsync(NameOf(log.Id));
        if (found.Version == 0 || Encoding.UTF8.GetString(found.Bytes.Span) != silo.Name)
        {
            await shared.WriteAsync(NameOf(log.Id), found.Version, Encoding.UTF8.GetBytes(silo.Name));
        }
    }

    /// <summary>Whether a log has ever belonged to this cluster.</summary>
    public async Task<bool> KnowsAsync(Guid other) => (await shared.ReadAsync(NameOf(other))).Version != 0;

    /// <returns>Its name, or null where there is no such disk, or it is not known where.</returns>
    public async Task<string?> FindSiloAsync(string node, int member)
    {
        DiskNote? note = await DiskNote.ReadAsync(shared, node);
        if (note?.Log is not { } place || note.Member < member)
        {
            return null;
        }

        if (place == log.Id)
        {
            return silo.Name;
        }

        DocumentVersion found = await shared.ReadAsync(NameOf(place));
        return found.Version == 0 ? null : Encoding.UTF8.GetString(found.Bytes.Span);
    }

    /// <summary>The document with the name of the silo that has a log.</summary>
    public static string NameOf(Guid log) => $"log/{log:N}";

    private void ReportKept(string disk) => LogKept(Logger, disk, log.Path);

    [LoggerMessage(Level = LogLevel.Warning, Message =
        "A disk may have data that its group lacks, so it is kept as {Disk}. To see or delete it, run: raft kept {Directory}")]
    public static partial void LogKept(ILogger logger, string disk, string directory);
}

/// <summary>A node's disk in the files of one silo, which opens only through a <see cref="DiskClaim"/>.</summary>
internal sealed class RememberedDisk(FileNodeStorage disk, DiskClaim claim, FileDisks all, string node, AsyncGate openings)
    : INodeStorage, IClaimedDisk
{
    public long Incarnation => disk.Incarnation;

    public FileNodeStorage File => disk;

    public long Life => disk.Life;

    public Task<PersistentState> OpenAsync() => openings.RunAsync(() => claim.OpenAsync(this, disk.OpenAsync), CancellationToken.None);

    public async Task<long?> FindLifeAsync()
    {
        long? life = await disk.FindLifeAsync();
        if (life is null or Coverage.UnknownLife || life == Life)
        {
            return life;
        }

        await all.DropDeletedAsync(node);
        return await disk.FindLifeAsync();
    }

    public Task KeepOtherLifeAsync() => disk.KeepOtherLifeAsync();

    public async Task<bool> IsEmptyAsync() => await disk.PeekAsync() == default;

    public Task WriteAsync(StorageBatch batch) => disk.WriteAsync(batch);

    public Task PrepareAsync(Snapshot snapshot) => disk.PrepareAsync(snapshot);

    public Task<(HardState HardState, long LastIndex)> PeekAsync() => disk.PeekAsync();

    public Task<PersistentState> ReadAsync() => disk.ReadAsync();

    public async Task ClearAsync()
    {
        await all.ForgetAsync(node, member: int.MaxValue);
        await all.DropAsync(node, member: int.MaxValue);
    }
}
