using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>The bugs that can be planted around stores.</summary>
internal static class EngineBugs
{
    public static IReadOnlyList<LibraryBug> OfNodes { get; } =
    [
        new("store-not-flushed", "a snapshot file names a store that is not flushed", StoreChecks.TrueDamage, new NeverFlushes()),
        new("removals-not-stored", "a snapshot leaves removed documents in the store", StoreChecks.SameBytes, new KeepsRemoved()),
        new("older-store-accepted", "a node starts with a store that ends before its log begins", StoreChecks.WholeStart, new AcceptsOlderStore()),
        new("term-behind-store", "a node starts in an earlier term than the last entry of its store", StoreChecks.WholeStart, new KeepsTerm()),
        new("store-read-in-turn", "a node reads its store between its other steps, and sends no heartbeats meanwhile", StoreChecks.OutsideTurns, new ReadsInTurns()),
        new("log-not-held-back", "a leader drops the entries that follow the snapshot which it is sending", CatchUpRun.CaughtUp, new DropsLog()),
    ];

    public static LibraryBug OfRestores { get; } =
        new("earlier-store-swept", "a sweep deletes the store of a disk that is set aside", StoreChecks.StoreKept, new SweepsEarlierStores());

    private sealed class NeverFlushes : StorageDuties
    {
        public override bool Flushes() => false;
    }

    private sealed class KeepsRemoved : StorageDuties
    {
        public override bool WritesRemovals() => false;
    }

    private sealed class SweepsEarlierStores : StorageDuties
    {
        public override bool NamesStoresOfEarlierDisks() => false;
    }

    private sealed class AcceptsOlderStore : StorageDuties
    {
        public override (PersistentState State, StorageWrite? Move) Open(StateStores stores, PersistentState disk, StateHome? home)
        {
            if (StoreReference.NameIn(disk.Snapshot) is not { } name)
            {
                return stores.Open(disk, home);
            }

            Snapshot anywhere = StoreReference.To(name, new Snapshot(LogPosition.Start, Membership.None, 0, default));
            (PersistentState state, StorageWrite? move) = stores.Open(disk with { Snapshot = anywhere, LogBase = LogPosition.Start }, home);
            return (state with { LogBase = disk.LogBase }, move);
        }
    }

    private sealed class KeepsTerm : StorageDuties
    {
        public override (PersistentState State, StorageWrite? Move) Open(StateStores stores, PersistentState disk, StateHome? home)
        {
            (PersistentState state, StorageWrite? move) = stores.Open(disk, home);
            return (state with { HardState = disk.HardState }, move);
        }
    }

    private sealed class ReadsInTurns : HostDuties
    {
        public override bool KeepsStateWorkOutOfTurns() => false;
    }

    private sealed class DropsLog : SafetyRules
    {
        internal override bool HoldsLogForFollowers() => false;
    }
}
