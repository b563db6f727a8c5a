using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Simulation;

/// <summary>
/// A Raft node of your own in the simulated world. It gets one input at a time and returns all that follows from it. It must have no clock, no
/// threads and no randomness but those that the inputs bring; then every run repeats from its seed.
/// </summary>
/// <remarks>
/// Each life of a node begins with a <see cref="GuestStart"/>. What it knew before and did not store is lost then. The world crashes, pauses and slows
/// nodes, cuts links, and loses, repeats and delays messages. What a node tells of itself decides what is checked: nothing, then the answers to its
/// clients; role and term, then that each term has one leader; its log, then all that Raft promises.
/// </remarks>
public interface IGuestNode
{
    /// <summary>Handles an input. An exception ends the run and stands in its result.</summary>
    GuestOutput Handle(GuestInput input);
}

/// <summary>What reaches a node.</summary>
/// <param name="Now">The time by the clock of the node, which never goes back, in milliseconds.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "event")]
[JsonDerivedType(typeof(GuestStart), "start")]
[JsonDerivedType(typeof(GuestTimer), "timer")]
[JsonDerivedType(typeof(GuestReceived), "message")]
[JsonDerivedType(typeof(GuestRequest), "request")]
public abstract record GuestInput([property: JsonPropertyOrder(-1)] double Now)
{
    /// <summary>The time of the world. The node does not get it, because it may know only its own clock.</summary>
    internal TimeSpan RunTime { get; init; }
}

/// <summary>The node starts, for the first time or after a crash.</summary>
/// <param name="Id">Its own name, such as <c>n1</c>.</param>
/// <param name="Nodes">The names of all nodes.</param>
/// <param name="Seed">For its random numbers. It differs with every start.</param>
/// <param name="Disk">What it stored last (<see cref="GuestOutput.Persist"/>); null for an empty disk.</param>
internal sealed record GuestStart(double Now, string Id, IReadOnlyList<string> Nodes, long Seed, JsonElement? Disk) : GuestInput(Now);

/// <summary>The time has come that <see cref="GuestOutput.Wake"/> named.</summary>
internal sealed record GuestTimer(double Now) : GuestInput(Now);

/// <summary>A message of another node has arrived.</summary>
/// <param name="From">The name of its sender.</param>
internal sealed record GuestReceived(double Now, string From, JsonElement Body) : GuestInput(Now);

/// <summary>A client asks for something. The node may answer at any time, or never.</summary>
/// <param name="Id">The number for the answer.</param>
/// <param name="Op"><c>read</c>, <c>write</c>, <c>cas</c>, <c>delete</c> or <c>append</c>.</param>
/// <param name="Value">What to write, or to append to an array.</param>
/// <param name="From">For <c>cas</c>: the value that the key must have; null where it must not exist.</param>
internal sealed record GuestRequest(double Now, long Id, string Op, string Key, JsonElement? Value = null, JsonElement? From = null) : GuestInput(Now);

/// <summary>What a node does after an input, and what it tells of itself. Whatever it leaves out stays as it was.</summary>
public sealed record GuestOutput
{
    /// <summary>Messages to other nodes.</summary>
    public IReadOnlyList<GuestSend> Send { get; init; } = [];

    /// <summary>Answers to clients.</summary>
    public IReadOnlyList<GuestReply> Reply { get; init; } = [];

    /// <summary>When it wants a <see cref="GuestTimer"/> next, by its clock, in milliseconds. A timer that has come needs a new time.</summary>
    public double? Wake { get; init; }

    /// <summary>
    /// Replaces all that it has stored. It gets no further input, and nothing that it sends or answers leaves, until the disk has it.
    /// </summary>
    public JsonElement? Persist { get; init; }

    /// <summary>
    /// How many elements of the stored array <c>log</c> stay, so that <see cref="Persist"/> needs only those after them. Null replaces the whole document.
    /// </summary>
    public int? Keep { get; init; }

    /// <summary><c>follower</c>, <c>candidate</c> or <c>leader</c>.</summary>
    public string? Role { get; init; }

    /// <summary>Its term. With it, <see cref="Vote"/> and <see cref="Leader"/> count, too.</summary>
    public long? Term { get; init; }

    /// <summary>The node that has its vote in this term, or null.</summary>
    public string? Vote { get; init; }

    /// <summary>The leader as far as it knows, or null.</summary>
    public string? Leader { get; init; }

    /// <summary>Index of the last entry that it knows to be committed. The first entry has index 1.</summary>
    public long? Commit { get; init; }

    /// <summary>Its log, or the end of it that has changed.</summary>
    public GuestLog? Log { get; init; }

    /// <summary>
    /// The operations other than <c>read</c> and <c>write</c> that it knows, such as <c>cas</c>. Clients get no others through. It is told with the
    /// answer to <see cref="GuestStart"/>.
    /// </summary>
    public IReadOnlyList<string>? Knows { get; init; }
}

/// <summary>A message to another node.</summary>
/// <param name="To">The name of the receiver.</param>
/// <param name="Body">
/// Anything; only nodes read it. A text <c>type</c> in it names the message in traces. If the type of an answer begins with that of its request, as
/// <c>AppendResp</c> does with <c>Append</c>, courses that limit the number of requests do not count it.
/// </param>
public sealed record GuestSend(string To, JsonElement Body);

/// <summary>The answer to a <see cref="GuestRequest"/>.</summary>
/// <param name="Id">The number of the request.</param>
/// <param name="Outcome"><c>ok</c>; <c>fail</c> if it was not done and never will be; <c>unknown</c> otherwise.</param>
/// <param name="Value">For <c>read</c> the value, or null where there is none; for <c>cas</c> whether it has written.</param>
/// <param name="Leader">The node to ask instead, or null.</param>
public sealed record GuestReply(long Id, string Outcome, JsonElement? Value = null, string? Leader = null);

/// <summary>The log of a node from an index on. Entries after the last one are gone.</summary>
/// <param name="From">Index of the first of these entries; 1 for the whole log. All before it are as they were.</param>
public sealed record GuestLog(long From, IReadOnlyList<GuestEntry> Entries);

/// <summary>An entry of a log.</summary>
/// <param name="Command">The request that it carries, with <c>op</c>, <c>key</c> and so on; anything else changes no key.</param>
public sealed record GuestEntry(long Term, JsonElement? Command = null);
