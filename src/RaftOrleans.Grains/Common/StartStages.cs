using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>How far the start of this silo has come. The parts that wait do not know those that work on it. Thread-safe.</summary>
internal sealed class StartStages
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<Func<CancellationToken, Task>> _steps = new();

    /// <summary>Completes when the silo may use the data of its cluster, and is cancelled if it may not.</summary>
    public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>For each registered group, why the last attempt to create it has failed.</summary>
    public ConcurrentDictionary<string, string> Obstacles { get; } = new(StringComparer.Ordinal);

    /// <summary>Completes when a registered group exists, and fails if it cannot be created.</summary>
    public TaskCompletionSource Created(string group) =>
        _groups.GetOrAdd(group, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    public Task WhenCreated(string group) => Created(group).Task;

    /// <summary>Subscribes a step that groups need to the stage of an active silo. It runs once, then or earlier.</summary>
    public void OnceActive(ISiloLifecycle lifecycle, string name, Func<CancellationToken, Task> start, Func<Task>? stop = null)
    {
        Task? started = null;
        _steps.Enqueue(StartOnce);
        lifecycle.Subscribe(name, ServiceLifecycleStage.Active, StartOnce, _ => stop?.Invoke() ?? Task.CompletedTask);

        Task StartOnce(CancellationToken cancellation) => started ??= start(cancellation);
    }

    /// <summary>Begins the steps of <see cref="OnceActive"/> in the stage before theirs.</summary>
    public Task BeginEarlyAsync(CancellationToken cancellation) => Task.WhenAll(_steps.Select(step => step(cancellation)));
}
