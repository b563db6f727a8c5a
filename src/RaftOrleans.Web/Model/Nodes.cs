using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Web;

/// <summary>What one node says of itself.</summary>
/// <param name="State">Its role, in lower case.</param>
/// <param name="CurrentTerm">Its term.</param>
/// <param name="VotedFor">Who got its vote in this term, or null.</param>
/// <param name="LastApplied">Index of the last applied entry.</param>
/// <param name="LogSize">Index of its last entry.</param>
/// <param name="LeaderId">The leader it knows of, or null.</param>
/// <param name="StateMachine">Its keys and their values, as far as it has applied them; at most as many as one page of the state
/// holds. Of another state machine what it says of its state.</param>
/// <param name="Faults">All faults in force in the group, a line each; absent without faults.</param>
internal sealed record NodeStatusAnswer(
    [property: Numbered] string NodeId,
    string State,
    long CurrentTerm,
    [property: Numbered] string? VotedFor,
    long CommitIndex,
    long LastApplied,
    long LogSize,
    [property: Numbered] string? LeaderId,
    IReadOnlyDictionary<string, JsonElement> StateMachine,
    [property: Numbered(NamesIn.Sentence), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] IReadOnlyList<string>? Faults = null)
{
    /// <summary>Present if the state is only its first page. The route <c>state_machine</c> continues with this as <c>after</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StateMachineNext { get; init; }
}

/// <summary>Says that a node runs.</summary>
/// <param name="Status"><c>healthy</c>.</param>
internal sealed record NodeHealthAnswer(string Status, [property: Numbered] string NodeId);

/// <summary>A RequestVote in the paper's fields.</summary>
/// <param name="Term">The term the election is for.</param>
/// <param name="CandidateId">Who wants the vote.</param>
/// <param name="LastLogIndex">Index of the last entry of the candidate's log; default 0.</param>
/// <param name="LastLogTerm">Its term; default 0.</param>
/// <param name="PreVote">True to ask only whether the vote would be given.</param>
/// <param name="Forced">True to be heard even by a node that hears from a leader; without it such a node is silent.</param>
internal sealed record VoteRequest(
    [Allowed(1, AppendEntriesRequest.Most)] long Term,
    [Node(NodeAttribute.One)] string CandidateId,
    [Allowed(0, AppendEntriesRequest.Most)] long LastLogIndex = 0,
    [Allowed(0, AppendEntriesRequest.Most)] long LastLogTerm = 0,
    bool PreVote = false,
    bool Forced = false);

/// <summary>A node's reply to a RequestVote.</summary>
/// <param name="Term">Its term; in a granted PreVote the term that was asked for.</param>
/// <param name="VoteGranted">Whether it gave, or would give, its vote.</param>
internal sealed record VoteAnswer(long Term, bool VoteGranted, [property: Numbered] string NodeId);

/// <summary>An AppendEntries in the paper's fields.</summary>
/// <param name="Term">The leader's term.</param>
/// <param name="LeaderId">The leader.</param>
/// <param name="PrevLogIndex">Index of the entry just before the new ones; default 0.</param>
/// <param name="PrevLogTerm">Its term; default 0.</param>
/// <param name="Entries">The new entries; none for a heartbeat.</param>
/// <param name="LeaderCommit">The leader's commit index; default 0.</param>
internal sealed record AppendEntriesRequest(
    [Allowed(1, AppendEntriesRequest.Most)] long Term,
    [Node(NodeAttribute.One)] string LeaderId,
    [Allowed(0, AppendEntriesRequest.Most)] long PrevLogIndex = 0,
    [Allowed(0, AppendEntriesRequest.Most)] long PrevLogTerm = 0,
    IReadOnlyList<EntryRequest>? Entries = null,
    [Allowed(0, AppendEntriesRequest.Most)] long LeaderCommit = 0)
{
    /// <summary>The highest index and term of hand-made messages. No real one comes near it, and the sum of two cannot overflow.</summary>
    public const long Most = long.MaxValue / 4;
}

/// <summary>An entry of a hand-made AppendEntries. Its index follows from its place.</summary>
/// <param name="Command">Its operation; a no-op without one.</param>
/// <param name="Index">Its index, to be checked against its place.</param>
internal sealed record EntryRequest(
    [Allowed(1, AppendEntriesRequest.Most)] long Term,
    CommandBody? Command = null,
    [Allowed(1, AppendEntriesRequest.Most)] long? Index = null);

/// <summary>A node's reply to an AppendEntries.</summary>
/// <param name="Success">Whether its log matched.</param>
/// <param name="MatchIndex">On success the index up to which its durable log is known to equal the sender's; otherwise null.</param>
/// <param name="ConflictIndex">On failure the first index it holds of the term that did not match, or the one after its log's end.</param>
/// <param name="ConflictTerm">On failure the term that did not match; 0 where its log is too short.</param>
internal sealed record AppendEntriesAnswer(
    long Term, bool Success, [property: Numbered] string NodeId, long? MatchIndex, long? ConflictIndex, long? ConflictTerm);
