namespace RaftOrleans.Core;

/// <summary>What the details of an event say, as fields. Each kind of event has only some of them.</summary>
internal sealed record EventFacts
{
    public static readonly EventFacts None = new();

    /// <summary>What happened, in words, without reason and place.</summary>
    public string? What { get; init; }

    /// <summary>The node's role after its step.</summary>
    public Role? Role { get; init; }

    public NodeId Peer { get; init; }

    public TraceReason? Reason { get; init; }

    /// <summary>The sides of a partition.</summary>
    public IReadOnlyList<IReadOnlyList<NodeId>>? Sides { get; init; }

    public NodeId Isolated { get; init; }

    /// <summary>How often a process that starts has started before.</summary>
    public long Restarts { get; init; }

    /// <summary>Where and with which log a process starts, in words.</summary>
    public string? Place { get; init; }

    /// <summary>The sentence that a host has made of the other facts for its console.</summary>
    public string? Story { get; init; }

    internal bool IsElectionTimeout => Reason?.Code == TraceCode.ElectionTimeout;

    internal string? ReasonName => Reason?.Code.ToString();

    /// <summary>Whether a kind of step has facts. The others are only shown, and some come thousands of times a second.</summary>
    public static bool ExistFor(TraceKind kind) => kind is TraceKind.RoleChanged or TraceKind.TermChanged or TraceKind.ElectionStarted
        or TraceKind.VoteGranted or TraceKind.VoteRefused or TraceKind.VoteReceived or TraceKind.AppendRefused or TraceKind.TransferEnded;
}

/// <summary>A change of the network in a trace.</summary>
/// <param name="Nodes">The nodes that are cut off, or the two ends of a link.</param>
/// <param name="Text">The sides of a partition, the faults of a link, or an unknown change.</param>
internal sealed record NetworkNote(NetworkChange Change, IReadOnlyList<string> Nodes, string Text = "")
{
    public bool IsOfLink => Change >= NetworkChange.Cut;

    public bool IsRepair => Change is NetworkChange.Restored or NetworkChange.Released or NetworkChange.Undisturbed;
}

/// <summary>The changes of the whole network, then those of one link.</summary>
internal enum NetworkChange
{
    Other,
    Healed,
    CutOff,
    Partitioned,
    Cut,
    Restored,
    Clogged,
    Released,
    Disturbed,
    Undisturbed,
}
