namespace RaftOrleans.Simulation;

/// <content>The readers of its trace.</content>
public sealed partial class SimulatedGroup
{
    private Action<TraceStep>? _steps;
    private Action<TraceStep>? _stepWatcher;

    /// <summary>Gets the steps of a trace; set before the group starts, or null.</summary>
    public Action<TraceStep>? Steps
    {
        set => (_steps, Recorder) = (value, value is null ? null : new StepRecorder(TellStep));
    }

    /// <summary>Adds a second reader while the group runs, or removes it with null. Messages keep their numbers for the first.</summary>
    internal void WatchSteps(Action<TraceStep>? watcher)
    {
        _stepWatcher = watcher;
        if (_steps is null)
        {
            Recorder = watcher is null ? null : new StepRecorder(TellStep);
            _nodes.ForEach(node => node.Core?.IsTracing = IsTracing);
        }
    }

    private void TellStep(TraceStep step)
    {
        _steps?.Invoke(step);
        _stepWatcher?.Invoke(step);
    }
}
