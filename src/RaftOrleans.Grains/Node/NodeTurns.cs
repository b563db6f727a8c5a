namespace RaftOrleans.Grains;

/// <summary>
/// Runs the work of one node on its scheduler, in the order of arrival. Work that arrives together shares a task, which costs more than most
/// inputs do. Thread-safe.
/// </summary>
internal sealed class NodeTurns(TaskScheduler scheduler)
{
    /// <summary>Most work in one task, so that a busy node leaves the scheduler to grain calls and finished writes, too.</summary>
    public const int MostInARow = 64;

    private readonly Queue<(Action<object> Work, object State)> _waiting = new();
    private bool _hasTask;

    public void Post(Action<object> work, object state)
    {
        lock (_waiting)
        {
            _waiting.Enqueue((work, state));
            if (_hasTask)
            {
                return;
            }

            _hasTask = true;
        }

        StartTask();
    }

    private void StartTask() =>
        _ = Task.Factory.StartNew(static turns => ((NodeTurns)turns!).Run(), this, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler);

    private void Run()
    {
        bool hasMore = true;
        try
        {
            for (int done = 0; done < MostInARow && (hasMore = TryTake(out (Action<object> Work, object State) next)); done++)
            {
                next.Work(next.State);
            }
        }
        finally
        {
            if (hasMore)
            {
                StartTask();
            }
        }
    }

    private bool TryTake(out (Action<object> Work, object State) next)
    {
        lock (_waiting)
        {
            return _hasTask = _waiting.TryDequeue(out next);
        }
    }
}
