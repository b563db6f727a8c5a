namespace RaftOrleans.Lab.Dashboard;

/// <summary>Keeps the steps of a group for all browsers: the latest completely, the past in outline, at most a few megabytes.</summary>
internal sealed class StepHistory
{
    public const int FlightLimit = 24_000;

    private const int HappeningLimit = 6_000;
    private static readonly TimeSpan AtOnce = TimeSpan.FromMilliseconds(50);
    private const int SpanLimit = 4_000;
    private const int MostPieces = 256;
    private const int FewestPieces = 8;
    private const int OpenLimit = 20_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, LaneSpan> _now = [];
    private readonly Dictionary<long, List<Slot>> _underWay = [];
    private ThinnedList<Slot> _flights = null!;
    private ThinnedList<Happening> _happenings = null!;
    private ThinnedList<LaneSpan> _spans = null!;
    private TimeSpan _last;
    private long _number;

    public StepHistory() => Clear();

    /// <summary>Of earlier times it knows nothing.</summary>
    internal TimeSpan Begin { get; set; }

    /// <summary>Adds a step. This must be fast, because the world waits.</summary>
    public void Take(TraceStep step)
    {
        lock (_lock)
        {
            // The world was rewound and reports everything again.
            if (step.Time < _last)
            {
                Clear();
            }

            _last = step.Time;
            TakeState(step);
            if (step.Message is { } message)
            {
                TakeMessage(step, message);
            }
            else if (Happening.IsOne(step))
            {
                TakeHappening(step);
            }
        }
    }

    /// <summary>
    /// Ends the part that came from a repetition of the run. Its messages have other numbers, so the arrival of those under way will not be
    /// reported.
    /// </summary>
    public void EndPast()
    {
        lock (_lock)
        {
            _flights.Items.RemoveAll(static slot => slot.Flight.Ended is null);
            _underWay.Clear();
        }
    }

    /// <summary>The content of the picture for a stretch of time.</summary>
    /// <param name="most">Most messages.</param>
    /// <param name="filter">What to show; null for everything.</param>
    public SpaceTimeWindow Show(TimeSpan from, TimeSpan to, int most = SpaceTimeWindow.MostFlights, ShownMessages? filter = null)
    {
        filter ??= ShownMessages.None;
        lock (_lock)
        {
            List<Flight> flights =
                [.. _flights.Items.Select(static slot => slot.Flight).Where(flight => flight.Sent <= to && (flight.Ended ?? to) >= from && filter.Shows(flight))];
            List<Happening> happenings = [.. _happenings.Items.Where(happening => happening.Step.Time >= from && happening.Step.Time <= to && filter.Shows(happening))];
            return new SpaceTimeWindow(
                from,
                to,
                [.. _spans.Items.Concat(_now.Values).Where(span => span.From <= to && (span.To ?? to) >= from)],
                Thin(flights, most, to - from, static flight => flight.Sent, static flight => flight.Class.StartsWith("vote", StringComparison.Ordinal)
                    ? null
                    : (flight.Message.From, flight.Message.To, flight.Class)),
                Thin(happenings, most / 2, to - from, static happening => happening.Step.Time, static happening => happening.IsRoutine
                    ? (happening.Step.Node, happening.Step.Node, happening.Class)
                    : null),
                flights.Count);
        }
    }

    /// <summary>When an entry was first sent to a node; null if that is not known.</summary>
    public TimeSpan? WhenSent(long entry)
    {
        lock (_lock)
        {
            return _flights.Items.Find(slot => slot.Flight.IsAbout(entry))?.Flight.Sent;
        }
    }

    /// <summary>
    /// Keeps the first item of each kind in each short interval, with longer intervals until there are few enough items. The intervals do
    /// not move with the picture, so what is drawn stays.
    /// </summary>
    /// <param name="kindOf">Ends and kind of an item; null for one that is always kept.</param>
    private static List<T> Thin<T>(
        List<T> items, int most, TimeSpan span, Func<T, TimeSpan> timeOf, Func<T, (NodeId From, NodeId To, string Class)?> kindOf)
    {
        for (int pieces = MostPieces; items.Count > most && pieces >= FewestPieces; pieces /= 2)
        {
            long length = Math.Max(1, span.Ticks / pieces);
            HashSet<(long, (NodeId, NodeId, string))> seen = [];
            items = [.. items.Where(item => kindOf(item) is not { } kind || seen.Add((timeOf(item).Ticks / length, kind)))];
        }

        return items.Count > most ? items[^most..] : items;
    }

    private void Clear()
    {
        _flights = new ThinnedList<Slot>(FlightLimit, static slot => slot.Flight.IsRoutine);
        _happenings = new ThinnedList<Happening>(HappeningLimit, static happening => happening.IsRoutine);
        _spans = new ThinnedList<LaneSpan>(SpanLimit, static _ => false);
        _now.Clear();
        _underWay.Clear();
    }

