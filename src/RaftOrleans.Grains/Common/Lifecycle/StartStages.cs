using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>How far the start of this silo has come. The parts that wait do not know those that work on it. Thread-safe.</summary>
internal sealed class StartStages
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _groups = new(StringComparer.Ordinal);

    /// <summary>Completes when the silo may use the data of its cluster, and is cancelled if it may not.</summary>
    public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>For each registered group, why the last attempt to create it has failed.</summary>
    public ConcurrentDictionary<string, string> Obstacles { get; } = new(StringComparer.Ordinal);

    /// <summary>Completes when a registered group exists, and fails if it cannot be created.</summary>
    public TaskCompletionSource Created(string group) =>
        _groups.GetOrAdd(group, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    public Task WhenCreated(string group) => Created(group).Task;
}
