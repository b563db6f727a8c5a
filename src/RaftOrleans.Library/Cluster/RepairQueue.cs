namespace RaftOrleans.Library;

/// <summary>Carries out the repairs of a plan, a few at a time. All calls come on one thread at a time.</summary>
/// <param name="repair">Must not throw.</param>
/// <param name="done">Called when the plan is used up and one of its repairs has ended, so that the next plan may be better.</param>
internal sealed class RepairQueue(Func<NodeRepair, Task<RepairResult>> repair, Action done, TimeProvider time)
{
    /// <summary>A repair that is still in progress after so many answers continues without its place, so that it does not hold up the others.</summary>
    private const int MaxAnswers = 30;

    /// <summary>How long a group does not try a silo again on which a new member has failed. Each attempt sends the whole state.</summary>
    public static readonly TimeSpan RestAfterFailure = TimeSpan.FromSeconds(30);

    private readonly List<NodeRepair> _running = [];
    private readonly List<(NodeRepair Repair, long At)> _failed = [];
    private Queue<NodeRepair> _waiting = new();
    private bool _hasSucceeded;

    public IReadOnlyList<NodeRepair> Running => [.. _running];

    /// <summary>The repairs whose silos rest.</summary>
    public IReadOnlyList<NodeRepair> Failed =>
        [.. _failed.Where(one => time.GetElapsedTime(one.At) < Rest).Select(static one => one.Repair)];

    /// <inheritdoc cref="RestAfterFailure"/>
    public TimeSpan Rest { get; init; } = RestAfterFailure;

    public int Waiting => _waiting.Count;

    /// <summary>Replaces the repairs that have not begun.</summary>
    public void Replace(IReadOnlyList<NodeRepair> plan)
    {
        _failed.RemoveAll(one => time.GetElapsedTime(one.At) >= Rest);
        HashSet<(string, string)> resting = [.. _failed.Select(static one => (one.Repair.Group, one.Repair.To))];
        _waiting = new Queue<NodeRepair>(plan.Where(one => !resting.Contains((one.Group, one.To))));
        StartMore();
    }

    /// <summary>Stops waiting for the repair of a group, so that another one can begin.</summary>
    public void Leave(string group) => _running.RemoveAll(one => one.Group == group);

    private void StartMore()
    {
        while (_running.Count < KeeperOptions.AtOnce && _waiting.TryDequeue(out NodeRepair? next))
        {
            if (!_running.Exists(other => other.Group == next.Group))
            {
                _running.Add(next);
                _ = RunAsync(next);
            }
        }
    }

    private async Task RunAsync(NodeRepair one)
    {
        await Task.Yield();
        RepairResult outcome = RepairResult.InProgress;
        for (int answers = 0; outcome == RepairResult.InProgress && answers < MaxAnswers && _running.Exists(IsThis); answers++)
        {
            outcome = await repair(one);
        }

        if (outcome == RepairResult.Abandoned)
        {
            _failed.Add((one, time.GetTimestamp()));
        }

        _running.RemoveAll(IsThis);
        _hasSucceeded |= outcome == RepairResult.Ended;
        StartMore();
        if (_running.Count == 0 && _hasSucceeded)
        {
            _hasSucceeded = false;
            done();
        }

        bool IsThis(NodeRepair other) => ReferenceEquals(other, one);
    }
}
