namespace RaftOrleans.Verification;

/// <summary>
/// What has passed between a leader and one member, and the rules of their exchange (paper, section 5.3; dissertation, section 10.2.2).
/// </summary>
internal sealed class PeerChecks(AuditedNode leader, NodeId id)
{
    private readonly Queue<(long Last, long Bytes)> _inFlight = new();

    /// <summary>The end of the leader's log before it was elected, or before it added the member.</summary>
    private readonly long _lastAtFirst = leader.Before.Log.Index;
    private long _bytesInFlight;

    /// <summary>What the leader said of the member after the previous input.</summary>
    private (ProgressState State, long Next) _said;

    /// <summary>The last entry that the pipeline has carried, or the match that it began with.</summary>
    private long _pipelined;

    /// <summary>Whether a probe with entries has had neither an answer nor a heartbeat interval yet.</summary>
    private bool _isProbing;

    /// <summary>What the member had acknowledged before the latest input.</summary>
    private long _acknowledgedBefore;

    public NodeId Id => id;

    /// <summary>The highest index that it has acknowledged.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>The highest round that it has acknowledged, in replies to messages of this term.</summary>
    public long Round { get; private set; }

    /// <summary>When it last replied in any way.</summary>
    public TimeSpan HeardAt { get; private set; } = TimeSpan.MinValue;

    /// <summary>When it last accepted an append.</summary>
    public TimeSpan AcceptedAt { get; private set; } = TimeSpan.MinValue;

    public TimeSpan SentAt { get; set; } = leader.Now;

    /// <param name="reply">A reply of this term.</param>
    public void Took(Message reply)
    {
        HeardAt = leader.Now;

        // A refusal without a hint rejects a message of an earlier term, whose round says nothing of this one.
        (long index, long round) = reply switch
        {
            AppendEntriesReply { IsSuccess: true } success => (success.Index, success.Round),
            AppendEntriesReply { Conflict.Index: > 0 } refusal => (-1, refusal.Round),
            InstallSnapshotReply piece => (piece.IsInstalled ? piece.Last.Index : -1, piece.Round),
            _ => (-1, 0),
        };
        (Acknowledged, Round) = (Math.Max(Acknowledged, index), Math.Max(Round, round));
        if (reply is AppendEntriesReply { IsSuccess: true })
        {
            AcceptedAt = leader.Now;
        }

        while (_inFlight.TryPeek(out (long Last, long Bytes) first) && first.Last <= index)
        {
            _bytesInFlight -= _inFlight.Dequeue().Bytes;
        }
    }

    /// <summary>Compares what the leader says of the member after an input.</summary>
    public void Compare(Progress said)
    {
        if (said.MatchIndex > Acknowledged || (said.MatchIndex < Acknowledged && !said.HasForgotten))
        {
            leader.Report(
                "match index",
                $"{id} has acknowledged {Acknowledged} entries in term {leader.After.Term}",
                $"{leader.Id} counts {said.MatchIndex}");
        }

        if (leader.Taken is AppendEntriesReply { IsSuccess: false, Conflict.Index: > 0 } refusal && refusal.From == id
            && refusal.Term == leader.After.Term && refusal.Index > Acknowledged && _said == (ProgressState.Probe, refusal.Index + 1))
        {
            CheckBackOff(refusal, said.NextIndex);
        }

        CheckState(said);
        _acknowledgedBefore = Acknowledged;

        // A leader that probes or sends a snapshot has given up what was in flight.
        if (said.State != ProgressState.Replicate)
        {
            _inFlight.Clear();
            _bytesInFlight = 0;
        }

        _said = (said.State, said.NextIndex);
    }

    public void Sent(AppendEntries append)
    {
        long bytes = 0;
        foreach (LogEntry entry in append.Entries.Span)
        {
            bytes += entry.Command.Length;
        }

        RaftOptions options = leader.Options;
        if (append.Entries.Length > options.MaxEntriesPerMessage || (append.Entries.Length > 1 && bytes > options.MaxBytesPerMessage))
        {
            leader.Report("in flight", "the options limit the entries and bytes of a message", $"{append} has {bytes} bytes");
        }

        if (append.Entries.IsEmpty || leader.After.Role != Role.Leader)
        {
            return;
        }

        if (_said.State != ProgressState.Replicate)
        {
            CheckProbe(append);
            return;
        }

        if (append.Previous.Index != Math.Max(_pipelined, Acknowledged))
        {
            leader.Report("pipeline", $"{id} has been sent the entries up to {_pipelined}, and has refused none", $"it gets {append}");
        }

        _pipelined = append.Previous.Index + append.Entries.Length;
        _inFlight.Enqueue((append.Previous.Index + append.Entries.Length, bytes));
        _bytesInFlight += bytes;
        if (_inFlight.Count > options.MaxInflightMessages || (_inFlight.Count > 1 && _bytesInFlight > options.MaxInflightBytes))
        {
            leader.Report(
                "in flight", $"the limits are {options.MaxInflightMessages} messages and {options.MaxInflightBytes} bytes", InFlight());
        }
    }

