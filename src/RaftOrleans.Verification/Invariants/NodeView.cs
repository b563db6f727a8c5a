using System.Text.Json.Serialization;

namespace RaftOrleans.Verification;

/// <summary>What <see cref="GroupInvariants"/> reads of a node, which may run in another process.</summary>
internal readonly record struct NodeView(
    NodeId Id, long Term, NodeId VotedFor, Role Role, long CommitIndex, long LastApplied, Membership Membership)
{
    [JsonIgnore]
    public RaftLog Log { get; init; } = null!;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Variant { get; init; }

    public static NodeView Of(RaftNode node) =>
        new(node.Id, node.Term, node.VotedFor, node.Role, node.CommitIndex, node.LastApplied, node.Membership)
        {
            Log = node.Log,
            Variant = node.Options.Variant,
        };
}

/// <summary>What it reads of the output of a step, apart from the messages.</summary>
/// <param name="Installed">The end of a snapshot from the leader.</param>
/// <param name="Snapshot">The end of a snapshot that is written.</param>
internal readonly record struct OutputView(LogPosition? Installed, long TruncateFrom, LogPosition? Snapshot, uint Checksum)
{
    public static OutputView Of(NodeOutput output) =>
        new(output.Installed?.Last, output.Write?.TruncateFrom ?? 0, output.Write?.Snapshot?.Last, output.Write?.Snapshot?.Checksum ?? 0);

    /// <summary>The term and vote that the receiver of a message may rely on for ever.</summary>
    public static HardState PromiseOf(Message message) => message switch
    {
        GuestMessage own => new HardState(own.Term, own.Vote),

        // A PreVote, and the answer that grants one, carry a term that no node has entered.
        RequestVote { IsPreVote: true } or RequestVoteReply { IsPreVote: true, IsGranted: true } => default,
        RequestVote request => new HardState(request.Term, request.From),

        // A hand-made request may name another candidate than the receiver of the answer.
        RequestVoteReply { IsPreVote: false, IsGranted: true, To.IsMember: true } reply => new HardState(reply.Term, reply.To),
        _ => new HardState(message.Term, NodeId.None),
    };
}
