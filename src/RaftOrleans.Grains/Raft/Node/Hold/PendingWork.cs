namespace RaftOrleans.Grains;

/// <summary>Counts what a node has begun outside its turns, so that a step can wait for it. Only for use in those turns.</summary>
internal sealed class PendingWork
{
    private TaskCompletionSource? _ended;
    private int _count;

    public Scope Begin()
    {
        _count++;
        return new Scope(this);
    }

    /// <summary>Completes behind all that has been posted, when no work is left.</summary>
    public async Task SettleAsync()
    {
        await Task.Yield();
        while (_count > 0)
        {
            await (_ended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    public void End()
    {
        if (--_count == 0 && _ended is { } ended)
        {
            _ended = null;
            ended.SetResult();
        }
    }

    public readonly struct Scope(PendingWork work) : IDisposable
    {
        public void Dispose() => work.End();
    }
}
