using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The controls on this silo. Each node that starts asks its control twice.</summary>
internal sealed class SiloControls(IGrainFactory grains) : ISiloWarnings
{
    private readonly ConcurrentDictionary<string, ControlGrain> _controls = new(StringComparer.Ordinal);

    public IEnumerable<string> Warnings => _controls.Where(static control => control.Value.AwaitsRestore).Select(static control => control.Key).ToArray() is [_, ..] groups
        ? [$"the restore of {ClusterCut.NameSome(groups)} has not ended; repeat it if it was interrupted"]
        : [];

    public void Add(string group, ControlGrain control) => _controls[group] = control;

    public void Remove(string group, ControlGrain control) => _controls.TryRemove(KeyValuePair.Create(group, control));

    /// <summary>Asks the control of a group, wherever it is.</summary>
    /// <param name="question">A call that changes nothing and interleaves with all others.</param>
    public Task<T> AskAsync<T>(string group, Func<IControlGrain, Task<T>> question) => _controls.TryGetValue(group, out ControlGrain? control)
        ? AskInTurnAsync(control, question)
        : GrainCall.AskAsync(() => question(grains.GetControl(group)));

    /// <summary>A turn on the activation costs a fraction of a grain call.</summary>
    private static Task<T> AskInTurnAsync<T>(ControlGrain control, Func<IControlGrain, Task<T>> question)
    {
        Task<Task<T>> turn = new(() => question(control));
        control.GrainContext.Scheduler.QueueTask(turn);
        return turn.Unwrap();
    }
}
