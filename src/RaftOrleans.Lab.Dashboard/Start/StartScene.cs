namespace RaftOrleans.Lab.Dashboard;

/// <summary>What the first screen shows of a moment.</summary>
/// <param name="Sentence">What happened last, and why.</param>
/// <param name="Steps">The next step of the story, or several once it is told; none while something happens by itself.</param>
/// <param name="Guesses">The nodes among which the user may guess whose timer runs out first; mostly none.</param>
/// <param name="Done">The chapters that the user has seen to their end.</param>
internal sealed record StartScene(
    string Sentence, IReadOnlyList<StartStep> Steps, IReadOnlyList<NodeId> Guesses, IReadOnlySet<StartChapter> Done)
{
    public static StartScene Empty { get; } = new("", [], [], new HashSet<StartChapter>());

    /// <summary>The messages that the sentence speaks of.</summary>
    public IReadOnlyList<NamedMessage> Messages { get; init; } = [];

    /// <summary>The requests of the client; none while it knows no leader.</summary>
    public IReadOnlyList<ClientCall> Calls { get; init; } = [];

    /// <summary>The place of the write that the sentence says was replaced, or null. No log holds that write any more.</summary>
    public (NodeId Node, long Index)? Replaced { get; init; }

    /// <summary>Whether the sentence says that a leader stepped down, which plain Raft would not do.</summary>
    public bool HasSteppedDown { get; init; }

    /// <summary>What the sentence names in the picture.</summary>
    public Spotlight Mark(GroupStatus status, LogWindow? logs)
    {
        Spotlight named = Spotlight.Of([Sentence], status, logs).With(Messages);
        return Replaced is { } place ? named with { Entries = named.Entries.Append(place).ToHashSet(), Phrases = [.. named.Phrases, "replaced it"] } : named;
    }
}

/// <summary>A request of the client on the first screen.</summary>
/// <param name="Node">The node that the client talks to.</param>
/// <param name="Write">The write, as <c>x = 1</c>; null while the client only knows the leader.</param>
/// <param name="IsAnswered">Whether the write is committed.</param>
public sealed record ClientCall(NodeId Node, string? Write, bool IsAnswered);

/// <summary>Something that the first screen proposes to do.</summary>
internal enum StartStep
{
    /// <summary>Time is stopped.</summary>
    Resume,

    Crash,
    Write,
    Restart,
    Cut,
    WriteOnBothSides,
    Heal,
}

public enum StartChapter
{
    Election,
    Write,
    Split,
}
