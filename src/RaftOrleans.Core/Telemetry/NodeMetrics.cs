namespace RaftOrleans.Core;

/// <summary>Measures one life of a node's process from the node's output. The host shows it every output, one at a time.</summary>
/// <remarks>
/// Times are taken for each write with new entries, because under load one write holds hundreds. The disk's time follows from the node's
/// durable index.
/// </remarks>
internal sealed class NodeMetrics
{
    /// <summary>Most writes that are followed at a time; while there is no quorum they pile up. Of more, times are not measured.</summary>
    private const int MaxFollowed = 4_096;

    private static readonly string[] MessageKinds =
    [
        "AppendEntries", "AppendEntriesReply", "PreVote", "RequestVote", "RequestVoteReply", "ReadIndexRequest", "ReadIndexReply",
        "InstallSnapshot", "InstallSnapshotReply", "TimeoutNow",
    ];

    private static readonly KeyValuePair<string, object?> Append = new(RaftMeter.Stage, "append");
    private static readonly KeyValuePair<string, object?> Replicate = new(RaftMeter.Stage, "replicate");
    private static readonly KeyValuePair<string, object?> Apply = new(RaftMeter.Stage, "apply");

    private readonly KeyValuePair<string, object?> _group;
    private readonly KeyValuePair<string, object?> _node;
    private readonly Queue<(long LastIndex, TimeSpan At)> _unsynced = new();
    private readonly Queue<(long LastIndex, TimeSpan At)> _uncommitted = new();
    private readonly int[] _sent = new int[MessageKinds.Length];
    private TimeSpan? _lastSync;
    private Role _role;
    private bool _isAsleep;

    /// <summary>Begins to measure a node that has just started.</summary>
    public NodeMetrics(string group, NodeId node)
    {
        _group = new(RaftMeter.Group, group);
        _node = new(RaftMeter.Node, node.WithoutIncarnation().ToString());
        Attributes = [_group, _node];
        RaftMeter.Add(this);
    }

    internal IReadOnlyList<KeyValuePair<string, object?>> Attributes { get; }

    /// <summary>Its term. This and the others below are read by other threads.</summary>
    internal long Term { get; private set; }

    /// <summary>Its role, and whether it sleeps.</summary>
    internal (Role Role, bool IsAsleep) State => (_role, _isAsleep);

    /// <summary>Whether it reports that copies differ.</summary>
    internal bool HasDifference { get; private set; }

    internal long Sessions { get; private set; }

    /// <summary>Messages with entries that its followers have not acknowledged.</summary>
    internal long Inflight { get; private set; }

    /// <summary>Bytes of commands that it holds uncommitted as the leader.</summary>
    internal long UncommittedBytes { get; private set; }

    /// <summary>The node has taken inputs and drawn the consequences.</summary>
    /// <param name="output">The node's output.</param>
    /// <param name="began">When it began to draw them, by any clock that does not go back.</param>
    /// <param name="now">When it was done, by the same clock; the same time where the world's time stands still meanwhile.</param>
    public void Stepped(RaftNode node, NodeOutput output, TimeSpan began, TimeSpan now)
    {
        TelemetryListeners.Call((this, node, output.Write, began, now), static step => step.Item1.MeasureWrites(step.node, step.Write, step.began, step.now));
        _isAsleep = node.IsAsleep;
        HasDifference = node.CopyDifference is not null;
        if (!RaftMeter.IsListenedTo)
        {
            _role = node.Role;
            return;
        }

        Term = node.Term;
        Sessions = node.Sessions;
        UncommittedBytes = node.UncommittedBytes;
        Inflight = 0;
        if (node.Role == Role.Leader)
        {
            foreach (FollowerProgress follower in node.Followers)
            {
                Inflight += follower.Inflight;
            }
        }

        TelemetryListeners.Call((this, node.Role, output), static step => step.Item1.Count(step.Role, step.output));
        _role = node.Role;
    }

    /// <summary>How long the disk took for the last entries, or has taken so far for unwritten ones.</summary>
    /// <param name="now">Now, by the clock of the steps.</param>
    /// <returns>Null before the first entry.</returns>
    public TimeSpan? SyncTime(TimeSpan now)
    {
        TimeSpan? waiting = _unsynced.TryPeek(out (long LastIndex, TimeSpan At) oldest) ? now - oldest.At : null;
        return waiting > _lastSync || _lastSync is null ? waiting : _lastSync;
    }

