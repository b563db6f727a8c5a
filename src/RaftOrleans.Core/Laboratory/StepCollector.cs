namespace RaftOrleans.Core;

/// <summary>Collects the steps of a group's nodes during a scenario, in either world. Thread-safe.</summary>
/// <param name="keepsAll">Whether to keep a whole trace. Otherwise it keeps only the steps that the measures of a run need.</param>
/// <param name="committing">Gets the steps that show commits, which are then not kept. A long run has millions.</param>
internal sealed class StepCollector(bool keepsAll, Action<TraceStep>? committing = null)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, (long Term, long Commit, bool IsWaiting)> _progress = [];
    private List<TraceStep> _steps = [];
    private long _messages;

    public long Messages => Interlocked.Read(ref _messages);

    public void Add(TraceStep step)
    {
        lock (_lock)
        {
            _messages += step.Event == TraceEvents.Send ? 1 : 0;
            bool showsProgress = ShowsProgress(step);
            if (showsProgress)
            {
                committing?.Invoke(step);
            }

            if (keepsAll || (showsProgress && committing is null) || ConcernsLeadership(step))
            {
                _steps.Add(keepsAll ? step : step with { Message = null });
            }
        }
    }

    /// <summary>Returns what it has collected since the last call.</summary>
    public RunObservation Take()
    {
        lock (_lock)
        {
            RunObservation taken = new(_steps, []) { Messages = _messages, HasCommits = true };
            (_steps, _messages) = ([], 0);
            return taken;
        }
    }

    /// <summary>Whether a leader has committed entries, or has begun to wait for a commit.</summary>
    private bool ShowsProgress(TraceStep step)
    {
        if (step.State is not { Role: Role.Leader } state)
        {
            return false;
        }

        (long, long, bool) before = _progress.GetValueOrDefault(step.Node);
        _progress[step.Node] = (state.Term, state.Commit, state.Length > state.Commit);
        return _progress[step.Node] != before;
    }

    private static bool ConcernsLeadership(TraceStep step) =>
        step.Event is TraceEvents.Leader or TraceEvents.Role or TraceEvents.Timeout or TraceEvents.Crash or TraceEvents.Wipe;
}
