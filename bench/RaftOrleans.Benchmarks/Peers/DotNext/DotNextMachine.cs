using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using RaftOptions = RaftOrleans.Consensus.RaftOptions;

namespace RaftOrleans.Benchmarks;

/// <summary>Ignores every command, and lets the log compact as often as ours.</summary>
/// <remarks>The empty state machine of dotNext gives its snapshots term 0, which does not match the logs of other nodes.</remarks>
internal sealed class DotNextMachine : IStateMachine
{
    private volatile ISnapshot? _published;
    private ISnapshot? _newest;

    public ISnapshot? Snapshot => _published;

    public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
    {
        if (entry.IsSnapshot)
        {
            _published = _newest = new Position(entry.Index, entry.Term);
        }
        else if (entry.Index % RaftOptions.Default.SnapshotEntries == 0)
        {
            // The log keeps one more period, so that a follower that is slightly behind needs no snapshot.
            _published = _newest;
            _newest = new Position(entry.Index, entry.Term);
        }

        return new(entry.Index);
    }

    public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => default;

    private sealed record Position(long Index, long Term) : ISnapshot
    {
        public bool IsReusable => true;

        public long? Length => 0;

        ValueTask IDataTransferObject.WriteToAsync<TWriter>(TWriter writer, CancellationToken token) => default;
    }
}
