namespace RaftOrleans.Library;

/// <summary>
/// Has groups activate their nodes, a few groups at a time: nothing else restarts a node that receives no calls. All calls come on one thread at a time.
/// </summary>
/// <param name="wake">See <see cref="GroupControl.WakeAsync"/>.</param>
internal sealed class GroupWaker(Func<string, Task<bool>> wake)
{
    /// <summary>A busy silo answers later, and so gets fewer groups to start.</summary>
    public const int AtOnce = 32;

    /// <summary>Groups that are looked after in one round without a reason, so that a round costs the same with any number of them.</summary>
    public const int PerRound = 100;

    private readonly Queue<string> _due = new();
    private readonly HashSet<string> _isDue = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unsettled = new(StringComparer.Ordinal);
    private int _workers;
    private int _next;

    /// <summary>Wakes the groups that had something left to do, and the next ones in turn.</summary>
    /// <param name="isForAll">Whether any group may need it.</param>
    public void Round(IReadOnlyList<string> groups, bool isForAll)
    {
        foreach (string group in _unsettled)
        {
            Add(group);
        }

        _unsettled.Clear();
        for (int left = isForAll ? groups.Count : Math.Min(PerRound, groups.Count); left > 0; left--)
        {
            _next = (_next + 1) % groups.Count;
            Add(groups[_next]);
        }

        while (_workers < AtOnce && _due.Count > 0)
        {
            _ = WorkAsync();
        }
    }

    public void Stop() => _due.Clear();

    private void Add(string group)
    {
        if (_isDue.Add(group))
        {
            _due.Enqueue(group);
        }
    }

    private async Task WorkAsync()
    {
        _workers++;
        while (_due.TryDequeue(out string? group))
        {
            _isDue.Remove(group);
            Task<bool> woken = wake(group);
            await ((Task)woken).ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
            if (woken is not { IsCompletedSuccessfully: true, Result: true })
            {
                _unsettled.Add(group);
            }
        }

        _workers--;
    }
}
