using RaftOrleans.Storage;

namespace RaftOrleans.Simulation;

/// <summary>The data directory of a silo that can keep documents in an engine. The project Search implements it.</summary>
internal interface IStoreDirectory
{
    /// <summary>The time of all calls of the engine so far.</summary>
    TimeSpan Clock { get; }

    IStoreDisk AddDisk(SimulatedDisk disk, IStoreChecks checks);

    /// <summary>Starts a process, or lets it crash.</summary>
    void Follow(bool isUp);

    /// <summary>Runs work that a silo does outside the turns of its nodes. Only such work may call the engine.</summary>
    T Beside<T>(Func<T> work);

    /// <returns>How long the engine has taken for it.</returns>
    TimeSpan Beside(Action work);

    /// <summary>How long a save waits for the engine before it writes.</summary>
    TimeSpan DrawWait();
}

/// <summary>The disk of one node in an <see cref="IStoreDirectory"/>.</summary>
internal interface IStoreDisk
{
    /// <summary>That of the node's latest life; null with the memory engine.</summary>
    StateHome? Home { get; }

    bool IsSetAside { get; }

    /// <summary>What a tool reads from a copy of the directory. Without its store, a disk has no data.</summary>
    PersistentState Durable { get; }

    static bool IsOfStore(Exception error) => error is IOException or StorageDamagedException;

    /// <summary>Begins a life of the node, and moves its state to the engine of the process.</summary>
    /// <param name="failed">Ends that life.</param>
    PersistentState Open(Action<Exception>? failed);

    /// <summary>The life has ended.</summary>
    void Close();

    /// <summary>The content of a snapshot's file, which a write may then contain.</summary>
    Snapshot FileOf(Snapshot snapshot);

    /// <summary>Saves a snapshot beside the log.</summary>
    void Prepare(Snapshot snapshot);

    /// <summary>A write as it reaches the disk.</summary>
    StorageWrite WithFile(StorageWrite write);

    /// <summary>The node has stopped, or has not started, because of its store.</summary>
    void RequireCause(Exception error);

    void Delete();
}

/// <summary>Checks the promises of a group whose nodes can have stores.</summary>
internal interface IStoreChecks
{
    void Stepped(RaftNode node, NodeOutput output);
}
