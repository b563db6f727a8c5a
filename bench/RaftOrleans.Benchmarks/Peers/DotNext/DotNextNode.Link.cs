using System.Net;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace RaftOrleans.Benchmarks;

internal sealed partial class DotNextNode
{
    /// <summary>Calls the handlers of another node directly. It is nested because they are protected.</summary>
    internal sealed class Link(DotNextNode from, DotNextNode to) : IRaftClusterMember, IDisposable
    {
        private IRaftClusterMember.ReplicationState _replication;

        public event Action<ClusterMemberStatusChangedEventArgs> MemberStatusChanged
        {
            add { }
            remove { }
        }

        public EndPoint EndPoint => to.Address;

        public ClusterMemberId Id => to.MemberId;

        public bool IsLeader => from.Leader == this;

        public bool IsRemote => from != to;

        public ClusterMemberStatus Status => ClusterMemberStatus.Available;

        ref IRaftClusterMember.ReplicationState IRaftClusterMember.State => ref _replication;

        private int Version => from.AuditTrail.Version;

        public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token) =>
        IsRemote
            ? await to.PreVoteAsync(from.MemberId, term + 1, lastLogIndex, lastLogTerm, Version, token)
            : Own(term, PreVoteResult.Accepted);

        public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token) => IsRemote
            ? await to.VoteAsync(from.MemberId, term, lastLogIndex, lastLogTerm, Version, token)
            : Own(term, true);

        async Task<Result<ReplicationStatus>> IRaftClusterMember.AppendEntriesAsync<TEntry, TList>(
            long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken token) => IsRemote
            ? await to.AppendEntriesAsync(
                from.MemberId, term, new LogEntryProducer<TEntry>(entries), prevLogIndex, prevLogTerm, commitIndex, Version, token)
            : Own(term, new ReplicationStatus { Result = HeartbeatResult.ReplicatedWithLeaderTerm, LastIndex = prevLogIndex + entries.Count });

        public async Task<Result<HeartbeatResult>> InstallSnapshotAsync(
            long term, IRaftLogEntry snapshot, long snapshotIndex, IDataTransferObject configuration,
            long configurationVersion, CancellationToken token) =>
            IsRemote
                ? await to.InstallSnapshotAsync(from.MemberId, term, snapshot, snapshotIndex, Version, token)
                : Own(term, HeartbeatResult.ReplicatedWithLeaderTerm);

        public Task<long?> SynchronizeAsync(long commitIndex, CancellationToken token) => throw new NotSupportedException();

        public Task<bool> ResignAsync(CancellationToken token) => throw new NotSupportedException();

        public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh = false, CancellationToken token = default) =>
            throw new NotSupportedException();

        public ValueTask CancelPendingRequestsAsync() => default;

        public void Dispose()
        {
        }

        /// <summary>The engine also asks its own node, and expects the transport to agree for it.</summary>
        private static Result<T> Own<T>(long term, T answer) => new() { Term = term, Value = answer };
    }
}
