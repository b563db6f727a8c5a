namespace RaftOrleans;

/// <summary>Where a silo keeps the states of Raft grain storage while it runs. Either way, a write is answered once a majority has it on the disk.</summary>
public enum RaftEngine
{
    /// <summary>All states are in memory.</summary>
    Memory,

    /// <summary>The states are in an embedded RocksDB below <see cref="RaftSiloOptions.Data"/>. It needs the package <c>RaftOrleans.RocksDb</c>.</summary>
    RocksDb,
}
