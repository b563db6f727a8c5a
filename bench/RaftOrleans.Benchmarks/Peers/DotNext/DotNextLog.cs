using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Strategy = DotNext.Net.Cluster.Consensus.Raft.StateMachine.WriteAheadLog.MemoryManagementStrategy;

namespace RaftOrleans.Benchmarks;

/// <summary>One way to configure the log of a dotNext node.</summary>
internal sealed record DotNextLog(string Name, Func<IPersistentState> Open)
{
    /// <summary>The only log of dotNext without files. It keeps the terms of entries and drops their payloads.</summary>
    public static DotNextLog InMemory { get; } = new("terms only", static () => new ConsensusOnlyState());

    /// <summary>Which is faster depends on the disk and on the number of callers, so both are measured.</summary>
    public static DotNextLog[] InFiles(ScratchDirectory files, int callers)
    {
        return
        [
            With("mapped", Strategy.SharedMemory, chunkKiB: 1024),
            With("direct I/O", Strategy.PrivateMemory, chunkKiB: 64, isDirect: true),
        ];

        DotNextLog With(string name, Strategy strategy, int chunkKiB, bool isDirect = false) => new(name, () => new WriteAheadLog(
            new()
            {
                Location = files.NewPath(),
                MemoryManagement = strategy,
                NoBuffering = isDirect,
                ChunkSize = chunkKiB << 10,
                ConcurrencyLevel = callers + Workload.Nodes,
            },
            new DotNextMachine()));
    }
}
