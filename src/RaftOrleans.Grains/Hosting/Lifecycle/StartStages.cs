using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>How far the start of this silo has come. The parts that wait do not know those that work on it. Thread-safe.</summary>
internal sealed class StartStages : ISiloWarnings
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _groups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _postponed = new(StringComparer.Ordinal);

    /// <summary>Completes when the silo may use the data of its cluster, and is cancelled if it may not.</summary>
    public TaskCompletionSource Admitted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>For each registered group, why the last attempt to create it has failed.</summary>
    public ConcurrentDictionary<string, string> Obstacles { get; } = new(StringComparer.Ordinal);

    public IEnumerable<string> Warnings => _postponed.Keys.Select(WhyPostponed).OfType<string>();

    /// <summary>Completes when a registered group exists, and fails if it cannot be created.</summary>
    public TaskCompletionSource Created(string group) =>
        _groups.GetOrAdd(group, static _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    public Task WhenCreated(string group) => Created(group).Task;

    /// <summary>Lets the start end without a group. That lasts until the group exists, because a rollout also stops other silos.</summary>
    /// <returns>False if it was postponed before.</returns>
    public bool Postpone(string group) => _postponed.TryAdd(group, true);

    public bool IsPostponed(string group) => _postponed.ContainsKey(group) && !WhenCreated(group).IsCompleted;

    /// <returns>Null unless it is postponed.</returns>
    public string? WhyPostponed(string group) => IsPostponed(group) ? $"group '{group}' does not exist yet: {Obstacles[group]}" : null;
}
