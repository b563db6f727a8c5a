using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The traces of groups on this silo, in the order of events. They bypass grains, because each step would cost a call.</summary>
internal sealed class StepTraces
{
    private readonly ConcurrentDictionary<string, StepTrace> _traces = new(StringComparer.Ordinal);

    /// <summary>Begins a trace of a group that is created later.</summary>
    /// <param name="sink">Gets the steps, one at a time, in the order of their times.</param>
    public void Begin(string group, Action<TraceStep> sink) => Of(group).Sinks.SetTrace(Guard(sink));

    public void End(string group) => Of(group).Sinks.SetTrace(null);

    /// <summary>Reports the steps of a group until the returned object is disposed.</summary>
    public IDisposable Follow(string group, Action<TraceStep> sink)
    {
        StepSinks sinks = Of(group).Sinks;
        Action<TraceStep> guarded = Guard(sink);
        sinks.Add(guarded);
        return new Following(sinks, guarded);
    }

    /// <summary>The trace of a group. Its nodes keep this object, because readers may come and go while they run.</summary>
    public StepTrace Of(string group) => _traces.GetOrAdd(group, static _ => new StepTrace());

    /// <summary>Sinks are code of the application, and run in the turn of a node.</summary>
    private static Action<TraceStep> Guard(Action<TraceStep> sink) => step => TelemetryListeners.Call((sink, step), static call => call.sink(call.step));

    private sealed class Following(StepSinks sinks, Action<TraceStep> sink) : IDisposable
    {
        public void Dispose() => sinks.Remove(sink);
    }
}

/// <summary>The steps of a group's nodes on this silo, for readers of the trace.</summary>
internal sealed class StepTrace
{
    private readonly Lock _lock = new();
    private readonly StepRecorder _recorder;
    private TimeSpan _last = TimeSpan.MinValue;

    public StepTrace() => _recorder = new StepRecorder(Take);

    public StepSinks Sinks { get; } = new();

    /// <summary>Makes the steps, or null without a reader.</summary>
    public StepRecorder? Recorder => Sinks.IsEmpty ? null : _recorder;

    /// <summary>A held group may have been ahead of real time.</summary>
    public void AllowEarlierTimes()
    {
        lock (_lock)
        {
            _last = TimeSpan.MinValue;
        }
    }

    /// <summary>Nodes look at the clock and speak in different orders: a step is never told to be before the one before it.</summary>
    private void Take(TraceStep step)
    {
        lock (_lock)
        {
            _last = step.Time > _last ? step.Time : _last;
            Sinks.Tell(step with { Time = _last });
        }
    }
}
