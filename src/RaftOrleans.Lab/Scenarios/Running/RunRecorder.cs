namespace RaftOrleans.Lab;

/// <summary>Records what the nodes of a run do: all of it for a report, and otherwise enough for its measures.</summary>
/// <remarks>If the run has an <see cref="IRunWatch"/>, that collects the steps instead.</remarks>
/// <param name="reader">Also gets every step, or null.</param>
internal sealed class RunRecorder(ILab lab, ILabGroup group, bool recordsAll, Action<TraceStep>? reader) : IDisposable
{
    /// <summary>Most entries of each log that a report shows.</summary>
    private const int MaxLogLines = 400;

    private readonly List<RunPoint> _points = [];
    private StepCollector _steps = new(recordsAll);
    private IDisposable? _following;

    /// <inheritdoc cref="ScenarioResult.Points"/>
    public IReadOnlyList<RunPoint> Points => _points;

    public long Messages => _steps.Messages;

    /// <summary>Follows the commits as they happen, where the run alone drives its world; otherwise null.</summary>
    public GroupOutage? Outage { get; private set; }

    /// <summary>Call it before the group is created.</summary>
    public async Task StartAsync()
    {
        if (lab is SimulatedLab simulated)
        {
            Outage = simulated.Clock is UnsupportedClock ? new GroupOutage() : null;
            _steps = new StepCollector(recordsAll, Outage is null ? null : Outage.Add);
            Action<TraceStep> sink = recordsAll ? AddWithPoint : _steps.Add;
            _following = await simulated.FollowAsync(group.Name, sink + reader);
        }
        else if (recordsAll || (reader is not null && lab is ITracingLab))
        {
            ITracingLab tracing = lab as ITracingLab ?? throw new LabException(LabFailure.Unsupported, "this lab cannot trace its nodes");
            tracing.Trace(group.Name, _steps.Add + reader);
        }
    }

    /// <summary>Only the simulated world is sure to have all nodes in this process.</summary>
    public RunObservation Take() => _following is null ? _steps.Take() with { Messages = null } : _steps.Take();

    public async Task<IReadOnlyList<NodeLog>> ReadLogsAsync(CancellationToken cancellation)
    {
        List<NodeLog> logs = [];
        GroupStatus status = await group.GetStatusAsync(cancellation);
        foreach (NodeStatus node in status.Nodes)
        {
            long from = Math.Max(node.FirstIndex, node.LastIndex - MaxLogLines + 1);
            try
            {
                IReadOnlyList<LogLine> lines = await group.ReadLogAsync(node.Id, Math.Max(1, from), MaxLogLines, cancellation);
                bool isRunning = node.Health is NodeHealth.Running or NodeHealth.Paused;
                long? unsynced = node.HasOnlyInMemory(node.LastIndex) ? node.DurableIndex + 1 : null;
                logs.Add(new NodeLog(node.Id, isRunning, node.CommitIndex, node.LastIndex, lines) { FirstUnsynced = unsynced });
            }
            catch (LabException)
            {
                // A log that cannot be read now is missing in the report; the run is judged by other means.
            }
        }

        return logs;
    }

    public void Dispose() => _following?.Dispose();

    private void AddWithPoint(TraceStep step)
    {
        _steps.Add(step);
        _points.Add(((SimulatedLab)lab).Point);
    }
}
