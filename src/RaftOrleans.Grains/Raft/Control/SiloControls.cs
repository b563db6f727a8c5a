using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The controls on this silo.</summary>
internal sealed class SiloControls(IGrainFactory grains, [Clock] TimeProvider time)
{
    private readonly ConcurrentDictionary<string, IControlGrain> _controls = new(StringComparer.Ordinal);

    public IEnumerable<KeyValuePair<string, IControlGrain>> All => _controls;

    public bool Has(string group) => _controls.ContainsKey(group);

    public void Add(string group, IControlGrain control) => _controls[group] = control;

    public void Remove(string group, IControlGrain control) => _controls.TryRemove(KeyValuePair.Create(group, control));

    /// <summary>Asks the control of a group, wherever it is.</summary>
    /// <param name="question">A call that changes nothing and interleaves with all others.</param>
    public Task<T> AskAsync<T>(string group, Func<IControlGrain, Task<T>> question) => _controls.TryGetValue(group, out IControlGrain? control)
        ? AskInTurnAsync(control, question)
        : GrainCall.AskAsync(() => question(grains.GetControl(group)), time);

    /// <summary>A turn on the activation costs a fraction of a grain call.</summary>
    private static Task<T> AskInTurnAsync<T>(IControlGrain control, Func<IControlGrain, Task<T>> question)
    {
        Task<Task<T>> turn = new(() => question(control));
        ((IGrainBase)control).GrainContext.Scheduler.QueueTask(turn);
        return turn.Unwrap();
    }
}
