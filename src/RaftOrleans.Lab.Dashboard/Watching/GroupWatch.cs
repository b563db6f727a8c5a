using System.Collections.Immutable;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// Watches one group for all browsers: it takes a sample once per <see cref="Period"/>, keeps a bounded past, and ends with the last
/// listener.
/// </summary>
public sealed class GroupWatch
{
    /// <summary>Time between two samples, by the wall clock.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(125);

    public const int EventLimit = 300;

    /// <summary>About two minutes.</summary>
    public const int HistoryLimit = 1000;

    /// <summary>After this time without a listener the past is dropped: it would have an invisible gap.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    public const int UnderWayLimit = 100;

    /// <summary>A message that takes longer was held back by a user.</summary>
    private static readonly TimeSpan HeldBack = TimeSpan.FromSeconds(10);

    private readonly ILab _lab;
    private readonly ILabGroup _group;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private ImmutableList<Action> _listeners = [];
    private readonly GroupAbsence _absence;
    private WatchedLife _life;
    private long _leftAt;

    internal GroupWatch(ILab lab, string group, TimeProvider time)
    {
        _lab = lab;
        _group = lab.Group(group);
        _absence = new GroupAbsence(lab, group);
        _life = new WatchedLife(_group, number: 0);
        _time = time;
    }

    /// <summary>Null before the first sample.</summary>
    public GroupSample? Latest => History is [.., var latest] ? latest : null;

    public IReadOnlyList<GroupSample> History => _life.History;

    /// <summary>Why the latest sample failed, or null.</summary>
    public string? Problem { get; private set; }

    public bool IsRunning { get; private set; }

    /// <summary>Which of the groups with this name it shows; 0 while there is none.</summary>
    internal long Life => _life.Number;

    /// <summary>Whether the latest sample failed because the group does not exist.</summary>
    internal bool IsMissing { get; private set; }

    /// <summary>Calls the listener for each new sample until the result is disposed.</summary>
    public IDisposable Subscribe(Action listener)
    {
        lock (_lock)
        {
            _listeners = _listeners.Add(listener);
            if (!IsRunning)
            {
                IsRunning = true;
                _ = RunAsync();
            }
        }

        return new Registration(() =>
        {
            lock (_lock)
            {
                _listeners = _listeners.Remove(listener);
            }
        });
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        if (_time.GetElapsedTime(_leftAt) > Memory)
        {
            _life.History = [];
        }

        using PeriodicTimer timer = new(Period, _time);
        while (IsWanted())
        {
            await LookAsync();
            foreach (Action listener in _listeners)
            {
                try
                {
                    listener();
                }
                catch (Exception error) when (error is not OutOfMemoryException)
                {
                    // An error of one browser must not affect the others, which all wait for this loop.
                }
            }

            await timer.WaitForNextTickAsync();
        }
    }

    private bool IsWanted()
    {
        lock (_lock)
        {
            IsRunning = !_listeners.IsEmpty;
            _leftAt = _time.GetTimestamp();
            return IsRunning;
        }
    }

    /// <summary>Takes one sample. Used by one caller at a time.</summary>
    internal async Task LookAsync()
    {
        try
        {
            GroupStatus status = await _group.GetStatusAsync();
            NetworkStatus network = await _group.GetNetworkAsync();
            IWorldClock time = _lab.ClockOf(_group.Name);
            ClockStatus? clock = _lab.Capabilities.VirtualTime || status.IsHeld ? await time.GetStatusAsync() : null;
            IReadOnlyList<PendingStep> pending = clock is null ? [] : await _lab.SteppingOf(_group.Name).GetPendingAsync();
            WatchedLife life = status.Life == _life.Number ? _life : new WatchedLife(_group, status.Life);
            GroupSample? last = life.History.LastOrDefault();
            bool isNews = await life.ReadAsync(status);
            GroupSample sample = new(
                (last?.Number ?? 0) + 1,
                status,
                network,
                clock,
                isNews || last is null ? [.. life.Events] : last.Events,
                isNews || last is null ? life.Story.Past : last.Story)
            {
                Later = clock is null ? [] : life.Story.Later(clock.Now, clock.End),
                Options = await _group.GetOptionsAsync(),
                UnderWay = UnderWayOf(pending, status.Time),
                Pending = status.IsHeld ? [.. pending.Take(UnderWayLimit)] : [],
                Step = clock is { IsPaused: true } ? await StepOfAsync(time) : null,
            };
            if (sample.Time < last?.Time && (clock ?? last.Clock) is not null)
            {
                // The world was rewound, or a held group was ahead of real time.
                life.History = life.History.RemoveAll(seen => seen.Time > sample.Time);
            }

            life.History = (life.History.Count >= HistoryLimit ? life.History.RemoveAt(0) : life.History).Add(sample);
            (_life, Problem, IsMissing) = (life, null, false);
            _absence.Note(sample.Time);
        }
        catch (Exception exception)
        {
            // The next look tries again: a group may be created, and a silo may come back.
            IsMissing = exception is LabException { Reason: LabFailure.NotFound };
            if (IsMissing)
            {
                _life = new WatchedLife(_group, number: 0);
                Problem = await _absence.ExplainAsync(exception.Message);
            }
            else
            {
                Problem = exception.Message;
            }
        }
    }

