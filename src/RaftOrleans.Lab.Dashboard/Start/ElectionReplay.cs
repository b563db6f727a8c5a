namespace RaftOrleans.Lab.Dashboard;

/// <summary>
/// An election that is over, as a group that can be watched slowly: in real time it takes a fifth of a second. It is made from the messages
/// and the states of the nodes at that time; what is not known of them is left out.
/// </summary>
internal sealed class ElectionReplay
{
    /// <summary>How long a wait for a timer, and a round of votes, take on the screen, in seconds.</summary>
    private const double Waiting = 9;
    private const double Voting = 7;

    /// <summary>For how many election timeouts the fault that began an election is looked for.</summary>
    private const int MostRounds = 10;

    /// <summary>Time between two rounds of votes.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromMilliseconds(15);

    private readonly GroupSample _before;
    private readonly GroupSample _after;
    private readonly ReplayedNodes _nodes;
    private readonly IReadOnlyList<Part> _parts;

    private ElectionReplay(GroupSample before, GroupSample after, ReplayedNodes nodes, IReadOnlyList<Part> parts) =>
        (_before, _after, _nodes, _parts) = (before, after, nodes, parts);

    /// <summary>The group with its former leader.</summary>
    public GroupSample Before => _before;

    /// <summary>How long the election took from the loss of the leader on.</summary>
    public TimeSpan Took => _parts[^1].To - _parts[0].From;

    /// <summary>How long it takes on the screen.</summary>
    public TimeSpan Length => TimeSpan.FromSeconds(_parts.Sum(static part => part.Seconds));

    /// <summary>The latest election; null where there was none, or its steps are not known.</summary>
    /// <param name="samples">The group as it was seen, oldest first.</param>
    public static ElectionReplay? Latest(StepHistory steps, IReadOnlyList<GroupSample> samples)
    {
        int elected = samples.Count - 1;
        while (elected >= 0 && samples[elected].Status.Leader.IsNone)
        {
            elected--;
        }

        if (elected < 0)
        {
            return null;
        }

        (NodeId Node, long Term) leader = LeaderOf(samples[elected]);
        GroupSample? last = samples.Take(elected).LastOrDefault(sample => !sample.Status.Leader.IsNone && LeaderOf(sample) != leader);
        if (last is null)
        {
            return null;
        }

        // A leader that is cut off leads on during the election, so the last look at it can be many timeouts after its loss.
        GroupSample after = samples.First(sample => sample.Time >= last.Time && LeaderOf(sample) == leader);
        SpaceTimeWindow window = steps.Show(last.Time - (after.Options.ElectionTimeoutMax * MostRounds), after.Time, most: StepHistory.FlightLimit);
        TraceStep[] Steps(params string[] classes) => [.. window.Happenings.Where(one => classes.Contains(one.Class)).Select(static one => one.Step)];
        TimeSpan? won = Steps("leads").LastOrDefault(step => step.Node.Number == leader.Node.Number)?.Time;
        TimeSpan? lastTimeout = Steps("timeout").LastOrDefault(step => step.Node.Number == leader.Node.Number && step.Time < won)?.Time;
        TimeSpan? lost = Steps("bad", "fault").LastOrDefault(step => step.Time < lastTimeout)?.Time;
        TimeSpan? firstTimeout = Steps("timeout").FirstOrDefault(step => step.Time > lost)?.Time;
        GroupSample? before = samples.LastOrDefault(sample => sample.Time < firstTimeout && LeaderOf(sample) == LeaderOf(last));
        return won is null || lost is null || before is null
            ? null
            : new ElectionReplay(before, after, new ReplayedNodes(window, samples), PartsOf(window, lost.Value, won.Value));
    }

    /// <summary>Whether another node leads than before, or the same in a later term.</summary>
    public static bool IsOver(GroupSample before, GroupSample now) => !now.Status.Leader.IsNone && LeaderOf(now) != LeaderOf(before);

    /// <summary>The group at a moment of the election.</summary>
    /// <param name="played">Time on the screen since the beginning.</param>
    public GroupSample At(TimeSpan played)
    {
        double seconds = played.TotalSeconds;
        int place = 0;
        while (place < _parts.Count - 1 && seconds >= _parts[place].Seconds)
        {
            seconds -= _parts[place++].Seconds;
        }

        Part part = _parts[place];
        TimeSpan time = part.From + ((part.To - part.From) * Math.Min(1, seconds / part.Seconds));
        GroupStatus status = _before.Status with { Time = time, Nodes = [.. _before.Status.Nodes.Select(node => _nodes.At(node, time))] };
        return new GroupSample(
            -(long)played.TotalMilliseconds - 1,
            status,
            _after.Network,
            new ClockStatus(time, IsPaused: false, (part.To - part.From).TotalSeconds / part.Seconds, Events: 0, Seed: 0),
            [],
            _before.Story)
        {
            Options = _after.Options,
            UnderWay = _nodes.UnderWay(time, status.Group),
        };
    }

    private static (NodeId Node, long Term) LeaderOf(GroupSample sample) =>
        sample.Status.Leader is { IsNone: false } leader ? (leader, sample.Status.Node(leader).Term) : default;

    /// <summary>Divides the time into waits and rounds of votes, which are far shorter and are played far slower.</summary>
    private static List<Part> PartsOf(SpaceTimeWindow window, TimeSpan lost, TimeSpan won)
    {
        List<Part> parts = [];
        TimeSpan from = lost;
        TimeSpan? begun = null;
        TimeSpan last = lost;
        IEnumerable<TimeSpan> moves = window.Flights.Where(static flight => flight.Class.StartsWith("vote", StringComparison.Ordinal))
            .SelectMany(static flight => new[] { flight.Sent, flight.Ended ?? flight.Sent })
            .Where(time => time > lost && time < won).Order();
        foreach (TimeSpan move in moves.Append(won))
        {
            if (begun is null || move - last > Gap)
            {
                End();
                Add(from, move, Waiting);
                begun = move;
            }

            last = move;
        }

        End();
        return parts;

        void End()
        {
            if (begun is { } start)
            {
                Add(start, last, Voting);
                from = last;
            }
        }

        void Add(TimeSpan start, TimeSpan end, double seconds)
        {
            if (end > start)
            {
                parts.Add(new Part(start, end, seconds));
            }
        }
    }

    /// <param name="Seconds">Its length on the screen.</param>
    private sealed record Part(TimeSpan From, TimeSpan To, double Seconds);
}
