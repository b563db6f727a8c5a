using System.Runtime.CompilerServices;

namespace RaftOrleans.Core;

/// <summary>Numbers a group's events without gaps. Writers never wait; a slow reader learns how many events it lost.</summary>
internal sealed class EventFeed
{
    /// <summary>The default number of events that are kept.</summary>
    public const int DefaultCapacity = 10_000;

    private readonly Lock _lock = new();
    private readonly EventHistory _events;
    private TaskCompletionSource _news = NewSignal();
    private bool _isClosed;

    /// <summary>Makes an empty feed.</summary>
    /// <param name="capacity">How many events are kept; 1 or more.</param>
    public EventFeed(string group, int capacity = DefaultCapacity) => _events = new EventHistory(group, capacity);

    /// <summary>Number of the latest event; 0 for none.</summary>
    public long Last
    {
        get
        {
            lock (_lock)
            {
                return _events.LastNumber;
            }
        }
    }

    /// <inheritdoc cref="GroupStatus.Life"/>
    internal long Life { get; init; }

    /// <summary>It lives as long as the events. Only the world's turn uses it.</summary>
    internal ActionJournal Journal { get; } = new();

    /// <summary>Adds an event; its number and group are set here.</summary>
    public void Add(LabEvent labEvent)
    {
        TaskCompletionSource news;
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            _events.Add(labEvent);
            news = _news;
            _news = NewSignal();
        }

        news.TrySetResult();
    }

    /// <summary>Ends the feed: readers get the kept events and then the end.</summary>
    public void Close()
    {
        TaskCompletionSource news;
        lock (_lock)
        {
            _isClosed = true;
            news = _news;
        }

        news.TrySetResult();
    }

    /// <summary>Reads the feed; see <see cref="IRaftGroup.EventsAsync"/>.</summary>
    public async IAsyncEnumerable<LabEvent> ReadAsync(
        long after, bool follow, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (true)
        {
            (IReadOnlyList<LabEvent> events, Task news, bool isClosed) = Take(after);
            foreach (LabEvent labEvent in events)
            {
                after = labEvent.Number;
                yield return labEvent;
            }

            if (events.Count == 0)
            {
                if (!follow || isClosed)
                {
                    yield break;
                }

                await news.WaitAsync(cancellation);
            }
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private (IReadOnlyList<LabEvent> Events, Task News, bool IsClosed) Take(long after)
    {
        const int most = 256;
        lock (_lock)
        {
            return (_events.Read(after, most), _news.Task, _isClosed);
        }
    }
}

/// <summary>
/// A group's latest events, and those older ones that matter (<see cref="LabEvents.Matters"/>): a node that nobody hears repeats itself
/// many times a second, and must not push out the cause. Not thread-safe.
/// </summary>
internal sealed class EventHistory
{
    /// <summary>How many events of one name and node are kept for mattering: a node that fails again and again does not push out others.</summary>
    public const int MaxAlike = 100;

    /// <summary>Longest details of an event that are kept, in characters; the rest is cut off.</summary>
    public const int MaxDetails = 2_000;

    private readonly string _group;
    private readonly List<LabEvent> _older = [];
    private LabEvent[] _latest;
    private int _capacity;
    private int _count;

    /// <summary>Makes an empty history.</summary>
    /// <param name="capacity">How many of the latest events are kept, and at most as many that matter before them; 1 or more.</param>
    public EventHistory(string group, int capacity)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(capacity, 1);
        _group = group;
        _capacity = capacity;
        _latest = new LabEvent[Math.Min(16, capacity)];
    }

    /// <summary>Number of the last event; 0 when there was none.</summary>
    public long LastNumber { get; private set; }

    private long FirstOfLatest => LastNumber - _count + 1;

    /// <summary>Keeps more events from now on.</summary>
    internal void Enlarge(int capacity) => _capacity = Math.Max(_capacity, capacity);

    /// <summary>Gives an event the next number and keeps it.</summary>
    /// <param name="happened">The event; its number and group are set here.</param>
    public void Add(LabEvent happened)
    {
        if (_count == _latest.Length && _latest.Length < _capacity)
        {
            LabEvent[] kept = _latest;
            _latest = new LabEvent[Math.Min(kept.Length * 2, _capacity)];
            Array.ForEach(kept, moved => Slot(moved.Number) = moved);
        }

        LastNumber++;
        _count = Math.Min(_count + 1, _latest.Length);
        ref LabEvent slot = ref Slot(LastNumber);
        if (slot is not null && LabEvents.Matters(slot))
        {
            KeepOlder(slot);
        }

        string details = Excerpt.Of(happened.Details, MaxDetails);
        slot = happened with { Number = LastNumber, Group = _group, Details = details };
    }

    /// <summary>
    /// Events after a number. An event of the kind <see cref="LabEventKind.Lost"/> stands for those that are no longer kept, and says when
    /// the numbers have begun again.
    /// </summary>
    /// <param name="after">Number of the last event that is not wanted any more.</param>
    /// <param name="max">Most events; 1 or more.</param>
    public IReadOnlyList<LabEvent> Read(long after, int max)
    {
        List<LabEvent> events = [];
        if (after > LastNumber)
        {
            events.Add(LabEvents.BegunAgain(Kept().FirstOrDefault()?.Time ?? TimeSpan.Zero, _group, after, LastNumber));
            after = 0;
        }

        foreach (LabEvent kept in after + 1 < FirstOfLatest ? Kept().SkipWhile(kept => kept.Number <= after) : Latest(after + 1))
        {
            if (events.Count >= max)
            {
                break;
            }

            if (kept.Number > after + 1)
            {
                events.Add(LabEvents.NotKept(kept.Time, _group, after, kept.Number));
            }

            if (events.Count < max)
            {
                events.Add(kept);
            }

            after = kept.Number;
        }

        return events;
    }

    private IEnumerable<LabEvent> Kept() => _older.Concat(Latest(FirstOfLatest));

    private IEnumerable<LabEvent> Latest(long from)
    {
        for (long number = from; number <= LastNumber; number++)
        {
            yield return Slot(number);
        }
    }

    private void KeepOlder(LabEvent happened)
    {
        _older.Add(happened);
        if (_older.Count(IsAlike) > MaxAlike)
        {
            _older.RemoveAt(_older.FindIndex(IsAlike));
        }
        else if (_older.Count > _capacity)
        {
            _older.RemoveAt(0);
        }

        bool IsAlike(LabEvent other) => other.Node == happened.Node && other.Kind == happened.Kind && other.Name == happened.Name;
    }

    private ref LabEvent Slot(long number) => ref _latest[(number - 1) % _latest.Length];
}
