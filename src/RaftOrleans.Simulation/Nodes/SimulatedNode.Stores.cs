namespace RaftOrleans.Simulation;

/// <content>A node of documents in a silo that can choose an engine. It is hosted as in a real one, also while its state is in memory.</content>
public sealed partial class SimulatedNode
{
    /// <summary>The directory of its silo; null in a run without stores.</summary>
    internal IStoreDirectory? Stores { get; set; }

    /// <summary>Its disk in that directory; null before it has started there.</summary>
    internal IStoreDisk? Stored { get; private set; }

    /// <summary>Whether no other node shares its process and directory.</summary>
    private bool IsSilo => _group.Settings.NewDirectory is not null;

    /// <summary>What its disk gets for the first snapshot of a restored group. It must not run.</summary>
    /// <exception cref="IOException">The engine has failed.</exception>
    internal Snapshot FileOfSeed(Snapshot snapshot)
    {
        if (Stored is not { } stored)
        {
            return snapshot;
        }

        stored.Open(failed: null);
        return Stores!.Beside(() => stored.FileOf(snapshot));
    }

    /// <summary>Its disk is deleted, unless it was set aside.</summary>
    internal void GiveUpStores() => (Stored is { IsSetAside: false } ? Stored : null)?.Delete();

    /// <returns>What it starts with; null if it cannot start.</returns>
    private PersistentState? OpenDisk()
    {
        if ((Stores ??= _group.Settings.NewDirectory?.Invoke()) is not { } directory)
        {
            return _disk.Durable;
        }

        Stored ??= directory.AddDisk(_disk, _group.StoreChecks!);
        try
        {
            directory.Follow(isUp: true);
            return Stored.Open(StopForStore);
        }
        catch (Exception error) when (IStoreDisk.IsOfStore(error))
        {
            StopForStore(error);
            return null;
        }
    }

    /// <summary>The process continues without the node.</summary>
    private void StopForStore(Exception error)
    {
        EndLife();
        Stored!.RequireCause(error);
        Tell(error, FailureSource.Surroundings);
    }

    private sealed partial class Host
    {
        private bool HasStores => server.Stored is not null;

        /// <summary>Does work that may call the engine, and continues when the time of these calls has passed.</summary>
        private void UseStores(Action work, Action then)
        {
            try
            {
                EndAfter(server.Stores!.Beside(work), then);
            }
            catch (Exception error) when (IsOfNode(error))
            {
                Failed("snapshot", error, isDisk: false);
            }
        }

        private void Save(Snapshot snapshot, Action saved) => EndAfter(server.Stores!.DrawWait(), () => UseStores(() => server.Stored!.Prepare(snapshot), saved));
    }
}
