namespace RaftOrleans.Simulation;

/// <content>What a trace tells of it. Nothing here changes what happens, nor the hash that stands for it.</content>
public sealed partial class SimulatedNode
{
    /// <summary>A step is over, and its consequences are in the output.</summary>
    private void Record(NodeOutput output, StepCause cause)
    {
        if (_group.Recorder is { } recorder)
        {
            bool isElection = cause.Event == TraceEvents.Tick && output.Trace.Exists(trace => trace.Kind == TraceKind.ElectionStarted);
            if (!IsExact || (cause.Event == TraceEvents.Tick && cause != NewPlan))
            {
                recorder.Met(_world.Now, Core!, isElection ? TraceEvents.Timeout : cause.Event, cause.Message, cause.Why);
            }

            recorder.Followed(_world.Now, Core!, output.Trace);
            if (IsExact)
            {
                output.Messages.ForEach(message => recorder.Sent(_world.Now, Core!, message));
            }
        }
    }

    /// <summary>Whether anything is the matter with its disk.</summary>
    private bool IsDiskFaulty =>
        _disk.Slowness != 1 || _disk.Latency > TimeSpan.Zero || _disk.StalledUntil > _world.Now || _disk.Trouble != DiskTrouble.None;

    private void Note(string what, string happened)
    {
        _world.Log.Note(Id, what);
        _group.Recorder?.Done(_world.Now, Id, happened);
    }

    /// <summary>Something is the matter with its disk, or is no longer.</summary>
    private void NoteDisk(string what)
    {
        _world.Log.Note(Id, what);
        RecordDisk(what);
    }

    private void RecordDisk(string what) => _group.Recorder?.Changed(
        _world.Now,
        Id,
        TraceEvents.Disk,
        what,
        IsDiskFaulty,
        TracedFaults.OfDisk(SimulatedStatus.DiskOf(this), _disk.Slowness));

    private void NoteClock(string what)
    {
        _world.Log.Note(Id, what);
        _group.Recorder?.Changed(
            _world.Now, Id, TraceEvents.Clock, what, _clock.Drift != 0, TracedFaults.OfClock(SimulatedStatus.ClockOf(this)));
    }

    private void NoteLost(Message message, string why) => _group.Recorder?.Disturbed(_world.Now, Id, Core, TraceEvents.Drop, message, why);

    /// <summary>Why no timer of it can fire, or null.</summary>
    public string? WhyNotFire() => Process != ProcessState.Running ? $"{Id} does not run, so its timers cannot fire"
        : (IsExact ? _deadline : Core!.NextDeadline) == TimeSpan.MaxValue ? $"{Id} waits for no deadline"
        : null;

    internal string GroupName => _group.Settings.Name;

    /// <summary>When its clock shows its next deadline, in the world's time; the end of time where it waits for none.</summary>
    internal TimeSpan DeadlineTime => Core is { } core && _clock.WorldTimeOf(core.NextDeadline) is var due && due > _world.Now ? due
        : Core is null ? TimeSpan.MaxValue
        : _world.Now;

    /// <summary>When it will stand for election unless it hears from a leader, in the world's time; else the end of time.</summary>
    public TimeSpan ElectionTime => Core is { } core ? _clock.WorldTimeOf(core.ElectionDeadline) : TimeSpan.MaxValue;

    /// <summary>Whether a scheduled event still means something to it.</summary>
    internal bool Expects(in ScheduledEvent waiting) => waiting.Kind switch
    {
        not ScheduledEventKind.Delivery when IsExact => waiting.Number == _own[(int)waiting.Kind].Number,
        ScheduledEventKind.Timer => Process == ProcessState.Running && waiting.At == _timerAt,
        ScheduledEventKind.DiskSync => waiting.Number == _disk.Generation,
        _ => true,
    };

    /// <summary>Whether a message to it will not arrive.</summary>
    internal bool IsLost(Message message, long epoch) => _group.IsLost(message, epoch);

    /// <summary>Sets its clock forward to its next deadline, where that is not reached yet.</summary>
    internal void JumpToDeadline()
    {
        TimeSpan deadline = IsExact ? _deadline : Core!.NextDeadline;
        TimeSpan left = deadline > _clock.Now ? deadline - _clock.Now : TimeSpan.Zero;
        (IsExact ? (Action<TimeSpan>)_clock.Skip : SetClockForward)(left);
    }
}
