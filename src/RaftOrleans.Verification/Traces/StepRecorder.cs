using System.Runtime.CompilerServices;

namespace RaftOrleans.Verification;

/// <summary>
/// Creates the steps of a trace from what a host sees: the inputs of a node, its remarks, and its messages. Both worlds use it, so their
/// traces have the same form. The sink gets the steps in order.
/// </summary>
/// <remarks>The object of a message identifies it within a process, so its number needs no extra field.</remarks>
internal sealed class StepRecorder(Action<TraceStep> sink)
{
    private readonly ConditionalWeakTable<Message, object> _ids = [];
    private readonly ConditionalWeakTable<RaftNode, Recorded> _recorded = [];
    private long _lastId;

    /// <summary>Records an input of a node.</summary>
    /// <param name="time">When, by the world's clock.</param>
    /// <param name="node">The node, in its state after the input.</param>
    /// <param name="happened">One of <see cref="TraceEvents"/>.</param>
    /// <param name="message">The received message, or null.</param>
    /// <param name="why">Details in words, or null.</param>
    public void Met(TimeSpan time, RaftNode node, string happened, Message? message = null, string? why = null)
    {
        ArgumentNullException.ThrowIfNull(node);
        Record(time, node.Id, node, happened, message, why);
    }

    /// <summary>Records a node's remarks on its last input.</summary>
    public void Followed(TimeSpan time, RaftNode node, IReadOnlyList<TraceEvent> remarks)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(remarks);
        foreach (TraceEvent remark in remarks)
        {
            (LogTerms? terms, Membership? members) = ChangesOf(node);
            sink(new TraceStep
            {
                Time = time,
                Node = node.Id,
                Event = remark.Kind switch
                {
                    TraceKind.RoleChanged when remark.Role == Role.Leader => TraceEvents.Leader,
                    TraceKind.RoleChanged => TraceEvents.Role,
                    TraceKind.Committed => TraceEvents.Commit,
                    _ => remark.Kind.ToString(),
                },
                State = TraceState.Of(node),
                Peer = remark.Peer,
                Index = remark.Index,
                Why = remark.Reason.Length == 0 ? null : remark.Reason,
                Cause = remark.Cause,
                Terms = terms,
                Members = members,
            });
        }
    }

    /// <summary>Records that a node sends a message.</summary>
    public void Sent(TimeSpan time, RaftNode node, Message message) => Met(time, node, TraceEvents.Send, message);

    /// <summary>Records that one more copy of a message will arrive, or one less.</summary>
    /// <param name="at">The node where it happens: the sender, or the receiver that the message does not reach.</param>
    /// <param name="node">The process of that node; null if none runs.</param>
    /// <param name="happened"><see cref="TraceEvents.Dup"/> or <see cref="TraceEvents.Drop"/>.</param>
    public void Disturbed(TimeSpan time, NodeId at, RaftNode? node, string happened, Message message, string? why) =>
        Record(time, at, node, happened, message, why);

    /// <summary>Records an action on a node or on the network.</summary>
    /// <param name="node">The node, or <see cref="NodeId.None"/>.</param>
    /// <param name="happened">One of <see cref="TraceEvents"/>.</param>
    public void Done(TimeSpan time, NodeId node, string happened, string? why = null) => sink(new TraceStep
    {
        Time = time,
        Node = node,
        Event = happened,
        Why = why,
    });

    /// <summary>Records a change of faults, with its <see cref="TraceStep.Faults"/>.</summary>
    /// <inheritdoc cref="Done"/>
    public void Changed(TimeSpan time, NodeId node, string happened, string why, bool isFaulty, string faults) =>
        sink(new TraceStep { Time = time, Node = node, Event = happened, Why = why, IsFaulty = isFaulty, Faults = faults });

    private void Record(TimeSpan time, NodeId at, RaftNode? node, string happened, Message? message, string? why)
    {
        (LogTerms? terms, Membership? members) = node is null ? default : ChangesOf(node);
        sink(new TraceStep
        {
            Time = time,
            Node = at,
            Event = happened,
            State = node is null ? null : TraceState.Of(node),
            Message = message is null ? null : TraceMessage.Of(message, IdOf(message)),
            Why = why,
            Terms = terms,
            Members = members,
        });
    }

    /// <summary>Traces cross silos, and would double in size if every step repeated these.</summary>
    private (LogTerms? Terms, Membership? Members) ChangesOf(RaftNode node)
    {
        Recorded last = _recorded.GetOrCreateValue(node);
        (LogTerms? terms, Membership? members) = (last.Terms, last.Members);
        (last.Terms, last.Members) = (node.Log.Terms(terms), node.Membership);
        return (NewOrNull(terms, last.Terms), NewOrNull(members, last.Members));

        static T? NewOrNull<T>(T? before, T now)
            where T : class => ReferenceEquals(before, now) ? null : now;
    }

    private long IdOf(Message message) => (long)_ids.GetValue(message, _ => (object)Interlocked.Increment(ref _lastId));

    private sealed class Recorded
    {
        public LogTerms? Terms { get; set; }

        public Membership? Members { get; set; }
    }
}

/// <summary>The receivers of a group's steps: one trace, and any number of temporary followers. Any thread may use it.</summary>
internal sealed class StepSinks
{
    private readonly Lock _lock = new();
    private Action<TraceStep>? _trace;
    private Action<TraceStep>? _followers;
    private volatile Action<TraceStep>? _all;

    /// <summary>Whether there are no receivers, so that no steps are needed.</summary>
    public bool IsEmpty => _all is null;

    /// <summary>Passes a step to all receivers.</summary>
    public void Tell(TraceStep step) => _all?.Invoke(step);

    /// <summary>Starts a trace, or ends it with null.</summary>
    public void SetTrace(Action<TraceStep>? sink) => Change(() => _trace = sink);

    /// <summary>Adds a follower. Returns whether there was no receiver before.</summary>
    public bool Add(Action<TraceStep> sink)
    {
        bool wasEmpty = IsEmpty;
        Change(() => _followers += sink);
        return wasEmpty;
    }

    /// <summary>Removes a follower.</summary>
    public void Remove(Action<TraceStep> sink) => Change(() => _followers -= sink);

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            _all = _trace + _followers;
        }
    }
}