    private void TakeState(TraceStep step)
    {
        string? look = step.Event switch
        {
            TraceEvents.Crash or TraceEvents.Wipe => "crashed",
            TraceEvents.Pause => "paused",
            TraceEvents.Drop => null,
            _ => step.State?.Role switch
            {
                null => step.Event == TraceEvents.Resume ? "follower" : null,
                Role.Leader => "leader",
                Role.Follower => "follower",
                _ => "candidate",
            },
        };
        if (look is null || !step.Node.IsMember)
        {
            return;
        }

        NodeId node = step.Node.WithoutIncarnation();
        LaneSpan? before = _now.GetValueOrDefault(node);
        long term = step.State?.Term ?? before?.Term ?? 0;
        if (before is null || before.Class != look || before.Term != term)
        {
            // A state that lasted no time is not visible.
            bool isShown = before is not null && before.From < step.Time;
            if (isShown)
            {
                _spans.Add(before! with { To = step.Time });
            }

            _now[node] = new LaneSpan(node, step.Time, look, term) { IsNewTerm = term != before?.Term || (!isShown && before.IsNewTerm) };
        }
    }

    /// <summary>Cutting a node off changes many links at once; users see one fault.</summary>
    private void TakeHappening(TraceStep step)
    {
        bool isMore = step.Event == TraceEvents.Network && _happenings.Items is [.., var last] && last.Step.Event == TraceEvents.Network
            && last.Step.IsFaulty == step.IsFaulty && step.Time - last.Step.Time <= AtOnce;
        if (isMore)
        {
            _happenings.Items[^1] = _happenings.Items[^1] with { More = _happenings.Items[^1].More + 1 };
        }
        else
        {
            _happenings.Add(new Happening(++_number, step));
        }
    }

    private void TakeMessage(TraceStep step, TraceMessage message)
    {
        long id = message.Id ?? 0;
        List<Slot>? copies = _underWay.GetValueOrDefault(id);
        switch (step.Event)
        {
            case TraceEvents.Send when message.From.IsMember && message.To.IsMember:
                Send(id, new Flight(++_number, message, step.Time));
                break;
            case TraceEvents.Dup when copies is [var first, ..]:
                Send(id, first.Flight with { Number = ++_number });
                break;
            case TraceEvents.Recv or TraceEvents.Drop when copies is [var first, ..]:
                first.Flight = first.Flight with
                {
                    Ended = step.Time,
                    Loss = step.Event == TraceEvents.Drop ? step.Why ?? SpaceTimeTexts.Lost : null,
                };
                copies.RemoveAt(0);
                if (copies.Count == 0)
                {
                    _underWay.Remove(id);
                }

                break;
            default:
                // It was sent before the recording began.
                break;
        }
    }

    private void Send(long id, Flight flight)
    {
        // Messages to clients never arrive, and must not pile up.
        if (_underWay.Count >= OpenLimit)
        {
            _underWay.Clear();
        }

        Slot slot = new() { Flight = flight };
        _flights.Add(slot);
        if (!_underWay.TryAdd(id, [slot]))
        {
            _underWay[id].Add(slot);
        }
    }

    /// <summary>Holds a message, whose end comes later.</summary>
    private sealed class Slot
    {
        public required Flight Flight { get; set; }
    }
}

/// <summary>
/// A list with a limit. The latest half is complete. Of older routine items it keeps every second, then every fourth, and so on, over the
/// whole past.
/// </summary>
/// <param name="limit">Most items; 4 or more.</param>
internal sealed class ThinnedList<T>(int limit, Func<T, bool> isRoutine)
{
    private int _outlined;
    private int _stride = 1;

    public List<T> Items { get; private set; } = [];

    public void Add(T item)
    {
        if (Items.Count >= limit)
        {
            Thin();
        }

        Items.Add(item);
    }

    private void Thin()
    {
        int latest = Items.Count - (limit / 2);
        int thinned = Math.Min(_outlined, latest);
        List<T> past = [.. Items.Take(thinned), .. OneOf(_stride, Items.Skip(thinned).Take(latest - thinned))];
        int most = limit * 3 / 8;
        if (past.Count > most)
        {
            past = [.. OneOf(2, past)];

            // Too many items that are not routine repeat this, and doubling without end overflows to zero.
            _stride = Math.Min(_stride * 2, limit);
        }

        // Items that are not routine may exceed the limit alone.
        past.RemoveRange(0, Math.Max(0, past.Count - most));
        _outlined = past.Count;
        Items = [.. past, .. Items.Skip(latest)];
    }

    private IEnumerable<T> OneOf(int stride, IEnumerable<T> items)
    {
        int routine = 0;
        return items.Where(item => !isRoutine(item) || routine++ % stride == 0);
    }
}