    /// <summary>Compares what the leader says of the member after its turn.</summary>
    public void Stepped(Progress said)
    {
        if (said.Inflight != _inFlight.Count || said.InflightBytes != _bytesInFlight)
        {
            leader.Report("in flight", InFlight(), $"it counts {said.Inflight} with {said.InflightBytes} bytes");
        }

        long next = Math.Max(_pipelined, Acknowledged) + 1;
        if (said.State == ProgressState.Replicate && next <= leader.After.Log.Index && HasRoomFor(next, said.Retries))
        {
            leader.Report("in flight", $"{id} has not been sent entry {next}, and there is room for it", InFlight());
        }
    }

    /// <summary>After a loss, a leader may pause, and then try one message at a time.</summary>
    private bool HasRoomFor(long index, Retries retries)
    {
        if (_inFlight.Count == 0)
        {
            return !retries.IsPausing;
        }

        return !retries.IsOnTrial && _inFlight.Count < leader.Options.MaxInflightMessages
            && _bytesInFlight + leader.Group.Logs.Cut(leader.After.Log, index).Entry!.Command.Length <= leader.Options.MaxInflightBytes;
    }

    /// <summary>A leader pipelines as soon as it knows where the logs match, and stops only when it has to.</summary>
    private void CheckState(Progress said)
    {
        bool hasReplied = leader.Taken?.From == id;
        bool hasRefused = hasReplied && leader.Taken is AppendEntriesReply { IsSuccess: false } refusal && refusal.Index > Acknowledged;
        _isProbing &= !hasReplied && leader.Source != InputSource.Timer;
        string? wrong = (_said.State, said.State) switch
        {
            (ProgressState.Replicate, ProgressState.Probe) when !hasRefused && !said.HasForgotten => "stops its pipeline without a refusal",
            (ProgressState.Probe, ProgressState.Probe) when Acknowledged > _acknowledgedBefore => "still probes",
            (not ProgressState.Snapshot, ProgressState.Snapshot) when said.NextIndex > leader.After.Base =>
                $"sends a snapshot although it has entry {said.NextIndex}",
            (_, ProgressState.Snapshot) when Acknowledged >= said.Transfer!.Snapshot.Last.Index => "still sends its snapshot",
            _ => null,
        };
        if (wrong is not null)
        {
            leader.Report("pipeline", $"{id} has acknowledged {Acknowledged} of {leader.After.Log.Index} entries", $"{leader.Id} {wrong}");
        }

        if (_said.State != ProgressState.Replicate)
        {
            _pipelined = Acknowledged;
        }
    }

    private void CheckProbe(AppendEntries append)
    {
        if (_isProbing)
        {
            leader.Report("probe", $"{id} has not answered the last probe, and no heartbeat is due", $"it gets {append}");
        }
        else if (HeardAt == TimeSpan.MinValue && append.Previous.Index < _lastAtFirst)
        {
            leader.Report("probe", $"{leader.Id} has to begin at the end of its log, after entry {_lastAtFirst}", $"it sends {append}");
        }

        _isProbing = true;
    }

    private string InFlight() => $"{leader.Id} has {_inFlight.Count} unacknowledged messages to {id} with {_bytesInFlight} bytes";

    private void CheckBackOff(AppendEntriesReply refusal, long next)
    {
        long shared = refusal.Conflict.Term == 0 ? 0 : leader.After.Log.LastIndexOf(refusal.Conflict.Term);
        long highest = Math.Max(Acknowledged + 1, Math.Min(refusal.Index, Math.Max(refusal.Conflict.Index, shared + 1)));
        long lowest = Math.Min(refusal.Index, shared == 0 ? refusal.Conflict.Index : Math.Min(refusal.Conflict.Index, shared + 1));
        if (next > highest || next < lowest)
        {
            leader.Report("back off", $"{leader.Id} has taken {refusal}", $"it continues with entry {next} instead of {highest}");
        }
    }
}
