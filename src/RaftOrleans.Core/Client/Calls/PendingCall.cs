namespace RaftOrleans.Core;

/// <summary>A command, request or query from its submission until its caller has the answer. Its client's lock guards it.</summary>
/// <remarks>The caller's continuation may run inside <see cref="Deliver"/>, so that must be the last thing on a thread.</remarks>
internal sealed class PendingCall(CallPump pump) : TaskCompletionSource<ProposalAnswer>, IThreadPoolWorkItem
{
    public ReadOnlyMemory<byte> Command { get; set; }

    /// <summary>The <see cref="VersionFloor"/> that the command names if it writes a document; otherwise null.</summary>
    public long? Floor { get; set; }

    /// <summary>A request other than a command, or null.</summary>
    public LeaderRequest? Request { get; init; }

    public ReadRequest? Query { get; init; }

    /// <summary>Whether an application waits for it. It then also waits for a group that does not exist yet.</summary>
    public bool IsPatient { get; init; }

    /// <summary>Whether a lease depends on it, so that the limit of waiting calls does not apply.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Whether the command goes into the client's own session, or into the next one if that has certainly not applied it.</summary>
    public bool UsesOwnSession { get; init; }

    /// <summary>When to give up, on the client's monotonic clock.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>The parent activity, or null if the call is not traced.</summary>
    public string? Parent { get; set; }

    public SharedSession? Session { get; set; }

    public CommandHeader Header { get; set; }

    public TimeSpan Arrived { get; set; }

    /// <summary>Its place among the open calls; null once it is done.</summary>
    public LinkedListNode<PendingCall>? Place { get; set; }

    /// <summary>The attempt that it waits for; null while it is queued. The answers to earlier attempts still count.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>How many attempts may have applied it: those without a definite answer.</summary>
    public int Unanswered { get; set; }

    /// <summary>How often it was sent again for lack of an answer.</summary>
    public int Repetitions { get; set; }

    /// <summary>Whether a read was sent on from a follower to the leader.</summary>
    public bool IsRedirected { get; set; }

    /// <summary>Whether it has ended without an answer, because its time was up or the client has stopped.</summary>
    public bool IsLate { get; set; }

    /// <summary>The final answer, or until then the latest refusal.</summary>
    public ProposalAnswer Answer { get; set; } = ProposalAnswer.NotLeader(NodeId.None);

    public ReadAnswer Read { get; set; } = new(ReadOutcome.TimedOut, 0, default, NodeId.None);

    public Exception? Failure { get; set; }

    public CancellationTokenRegistration Cancellation { get; set; }

    public bool IsDone => Place is null;

    /// <summary>Whether it may be sent again while its outcome is unknown.</summary>
    public bool MayRepeat => Query is not null || !Header.IsPlain || Request is OpenSessionRequest or KeepSessionAliveRequest or CloseSessionRequest;

    /// <summary>Whether it is a read that any node answers with the latest state.</summary>
    public bool ReadsLatest => Query is { Consistency: ReadConsistency.Linearizable or ReadConsistency.Lease }
        or { Consistency: ReadConsistency.Bounded, MaxAge.Ticks: 0 };

    public CallPump Pump => pump;

    public void Deliver()
    {
        Cancellation.Unregister();
        _ = Failure switch
        {
            null => TrySetResult(Answer),
            OperationCanceledException cancelled => TrySetCanceled(cancelled.CancellationToken),
            _ => TrySetException(Failure),
        };
    }

    void IThreadPoolWorkItem.Execute()
    {
        pump.Delivered();
        Deliver();
    }
}

/// <summary>One call to a node, with the commands, the request or the query in it.</summary>
internal sealed class Attempt(Lane lane, Route route, List<PendingCall> calls, TimeSpan sentAt)
{
    public Lane Lane => lane;

    public Route Route => route;

    public List<PendingCall> Calls => calls;

    public TimeSpan SentAt { get; } = sentAt;

    /// <summary>When it was sent, or was last seen waiting for a narrow link.</summary>
    public TimeSpan LeftAt { get; set; } = sentAt;

    /// <summary>Whether it is a read that goes to the follower on this machine.</summary>
    public bool IsNear { get; init; }

    /// <summary>The round for which it scouts, or null.</summary>
    public LeaderSearch.Round? Round { get; init; }

    /// <summary>Its commands, if it has any.</summary>
    public CommandBatch Batch { get; init; }

    /// <summary>Its weight in the window.</summary>
    public long Bytes { get; init; }

    /// <summary>Its place among the attempts in flight; null once it is answered or written off.</summary>
    public LinkedListNode<Attempt>? Place { get; set; }

    /// <summary>The bytes in flight when it was sent, its own included.</summary>
    public long BytesAhead { get; init; }

    public Task<NodeReply> SendAsync(INodeTransport transport) => calls[0] switch
    {
        { Query: { } query } => transport.ReadAsync(route.Node, query),
        { Request: { } request } call => transport.RequestAsync(route, request, call.Parent),
        _ => transport.ProposeAsync(route, Batch),
    };
}
