using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>Control over what happens next. Each choice stops time, and is recorded and repeated with the run.</summary>
public interface IWorldStepping
{
    /// <summary>The longest time by which a message can be held back at once: practically for ever, until a user delivers it.</summary>
    static TimeSpan LongestHold => TimeSpan.FromHours(1);

    /// <summary>All pending events in order: messages under way, timers, writes, actions of clients and faults.</summary>
    Task<IReadOnlyList<PendingStep>> GetPendingAsync(CancellationToken cancellation = default);

    /// <summary>Lets a message arrive, or a write end, before its time.</summary>
    /// <param name="id">Its number among the pending events.</param>
    /// <exception cref="LabException">Nothing of this number is pending, or it is a timer or an action.</exception>
    Task<PendingStep> DeliverAsync(long id, CancellationToken cancellation = default);

    /// <summary>Loses a message.</summary>
    /// <param name="id">Its number among the pending events.</param>
    /// <exception cref="LabException">Nothing of this number is pending, or it is no message.</exception>
    Task<PendingStep> DropAsync(long id, CancellationToken cancellation = default);

    /// <summary>Lets a message take longer; others may overtake it.</summary>
    /// <param name="id">Its number among the pending events; it gets another one.</param>
    /// <param name="by">By how much; above 0, to <see cref="LongestHold"/>.</param>
    /// <returns>The message as it is pending now, with its new number.</returns>
    /// <exception cref="LabException">Nothing of this number is pending, or it is no message.</exception>
    Task<PendingStep> HoldAsync(long id, TimeSpan by, CancellationToken cancellation = default);

    /// <summary>Lets a message come twice, as a network may deliver it: a copy arrives right after it.</summary>
    /// <param name="id">Its number among the pending events.</param>
    /// <exception cref="LabException">Nothing of this number is pending, or it is no message.</exception>
    Task<PendingStep> DuplicateAsync(long id, CancellationToken cancellation = default);

    /// <summary>Makes a node's clock jump forward to its next deadline, where it stays ahead, and lets the node notice.</summary>
    /// <exception cref="LabException">There is no such node, it does not run, or it waits for nothing.</exception>
    Task FireAsync(string group, NodeId node, CancellationToken cancellation = default);

    /// <summary>Handles events until a message has arrived, and stops time.</summary>
    /// <exception cref="LabException">None arrives.</exception>
    Task StepMessageAsync(CancellationToken cancellation = default);

    /// <summary>Handles events until one has happened to a node, and stops time.</summary>
    /// <exception cref="LabException">There is no such node, or nothing happens to it.</exception>
    Task StepNodeAsync(string group, NodeId node, CancellationToken cancellation = default);

    /// <summary>Takes the world to a moment and stops time. Later commands are forgotten, and waiting callers get an error.</summary>
    /// <exception cref="LabException">More was done than is recorded, or a script drives time.</exception>
    Task SeekAsync(TimeSpan time, CancellationToken cancellation = default);

    /// <summary>
    /// Like <see cref="SeekAsync"/>, but later commands are kept: they are repeated at their moments when time continues, until a user does
    /// something else.
    /// </summary>
    /// <exception cref="LabException">More was done than is recorded, or a script drives time.</exception>
    Task RewindAsync(TimeSpan time, CancellationToken cancellation = default);

    /// <summary>Why nothing can be chosen or recorded in this world; null where it can.</summary>
    LabException? Refusal => null;
}

/// <summary>Something that is still to happen in a world.</summary>
/// <param name="Id">Its number, the same in every repetition of the run.</param>
/// <param name="At">When it happens without interference.</param>
/// <param name="Kind"><c>message</c>, <c>timer</c>, <c>disk_sync</c> or <c>action</c>.</param>
/// <param name="Group">The group of the node, or empty.</param>
/// <param name="What">The message in words, or what else it is.</param>
/// <param name="IsLost">Whether the message will not arrive: its link was cut, or its receiver does not run.</param>
public sealed record PendingStep(long Id, TimeSpan At, string Kind, string Group, NodeId Node, NodeId From, string What, bool IsLost)
{
    private readonly Uncompared<StrongBox<TimeSpan>> _start;
    private readonly Uncompared<TraceMessage> _fields;

    /// <summary>When the hold of its group began. The times of grains count from 1970, which is of no use to a reader.</summary>
    internal TimeSpan Start { get => _start.Value?.Value ?? TimeSpan.Zero; init => _start = new(new(value)); }

    /// <summary>The purpose of the message; null for other events.</summary>
    public MessageKind? Message { get; init; }

    /// <summary>The kind of the message, as faults name it; <see cref="MessageTypes.None"/> for other events.</summary>
    public MessageTypes Type { get; init; }

    /// <summary>Whether a disk finishes a write.</summary>
    internal bool IsWrite => Kind == "disk_sync";

    /// <summary>Whether it is a message, a write or a timer, which a scenario can pick.</summary>
    internal bool CanBePicked => Kind != "action";

    /// <summary>The fields of the message; null for other events, for a user's nodes, and from an older silo.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal TraceMessage? Fields { get => _fields.Value; init => _fields = new(value); }

    /// <inheritdoc/>
    public override string ToString() =>
        FormattableString.Invariant($"event {Id} at {(At - Start).TotalSeconds:F6} s for {Node}: {What}{(IsLost ? " (lost)" : "")}");

    /// <summary>Describes a pending event of a world.</summary>
    public static PendingStep Of(PendingEvent pending)
    {
        string what = pending.Kind switch
        {
            PendingKind.Message => $"{pending.Message}",
            PendingKind.Timer => "its timer for an election or a heartbeat",
            PendingKind.DiskSync => "its disk has finished a write",
            _ => "a client, a fault or a disk's stall",
        };
        return new PendingStep(
            pending.Id,
            pending.At,
            JsonNamingPolicy.SnakeCaseLower.ConvertName(pending.Kind.ToString()),
            pending.Group,
            pending.Node,
            pending.Message?.From ?? NodeId.None,
            what,
            pending.IsLost)
        {
            Message = pending.Message is { } message ? MessageKinds.Of(message) : null,
            Type = pending.Message is null ? MessageTypes.None : MessageFilter.TypeOf(pending.Message),
            Fields = MessageWords.FieldsOf(pending.Message),
        };
    }
}
