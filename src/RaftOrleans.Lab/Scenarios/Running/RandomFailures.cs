namespace RaftOrleans.Lab;

/// <summary>Crashes and restarts nodes beside the steps of a run, after exponentially distributed times.</summary>
internal sealed class RandomFailures(ScenarioRun run, ScenarioAction.Failures failures, Func<Task> changed)
{
    /// <summary>With fewer crashes, most runs never lose a majority, and a few decide the result.</summary>
    private const int FewCrashes = 10;

    /// <summary>Timers of the simulated world cannot be cancelled, so the loop wakes this often to see whether it should end.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromMilliseconds(10);

    private readonly DeterministicRandom _random = new(run.Chance.NextUInt64());
    private readonly PriorityQueue<(NodeId Node, ProcessAction Action), TimeSpan> _planned = new();
    private readonly SortedSet<NodeId> _down = [];
    private Task _loop = Task.CompletedTask;
    private volatile bool _isOver;
    private int _crashes;
    private string? _refusal;

    public string? Hint => _refusal ?? (_crashes < FewCrashes ? $"a run had {TooFew}" : null);

    private static string TooFew => $"fewer than {FewCrashes} failures; let it last longer, or use many runs";

    /// <summary>The hint for failures that no step ends, from the time that is left.</summary>
    public string? HintFor(TimeSpan left) =>
        _planned.Count * (left / (failures.Up + failures.Down)) < FewCrashes ? $"an average run has {TooFew}" : null;

    public void Start(IEnumerable<NodeId> nodes)
    {
        // Each node begins as it would be at a random moment. If all began running, a short run would flatter the group.
        foreach (NodeId node in nodes)
        {
            bool isDown = _random.Chance(failures.Down / (failures.Up + failures.Down));
            _planned.Enqueue((node.WithoutIncarnation(), ProcessAction.Crash), run.Lab.Now + (isDown ? TimeSpan.Zero : Draw(failures.Up)));
        }

        _loop = LoopAsync();
    }

    public void Cancel() => _isOver = true;

    /// <summary>Ends the failures, and restarts the nodes that they have left crashed.</summary>
    public async Task StopAsync()
    {
        Cancel();
        await _loop;
        foreach (NodeId node in _down.ToList())
        {
            await ChangeAsync(node, ProcessAction.Restart);
        }
    }

    private TimeSpan Draw(TimeSpan mean) => mean * -Math.Log(1 - _random.NextDouble());

    private async Task LoopAsync()
    {
        while (!_isOver && _planned.TryPeek(out (NodeId Node, ProcessAction Action) next, out TimeSpan due))
        {
            if (due - run.Lab.Now is { Ticks: > 0 } early)
            {
                await run.Lab.DelayAsync(early < LongestSleep ? early : LongestSleep, run.Cancellation);
                continue;
            }

            bool isCrash = next.Action == ProcessAction.Crash;
            _planned.DequeueEnqueue(
                (next.Node, isCrash ? ProcessAction.Restart : ProcessAction.Crash), due + Draw(isCrash ? failures.Down : failures.Up));
            await ChangeAsync(next.Node, next.Action);
        }
    }

    /// <summary>A node that a step has crashed or paused stays as it is.</summary>
    private async Task ChangeAsync(NodeId server, ProcessAction action)
    {
        NodeStatus node = (await run.Group.GetStatusAsync(run.Cancellation)).Node(server);
        if (action == ProcessAction.Crash && node.Health == NodeHealth.Running)
        {
            await CrashAsync(node);
        }
        else if (action == ProcessAction.Restart && _down.Remove(server) && node.Health == NodeHealth.Crashed)
        {
            await RestartAsync(node);
        }

        await changed();
    }

    private async Task CrashAsync(NodeStatus node)
    {
        try
        {
            await run.Group.CrashAsync(node.Id, run.Cancellation);
            _down.Add(node.Id.WithoutIncarnation());
            _crashes++;
        }
        catch (LabException refused) when (refused.Reason == LabFailure.Conflict)
        {
            // A step or its own disk has stopped it since the status was read, so it is not ours to restart.
        }
    }

    private async Task RestartAsync(NodeStatus node)
    {
        try
        {
            await run.Group.RestartAsync(node.Id, run.Cancellation);
        }
        catch (LabException refused) when (refused.Reason == LabFailure.Unavailable)
        {
            // Its disk may work again at its next repair.
            _down.Add(node.Id.WithoutIncarnation());
            _refusal = refused.Message;
        }
    }
}
