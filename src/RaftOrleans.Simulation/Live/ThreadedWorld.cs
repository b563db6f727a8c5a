using System.Collections.Concurrent;

namespace RaftOrleans.Simulation;

/// <summary>A paced world on a thread of its own.</summary>
internal sealed class ThreadedWorld : PacedWorld
{
    private const int EventsPerSlice = 2_000;

    private readonly BlockingCollection<Action> _actions = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Breaks _breaks;

    public ThreadedWorld(World world)
        : base(world)
    {
        _breaks = Breaks.OnOwnThread(Ended);
        new Thread(Loop) { Name = "simulated world", IsBackground = true }.Start();
    }

    public override Task<T> InvokeAsync<T>(Func<Breaks, ValueTask<T>> action)
    {
        TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            _actions.Add(() => _breaks.Finish(breaks => DoAsync(action, breaks, done)));
        }
        catch (InvalidOperationException)
        {
            done.SetException(HasEnded());
        }

        return done.Task;
    }

    public override async ValueTask DisposeAsync()
    {
        _actions.CompleteAdding();
        await base.DisposeAsync();
        await _ended.Task;
        _actions.Dispose();
    }

    private void Loop()
    {
        try
        {
            while (!_actions.IsCompleted)
            {
                if (_actions.TryTake(out Action? action, HandleDueEvents(EventsPerSlice)))
                {
                    AdvanceIdly();
                    action();
                }
            }

            _ended.SetResult();
        }
        catch (Exception e)
        {
            // A bug of the product: those who wait for the end get the exception.
            _actions.CompleteAdding();
            _ended.SetException(e);
        }
    }
}
