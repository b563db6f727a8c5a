using System.Text.Json.Serialization;

namespace RaftOrleans.Core;

/// <summary>The actions of users on one group, in memory. It keeps the first ones, where a replay starts. Not thread-safe.</summary>
internal sealed class ActionJournal
{
    /// <summary>Each link counts, and the largest group of a scenario has 300.</summary>
    public const int MaxActions = 5_000;

    /// <summary>A scenario holds no more writes, and no more bytes.</summary>
    public const int MaxWrites = 500, MaxCommandBytes = 1_000_000;

    private readonly List<GroupAction> _actions = [];

    /// <summary>Whether it has rejected an action. It then rejects all later ones, so that it has no gaps.</summary>
    public bool IsFull { get; private set; }

    public bool IsEmpty => _actions.Count == 0 && !IsFull;

    public void Add(GroupAction action)
    {
        IsFull = IsFull || _actions.Count == MaxActions || (action.Kind == ActionKind.Write && !HasRoomFor(action));
        if (!IsFull)
        {
            _actions.Add(action);
        }
    }

    public void Forget(Predicate<GroupAction> isVoid) => IsFull &= _actions.RemoveAll(isVoid) == 0;

    public JournalContent Read(TimeSpan until) => new([.. _actions.Where(action => action.Start <= until)], IsFull);

    private bool HasRoomFor(GroupAction write) => _actions.Count(static kept => kept.Kind == ActionKind.Write) < MaxWrites
        && _actions.Sum(static kept => kept.Command.Length) + write.Command.Length <= MaxCommandBytes;
}

/// <summary>A group that has an <see cref="ActionJournal"/> beside its events. The groups of both worlds have.</summary>
internal interface IJournalOwner
{
    /// <summary>Never fails, because the action has taken place.</summary>
    Task RecordAsync(GroupAction action);

    Task<JournalContent> ReadJournalAsync(CancellationToken cancellation);
}

internal sealed record JournalContent(GroupAction[] Actions, bool IsFull);

/// <summary>A call that changed a group. Only the properties of its kind are set.</summary>
/// <param name="Nodes">The targets; the two ends of links; the sides of a partition; or voters, learners and removed members.</param>
internal sealed record GroupAction(ActionKind Kind, params NodeId[][] Nodes)
{
    public TimeSpan Start { get; init; }

    public TimeSpan End { get; init; }

    /// <summary>The same for all calls of one command, and for all attempts of one write.</summary>
    public string Request { get; init; } = "";

    /// <summary>The leader before the action; for a write, the one that the answer names.</summary>
    public NodeId Leader { get; init; }

    public ProposalOutcome Outcome { get; init; } = ProposalOutcome.Applied;

    /// <summary>The switches of its scenario step that are on, such as <c>joint</c>.</summary>
    public string[] Flags { get; init; } = [];

    public ReadOnlyMemory<byte> Command { get; init; }

    public Fault? Fault { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public HandMove? Move { get; init; }

    public RaftOptions? OldOptions { get; init; }

    public RaftOptions? Options { get; init; }
}

/// <summary>Consoles send the numbers, so they cannot change.</summary>
internal enum ActionKind
{
    Write,
    RawMessage,
    Replace,
    Transfer = 21,
    Snapshot,
    AddNode,
    Members,
    Options,
    Fault,
    Hold,
    ByHand,
}
