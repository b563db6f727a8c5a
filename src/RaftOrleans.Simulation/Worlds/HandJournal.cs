namespace RaftOrleans.Simulation;

/// <summary>Adds the steps by hand in a stopped world to the journals of its groups, as the control of a held group does.</summary>
/// <param name="record">Gets the name of a group, and an action for its journal.</param>
internal sealed class HandJournal(World world, Func<bool> isStopped, Action<string, GroupAction> record)
{
    /// <summary>More steps in one command count as time that passes, because a file could not hold them.</summary>
    public const int MostStepsAtOnce = 200;

    /// <summary>
    /// The messages that were in flight when the world stopped, and their answers. A replay has come to rest before its steps.
    /// </summary>
    private readonly HashSet<long> _earlier = [];
    private long _lastKnown;

    /// <summary>How many events the world had after the last step by hand.</summary>
    private long _events = -1;

    /// <summary>The world stops, or a step by hand begins. That is a new hold if the world has run by itself since the last one.</summary>
    public void Begin()
    {
        if (_events != world.Events && isStopped() && world.Repetitions == 0)
        {
            foreach (SimulatedGroup group in world.Groups)
            {
                NodeId leader = group.Leader?.Id ?? NodeId.None;
                record(group.Settings.Name, new GroupAction(ActionKind.Hold) { Start = world.Now, End = world.Now, Leader = leader });
            }

            _earlier.Clear();
            _lastKnown = 0;
            NoteMessages(areEarlier: true);
            End();
        }
    }

    public void End()
    {
        _events = -1;
        if (isStopped())
        {
            _events = world.Events;
            NoteMessages(areEarlier: false);
        }
    }

    /// <param name="isHandled">Whether a node has noticed it. Many timers find that their deadline has moved.</param>
    public void Add(PendingEvent pending, EventFate fate, TimeSpan delay, bool isHandled)
    {
        bool isEarlier = _earlier.Remove(pending.Id);
        NoteMessages(isEarlier);
        if (isEarlier || pending.Kind == PendingKind.Action || (pending.Message is null && !isHandled) || world.Repetitions > 0)
        {
            return;
        }

        MessageVerb verb = fate switch
        {
            EventFate.Dropped => MessageVerb.Drop,
            EventFate.Delayed => MessageVerb.Delay,
            EventFate.Duplicated => MessageVerb.Duplicate,
            _ => MessageVerb.Deliver,
        };
        IEnumerable<PendingStep> ahead = world.Pending.TakeWhile(other => (other.At, other.Id).CompareTo((pending.At, pending.Id)) < 0)
            .Where(other => !_earlier.Contains(other.Id)).Select(PendingStep.Of);
        GroupAction move = HandMove.Of(PendingStep.Of(pending), ahead, world.Now, verb, delay);
        record(pending.Group, move with { Start = world.Now, End = world.Now });
    }

    private void NoteMessages(bool areEarlier)
    {
        long[] sent = [.. world.Pending.Where(one => one.Message is not null && one.Id > _lastKnown).Select(static one => one.Id)];
        _earlier.UnionWith(areEarlier ? sent : []);
        _lastKnown = sent.Append(_lastKnown).Max();
    }
}