    private async Task<StepAccount?> StepOfAsync(IWorldClock time) =>
        time is IGroupHold { LastStep: { } step } ? StepAccount.Of(step) : await StepAccount.CurrentAsync(_lab, _group.Name);

    /// <summary>The messages held back by hand, then the next to arrive.</summary>
    private IReadOnlyList<PendingStep> UnderWayOf(IReadOnlyList<PendingStep> pending, TimeSpan now) =>
    [
        .. pending
            .Where(step => step.Group == _group.Name && step.Message is not null && step.From.IsMember && !step.IsLost)
            .OrderByDescending(step => step.At - now > HeldBack)
            .Take(UnderWayLimit),
    ];
}

/// <summary>All that a <see cref="GroupWatch"/> remembers of one group. Another group of the same name gets another object.</summary>
/// <param name="number">The group's <see cref="GroupStatus.Life"/>.</param>
internal sealed class WatchedLife(ILabGroup group, long number)
{
    /// <summary>Most events of one sample; of a busier group some are left out.</summary>
    private const int ReadLimit = 2000;

    private readonly StoryCommands _written = new(group);
    private long _lastEvent;

    public long Number => number;

    public ImmutableList<GroupSample> History { get; set; } = [];

    public Queue<LabEvent> Events { get; } = new();

    public GroupStory Story { get; } = new();

    /// <returns>Whether something has happened since the last time.</returns>
    public async Task<bool> ReadAsync(GroupStatus status)
    {
        long before = _lastEvent;
        await foreach (LabEvent labEvent in group.EventsAsync(_lastEvent, follow: false).Take(ReadLimit))
        {
            _lastEvent = labEvent.Number;
            Story.Add(labEvent);
            if (Events.Count >= GroupWatch.EventLimit)
            {
                Events.Dequeue();
            }

            Events.Enqueue(labEvent);
        }

        IReadOnlyList<LabEvent> written = await _written.LookAsync(status);
        foreach (LabEvent command in written)
        {
            Story.Add(command);
        }

        return _lastEvent != before || written.Count > 0;
    }
}

/// <summary>The state of a group at a moment, shared by all browsers.</summary>
/// <param name="Clock">Null while the group runs in real time.</param>
/// <param name="Events">The latest events, oldest first; at most <see cref="GroupWatch.EventLimit"/>.</param>
/// <param name="Story">Elections, faults and writes for the user, in order of time. It goes farther back than the events.</param>
public sealed record GroupSample(
    long Number,
    GroupStatus Status,
    NetworkStatus Network,
    ClockStatus? Clock,
    IReadOnlyList<LabEvent> Events,
    IReadOnlyList<LabEvent> Story)
{
    public TimeSpan Time => Status.Time;

    public RaftOptions Options { get; init; } = RaftOptions.Default;

    /// <summary>What follows in the story, if the world was rewound and the user has done nothing else since.</summary>
    public IReadOnlyList<LabEvent> Later { get; init; } = [];

    /// <summary>Messages under way in a simulated world; at most <see cref="GroupWatch.UnderWayLimit"/>.</summary>
    public IReadOnlyList<PendingStep> UnderWay { get; init; } = [];

    /// <summary>Speed of the world's time against the wall clock; 0 if it is stopped.</summary>
    public double Speed => Clock is null ? 1 : Clock.IsPaused ? 0 : Clock.Speed;

    /// <summary>The next events of a held group.</summary>
    internal IReadOnlyList<PendingStep> Pending { get; init; } = [];

    /// <summary>The step by hand that has led to this moment, or null.</summary>
    internal StepAccount? Step { get; init; }
}

/// <summary>Explains why a group is missing after the world was taken to a moment before its creation.</summary>
internal sealed class GroupAbsence(ILab lab, string group)
{
    /// <summary>When the group is created in the known run, which lasts until <c>End</c>.</summary>
    private (TimeSpan End, TimeSpan[] Creations) _known = (TimeSpan.MinValue, []);
    private TimeSpan? _seen;
    private bool _isTakenBack;

    public void Note(TimeSpan now) => (_seen, _isTakenBack) = (now, false);

    /// <summary>Adds the reason to an error message, if it is known.</summary>
    public async Task<string> ExplainAsync(string refusal)
    {
        if (!lab.Capabilities.VirtualTime)
        {
            return refusal;
        }

        try
        {
            ClockStatus clock = await lab.Clock.GetStatusAsync();
            _isTakenBack |= _seen > clock.Now;
            if (clock.End > clock.Now && _known.End != clock.End)
            {
                RunRecording run = await lab.Stepping.GetKnownRunAsync();
                _known = (clock.End, [.. run.Commands.Where(IsCreation).Select(static command => command.At)]);
            }

            TimeSpan creation = _known.Creations.FirstOrDefault(at => at > clock.Now && at <= clock.End);
            return creation > clock.Now ? CommonTexts.ComesAt(refusal, creation)
                : _isTakenBack ? CommonTexts.TakenBack(refusal)
                : refusal;
        }
        catch (Exception)
        {
            // The recording is incomplete, or the world has ended. The watch must go on without the reason.
            return refusal;
        }
    }

    private bool IsCreation(RecordedCommand command) => command.Command is WorldCommand.CreateGroup create && create.Specification.Name == group;
}
