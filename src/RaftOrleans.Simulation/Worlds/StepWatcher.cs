namespace RaftOrleans.Simulation;

/// <summary>Records the events of one step by hand, and the nodes before and after each. It changes neither the run nor its hash.</summary>
internal sealed class StepWatcher
{
    public const int MaxEvents = WatchedStep.MaxEvents;

    private readonly string? _group;
    private readonly Queue<WatchedEvent> _events = new();
    private readonly Dictionary<(string Group, int Node), NodeMoment> _first;
    private Dictionary<(string Group, int Node), NodeMoment> _latest = [];
    private World _world;
    private WatchedEvent? _input;

    /// <summary>A trace reports a crash before the node loses its state.</summary>
    private (WatchedEvent Event, SimulatedNode Node)? _crash;
    private bool _isComplete;
    private bool _isHandled;

    /// <param name="group">The only group that the step can change, or null.</param>
    public StepWatcher(World world, string? group = null)
    {
        (_world, _group) = (world, group);
        _first = Moments();
    }

    private IEnumerable<SimulatedGroup> Groups => _world.Groups.Where(group => _group is null || group.Settings.Name == _group);

    public static WatchedStep Watch(World world, Action step, string? group = null) => new StepWatcher(world, group).Follow(step, isAll: true);

    /// <summary>Takes several steps. Only the last ones are followed, so that a million stay fast.</summary>
    /// <param name="step">Returns false if nothing is left to happen.</param>
    public static WatchedStep Repeat(World world, long count, Func<bool> step)
    {
        StepWatcher watcher = new(world);
        long followed = world.Journal is not null && count <= HandJournal.MostStepsAtOnce ? count : Math.Min(count, MaxEvents);
        Take(count - followed);
        return watcher.Follow(() => Take(followed), isAll: count <= MaxEvents);

        void Take(long steps)
        {
            while (steps-- > 0 && step())
            {
            }
        }
    }

    /// <param name="world">The world after the step. A jump to an earlier moment creates a new one.</param>
    public WatchedStep End(World world)
    {
        _world = world;
        return new WatchedStep([.. _events], _isComplete, [.. Groups.SelectMany(static group => group.Nodes).Select(node => Since(_first, node))]);
    }

    /// <summary>The world has finished an event. If it has left no trace, no node has handled it.</summary>
    public void Finished(PendingEvent pending, SimulatedNode? node, EventFate fate, TimeSpan delay)
    {
        FinishCrash();
        _world.Journal?.Add(pending, fate, delay, _isHandled);
        if (!_isHandled)
        {
            Add(new WatchedEvent(_world.Now, pending.Group)
            {
                Unhandled = UnhandledEvent.Of(pending.Kind, pending.Node, pending.Message),
                Fate = fate,
                Node = node is null ? null : Advance(node),
            });
        }

        _isHandled = false;
    }

    /// <summary>The world has repeated a recorded command.</summary>
    public void Repeated()
    {
        FinishCrash();
        _isHandled = false;
    }

    private NodeMoment MomentOf(SimulatedNode node)
    {
        NodeStatus status = SimulatedStatus.Of(node, _world.Now);
        return node.Core?.Log is { } log
            ? NodeMoment.Of(status, log)
            : new NodeMoment(status, node.Durable.Entries is [.., var last] ? last.Term : node.Durable.LogBase.Term, null);
    }

    private WatchedStep Follow(Action step, bool isAll)
    {
        (_latest, _isComplete, _world.Watcher) = (Moments(), isAll, this);
        _world.Journal?.Begin();
        List<SimulatedGroup> groups = [.. Groups];
        groups.ForEach(group => group.WatchSteps(traced => Note(group, traced)));
        try
        {
            step();
        }
        finally
        {
            _world.Journal?.End();
            _world.Watcher = null;
            groups.ForEach(static group => group.WatchSteps(null));
        }

        FinishCrash();
        return End(_world);
    }

    private void Note(SimulatedGroup group, TraceStep step)
    {
        if (!WatchedEvent.IsCause(step))
        {
            _input?.Effects.Add(step);
            return;
        }

        FinishCrash();
        SimulatedGroupSettings settings = group.Settings;
        SimulatedNode? node = group.Nodes.FirstOrDefault(node => node.Id.Number == step.Node.Number);
        WatchedEvent happened = new(step.Time, settings.Name)
        {
            Cause = step,
            Node = node is null ? null : Advance(node),
            HasStandardRules = settings.Guest is null && settings.Host == HostDuties.Standard && settings.Rules == SafetyRules.Standard
                && settings.Options.Variant is null,
        };
        _input = step.State is null ? _input : happened;
        _crash = step.Event == TraceEvents.Crash ? (happened, node!) : null;
        _isHandled = true;
        Add(happened);
    }

    private void FinishCrash()
    {
        if (_crash is var (happened, node))
        {
            happened.Node = Advance(node);
            _crash = null;
        }
    }

    private void Add(WatchedEvent happened)
    {
        _events.Enqueue(happened);
        if (_events.Count > MaxEvents)
        {
            _events.Dequeue();
            _isComplete = false;
        }
    }

    private WatchedNode Advance(SimulatedNode node)
    {
        WatchedNode watched = Since(_latest, node);
        _latest[(node.GroupName, node.Id.Number)] = watched.After;
        return watched;
    }

    private WatchedNode Since(Dictionary<(string, int), NodeMoment> before, SimulatedNode node)
    {
        NodeMoment now = MomentOf(node);
        return new WatchedNode(node.GroupName, before.GetValueOrDefault((node.GroupName, node.Id.Number), now), now);
    }

    private Dictionary<(string, int), NodeMoment> Moments() =>
        Groups.SelectMany(static group => group.Nodes).ToDictionary(static node => (node.GroupName, node.Id.Number), MomentOf);
}
