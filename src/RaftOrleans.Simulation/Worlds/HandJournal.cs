namespace RaftOrleans.Simulation;

/// <summary>Adds the steps by hand in a stopped world to the journals of its groups, as the control of a held group does.</summary>
/// <param name="record">Gets the name of a group, and an action for its journal.</param>
internal sealed class HandJournal(World world, Func<bool> isStopped, Action<string, GroupAction> record)
{
    /// <summary>More steps in one command count as time that passes, because a file could not hold them.</summary>
    public const int MostStepsAtOnce = 200;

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

            End();
        }
    }

    public void End() => _events = isStopped() ? world.Events : -1;

    /// <param name="isHandled">Whether a node has noticed it. Many timers find that their deadline has moved.</param>
    public void Add(PendingEvent pending, EventFate fate, TimeSpan delay, bool isHandled)
    {
        if (pending.Kind == PendingKind.Action || (pending.Message is null && !isHandled) || world.Repetitions > 0)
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
            .Select(PendingStep.Of);
        record(pending.Group, HandMove.Of(PendingStep.Of(pending), ahead, world.Now, verb, delay) with { Start = world.Now, End = world.Now });
    }
}
