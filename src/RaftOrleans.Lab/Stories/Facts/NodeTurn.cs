namespace RaftOrleans.Lab;

/// <summary>The inputs that a node takes at once, with its remarks and messages, and its state before and after them.</summary>
/// <param name="before">Null if the trace begins with this turn.</param>
internal sealed class NodeTurn(TracedNode? before)
{
    public List<TraceStep> Steps { get; } = [];

    public TracedNode Before => before ?? After;

    public TracedNode After { get; set; } = null!;

    /// <summary>The message among the inputs, the last of several; or null.</summary>
    public TraceMessage? Input { get; set; }

    /// <summary>Whether the input has the same entries, or the same vote, as an earlier one.</summary>
    public bool IsRepeated { get; set; }

    /// <summary>Whether entries that were sent after the input have arrived before it.</summary>
    public bool IsOvertaken { get; set; }

    public TraceStep? Find(string happened) => Steps.Find(step => step.Event == happened);

    public bool Has(string happened) => Find(happened) is not null;

    /// <summary>The arrival of the request that a remark answers; the last one that fits, or null.</summary>
    public TraceStep? ArrivalOf(TraceStep remark, string type) =>
        Steps.FindLast(step => step.Event == TraceEvents.Recv && (step.Message!.Type, step.Message.From) == (type, remark.Peer));
}
