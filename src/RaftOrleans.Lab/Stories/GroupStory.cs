namespace RaftOrleans.Lab;

/// <summary>
/// The events of a group that tell a user what happened, in order of time. An event that repeats is left out until something else happens:
/// a removed node wants an election several times a second for ever.
/// </summary>
/// <remarks>
/// After <see cref="IWorldStepping.RewindAsync"/> later events are kept apart: they happen again unless the user does something else.
/// </remarks>
/// <param name="limit">The maximum number of past events.</param>
internal sealed class GroupStory(int limit = GroupStory.Limit)
{
    public const int Limit = 300;

    /// <summary>Events that a busy group has thousands of times a second, or that say nothing new.</summary>
    private static readonly HashSet<string> Routine =
    [
        nameof(TraceKind.Committed), nameof(TraceKind.ReadConfirmed), nameof(TraceKind.ProposalRefused), nameof(TraceKind.ReadRefused),
        nameof(TraceKind.MessageIgnored),
    ];

    private readonly List<LabEvent> _past = [];
    private readonly HashSet<(long Term, string Details)> _told = [];
    private LabEvent[] _later = [];

    public IReadOnlyList<LabEvent> Past => [.. _past];

    public void Add(LabEvent next)
    {
        if (next is { Kind: LabEventKind.Group, Name: LabEvents.TakenBack })
        {
            TakeBack(next.Time);
        }
        else if (next.Kind != LabEventKind.Lost && !Routine.Contains(next.Name) && IsNew(next))
        {
            _past.Insert(_past.FindLastIndex(line => line.Time <= next.Time) + 1, next);
            if (_past.Count > limit)
            {
                _past.RemoveAt(0);
            }
        }
    }

    /// <summary>Known events after a moment, oldest first.</summary>
    /// <param name="end">The end of the known run (<see cref="ClockStatus.End"/>).</param>
    public IReadOnlyList<LabEvent> Later(TimeSpan now, TimeSpan end) =>
        _later.Length == 0 ? _later : [.. _later.Where(line => line.Time > now && line.Time <= end)];

    /// <summary>Removes and returns the past events. Their repetitions are still left out.</summary>
    public IReadOnlyList<LabEvent> TakePast()
    {
        IReadOnlyList<LabEvent> past = Past;
        _past.Clear();
        return past;
    }

    public void Clear()
    {
        _past.Clear();
        _told.Clear();
        _later = [];
    }

    private bool IsNew(LabEvent next)
    {
        if (next.Kind != LabEventKind.Node || LabEvents.IsElection(next) || _told.Count >= Limit)
        {
            // After this event a repetition is worth a line again.
            _told.Clear();
        }

        return next.Kind != LabEventKind.Node || _told.Add((next.Term, next.Details));
    }

    private void TakeBack(TimeSpan time)
    {
        // Events that happened again are in both lists.
        _later =
        [
            .. _past.Concat(_later).Where(line => line.Time > time).DistinctBy(static line => (line.Time, line.Details))
                .OrderBy(static line => line.Time).Take(Limit),
        ];
        _past.RemoveAll(line => line.Time > time);
        _told.Clear();
    }
}
