using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>The parts of the library's storage that protect the data of a simulated silo. A planted bug replaces one.</summary>
internal class StorageDuties
{
    public static readonly StorageDuties Standard = new();

    /// <summary>The files of a directory, as its log gets them.</summary>
    public virtual IStorageFiles Guard(IStorageFiles files) => new OwnFiles(files);

    /// <inheritdoc cref="FormerDisks.PlaceAmong"/>
    public virtual int PlaceAmong(int?[] owners) => FormerDisks.PlaceAmong(owners);

    /// <inheritdoc cref="StateStores.Open"/>
    public virtual (PersistentState State, StorageWrite? Move) Open(StateStores stores, PersistentState disk, StateHome? home) => stores.Open(disk, home);

    public virtual bool Flushes() => true;

    public virtual bool WritesRemovals() => true;

    /// <summary>Whether a sweep counts the disks that are set aside.</summary>
    public virtual bool NamesStoresOfEarlierDisks() => true;
}
