using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>A request that only the leader can carry out, besides plain commands. It can be stored and sent.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "request")]
[JsonDerivedType(typeof(OpenSessionRequest), "open-session")]
[JsonDerivedType(typeof(SessionCommandRequest), "session-command")]
[JsonDerivedType(typeof(NamedCommandRequest), "named-command")]
[JsonDerivedType(typeof(KeepSessionAliveRequest), "keep-session-alive")]
[JsonDerivedType(typeof(CloseSessionRequest), "close-session")]
[JsonDerivedType(typeof(MembershipRequest), "membership")]
[JsonDerivedType(typeof(TransferRequest), "transfer")]
public abstract record LeaderRequest
{
    /// <summary>Hands the request to a node.</summary>
    public abstract void Ask(RaftNode node, long number, TimeSpan now);

    /// <summary>Why the request is invalid for every group, or null.</summary>
    public virtual string? Validate() => null;

    /// <summary>Bytes of the state machine's command that it carries, 0 where it carries none; a node takes no more than its limit.</summary>
    public virtual int CommandSize() => 0;
}

/// <summary>Opens a client session (dissertation, section 6.3). <see cref="SessionOptions.NumberIn"/> reads its number from the answer.</summary>
/// <param name="Timeout">How long the session lives without a sign of life; 1 ms to 1 day.</param>
public sealed record OpenSessionRequest(TimeSpan Timeout) : LeaderRequest
{
    /// <inheritdoc cref="SessionOptions.Key"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Key { get; init; }

    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.OpenSession(number, new SessionOptions(Timeout) { Key = Key }, now);

    /// <inheritdoc/>
    public override string? Validate() =>
        !new SessionOptions(Timeout).IsValid ? $"the session timeout is {Timeout}; it must be 1 ms to 1 day"
        : Key is < 0 or > SessionOptions.MaxKey ? $"the session's key is {Key}; it must be 0 to 2^61"
        : null;
}

/// <summary>A command of a session, which is applied once however often it comes (dissertation, section 6.3).</summary>
/// <param name="Sequence">The client's number for the command; 1 or more.</param>
/// <param name="FirstOutstanding">The lowest number whose answer the client still waits for; 1 to <paramref name="Sequence"/>.</param>
public sealed record SessionCommandRequest(long Session, long Sequence, long FirstOutstanding, ReadOnlyMemory<byte> Command) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now)
    {
        node.ProposeOnce(number, new SessionCommand(Session, Sequence, FirstOutstanding, Command), now);
    }

    /// <inheritdoc/>
    public override string? Validate() => Session < 1 || FirstOutstanding < 1 || Sequence < FirstOutstanding
        ? $"session {Session}, command {Sequence}, first outstanding {FirstOutstanding}: numbers start at 1, and "
            + "the first outstanding must not be after the command"
        : null;

    /// <inheritdoc/>
    public override int CommandSize() => Command.Length;
}

/// <summary>A command that is applied once however often it comes, by its id.</summary>
public sealed record NamedCommandRequest(CommandId Id, ReadOnlyMemory<byte> Command) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.ProposeOnce(number, SessionCommand.Of(Id, Command), now);

    /// <inheritdoc/>
    public override string? Validate() => Id.IsValid ? null : $"the id is {Id}; its numbers must be 1 or more";

    /// <inheritdoc/>
    public override int CommandSize() => Command.Length;
}

/// <summary>Says that a session's client is still there.</summary>
public sealed record KeepSessionAliveRequest(long Session) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.KeepSessionAlive(number, Session, now);

    /// <inheritdoc/>
    public override string? Validate() => Session < 1 ? $"there is no session {Session}" : null;
}

/// <summary>Closes a client session.</summary>
public sealed record CloseSessionRequest(long Session) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.CloseSession(number, Session, now);

    /// <inheritdoc/>
    public override string? Validate() => Session < 1 ? $"there is no session {Session}" : null;
}

/// <summary>
/// Changes the membership (dissertation, chapter 4). The answer comes when the first new membership is committed, with its index; joining
/// members are promoted, and a joint membership is left, afterwards.
/// </summary>
public sealed record MembershipRequest(MembershipChange Change) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.ChangeMembership(number, Change, now);
}

/// <summary>Hands the leadership over (dissertation, section 3.10). The answer comes when the target leads, or with a reason.</summary>
public sealed record TransferRequest(NodeId Target) : LeaderRequest
{
    /// <inheritdoc/>
    public override void Ask(RaftNode node, long number, TimeSpan now) => node.TransferLeadership(number, Target, now);
}