    /// <summary>The process is over.</summary>
    public void End() => RaftMeter.Remove(this);

    private void Count(Role role, NodeOutput output)
    {
        if (role == Role.Leader && _role != Role.Leader)
        {
            RaftMeter.LeaderChanges.Add(1, _group, _node);
        }

        CountTrace(output.Trace);
        CountMessages(output.Messages);
        if (output.Applied.Count > 0)
        {
            RaftMeter.Applied.Add(output.Applied.Count, _group, _node);
        }
    }

    private void CountTrace(List<TraceEvent> trace)
    {
        foreach (TraceEvent step in trace)
        {
            switch (step.Kind)
            {
                case TraceKind.ElectionStarted:
                    RaftMeter.Elections.Add(1, _group, _node);
                    break;
                case TraceKind.SnapshotTaken:
                    CountSnapshot("taken");
                    break;
                case TraceKind.SnapshotSent:
                    CountSnapshot("sent");
                    break;
                case TraceKind.SnapshotInstalled:
                    CountSnapshot("installed");
                    break;
                case TraceKind.SnapshotFailed:
                    CountSnapshot("failed");
                    break;
            }
        }

        void CountSnapshot(string what) => RaftMeter.Snapshots.Add(1, _group, _node, new(RaftMeter.Kind, what));
    }

    private void CountMessages(List<Message> messages)
    {
        if (messages.Count == 0)
        {
            return;
        }

        foreach (Message message in messages)
        {
            _sent[KindOf(message)]++;
            if (message is AppendEntries { Entries.Length: var entries and > 0 })
            {
                RaftMeter.AppendEntries.Record(entries, _group, _node);
            }
        }

        for (int kind = 0; kind < _sent.Length; kind++)
        {
            if (_sent[kind] > 0)
            {
                RaftMeter.Messages.Add(_sent[kind], _group, _node, new(RaftMeter.Kind, MessageKinds[kind]));
                _sent[kind] = 0;
            }
        }
    }

    private static int KindOf(Message message) => message switch
    {
        Consensus.AppendEntries => 0,
        AppendEntriesReply => 1,
        RequestVote { IsPreVote: true } => 2,
        RequestVote => 3,
        RequestVoteReply => 4,
        ReadIndexRequest => 5,
        ReadIndexReply => 6,
        InstallSnapshot => 7,
        InstallSnapshotReply => 8,
        _ => 9,
    };

    private void MeasureWrites(RaftNode node, StorageWrite? write, TimeSpan began, TimeSpan now)
    {
        bool leads = node.Role == Role.Leader;
        while (_unsynced.TryPeek(out (long LastIndex, TimeSpan At) oldest) && oldest.LastIndex <= node.DurableIndex)
        {
            _unsynced.Dequeue();
            _lastSync = began - oldest.At;
            double seconds = _lastSync.Value.TotalSeconds;
            RaftMeter.SyncDuration.Record(seconds, _group, _node);
            if (leads)
            {
                RaftMeter.CommitDuration.Record(seconds, _group, _node, Append);
            }
        }

        while (leads && _uncommitted.TryPeek(out (long LastIndex, TimeSpan At) oldest) && oldest.LastIndex <= node.CommitIndex)
        {
            _uncommitted.Dequeue();
            RaftMeter.CommitDuration.Record((began - oldest.At).TotalSeconds, _group, _node, Replicate);
            RaftMeter.CommitDuration.Record((now - began).TotalSeconds, _group, _node, Apply);
        }

        if (!leads || write is { TruncateFrom: > 0 })
        {
            // Entries that a leader of another term commits do not count as commits of this one.
            _uncommitted.Clear();
        }

        if (write is { TruncateFrom: > 0 })
        {
            _unsynced.Clear();
        }

        if (write is { Entries.Count: > 0 } && _unsynced.Count < MaxFollowed && _uncommitted.Count < MaxFollowed)
        {
            long lastIndex = write.Entries[^1].Span[^1].Index;
            _unsynced.Enqueue((lastIndex, now));
            if (leads)
            {
                _uncommitted.Enqueue((lastIndex, now));
            }
        }
    }
}
