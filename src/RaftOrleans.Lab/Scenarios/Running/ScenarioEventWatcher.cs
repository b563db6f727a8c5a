namespace RaftOrleans.Lab;

/// <summary>Follows a group's events from its creation on, because no world keeps all of them: elections and violations.</summary>
/// <remarks>
/// It polls, because in a driven world a script may wait only for the world's time. It also takes leaders from the status, since events may
/// be late.
/// </remarks>
/// <param name="keepsStory">Whether it keeps the last events for a reader.</param>
internal sealed class ScenarioEventWatcher(ILab lab, ILabGroup group, bool keepsStory = false)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly SortedSet<(long Term, NodeId Node)> _leaders = [];
    private readonly List<(string Property, string Words)> _violations = [];
    private readonly GroupStory? _story = keepsStory ? new() : null;
    private IReadOnlyList<LabEvent>? _beforeViolation;
    private Task _loop = Task.CompletedTask;

    /// <summary>The events themselves, where they are in this process: whether there are new ones is then seen without asking.</summary>
    private EventFeed? _feed;
    private volatile bool _isOver;
    private long _last;
    private string? _lost;

    public int Elections
    {
        get
        {
            lock (_lock)
            {
                return _leaders.Count;
            }
        }
    }

    /// <summary>The first violation that the world has reported, or null.</summary>
    public LabEvent? FirstViolation { get; private set; }

    /// <summary>The properties that the world has reported as violated, in order, and how.</summary>
    public IReadOnlyList<(string Property, string Words)> Violations
    {
        get
        {
            lock (_lock)
            {
                return [.. _violations];
            }
        }
    }

    /// <summary>Describes the events that are known to be missing, or null.</summary>
    public string? Lost
    {
        get
        {
            lock (_lock)
            {
                return _lost;
            }
        }
    }

    /// <summary>Terms with more than one leader, in words.</summary>
    public IReadOnlyList<string> SplitTerms
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. _leaders.GroupBy(static leader => leader.Term, static leader => leader.Node).Where(static term => term.Count() > 1)
                        .Select(term => $"term {term.Key} had the leaders {string.Join(" and ", term)}"),
                ];
            }
        }
    }

    /// <summary>In the simulator, our own nodes report an election at once, so the status cannot show an unknown leader.</summary>
    private bool IsUpToDate => lab is SimulatedLab { HasGuestNodes: false } && _feed?.Last == Volatile.Read(ref _last);

    /// <summary>The last events that are worth telling, oldest first.</summary>
    /// <param name="untilViolation">Whether they end with the first violation, if there is one.</param>
    public IReadOnlyList<LabEvent> Story(bool untilViolation)
    {
        lock (_lock)
        {
            return (untilViolation ? _beforeViolation : null) ?? _story?.Past ?? [];
        }
    }

    public async Task StartAsync()
    {
        // In a live world others create and delete groups meanwhile.
        _feed = lab is SimulatedLab simulated ? await simulated.InTurnAsync(() => simulated.FeedOf(group.Name)) : null;
        _loop = LoopAsync();
    }

    /// <summary>Ends at once, whatever has not been seen.</summary>
    public void Cancel() => _isOver = true;

    /// <summary>Ends, when all that has happened is seen.</summary>
    /// <param name="waits">Whether it waits for the end of its pause, in which the group goes on.</param>
    public async Task StopAsync(bool waits, CancellationToken cancellation)
    {
        _isOver = true;
        await (waits ? _loop : Task.CompletedTask);
        await CatchUpAsync(cancellation);
    }

    public async Task<GroupStatus> CatchUpAsync(CancellationToken cancellation)
    {
        if (_feed?.Last != Volatile.Read(ref _last))
        {
            long after = Volatile.Read(ref _last);
            await foreach (LabEvent labEvent in group.EventsAsync(after, follow: false, cancellation))
            {
                Take(labEvent, after);
            }
        }

        GroupStatus status = await (group is SimulatedLabGroup simulated ? simulated.GetStatusWithoutMessagesAsync() : group.GetStatusAsync(cancellation));
        lock (_lock)
        {
            foreach (NodeStatus node in status.Nodes.Where(node => node is { Health: NodeHealth.Running, Role: Role.Leader }))
            {
                _leaders.Add((node.Term, node.Id));
            }
        }

        return status;
    }

    private async Task LoopAsync()
    {
        while (!_isOver)
        {
            try
            {
                if (!IsUpToDate)
                {
                    await CatchUpAsync(CancellationToken.None);
                }
            }
            catch (LabException)
            {
                // It is asked again; the last time its failure is the run's.
            }

            await lab.DelayAsync(Pause, CancellationToken.None);
        }
    }

    private void Take(LabEvent labEvent, long after)
    {
        lock (_lock)
        {
            // The loop and a step may read the same events at the same time, and learn at the same time that the numbers have begun again.
            if (labEvent.Number <= _last && !(LabEvents.IsBegunAgain(labEvent) && _last >= after))
            {
                return;
            }

            _last = labEvent.Number;
            if (labEvent.Kind != LabEventKind.Violation || FirstViolation is not null)
            {
                // The first violation is told by the expectation that it breaks, or with the verdict.
                _story?.Add(labEvent);
            }

            switch (labEvent.Kind)
            {
                case LabEventKind.Violation:
                    FirstViolation ??= labEvent;
                    _beforeViolation ??= _story?.Past;
                    _violations.Add((labEvent.Name, labEvent.Details));
                    break;
                case LabEventKind.Lost:
                    _lost ??= labEvent.Details;
                    break;
                case LabEventKind.Node when LabEvents.IsElection(labEvent):
                    _leaders.Add((labEvent.Term, labEvent.Node));
                    break;
                default:
                    break;
            }
        }
    }
}
