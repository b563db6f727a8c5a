using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>Tends the <see cref="ClearedStates"/> of all grain storages of this silo.</summary>
internal sealed class ClearedStatesWatch([Clock] TimeProvider time) : SiloWorker(time)
{
    private readonly ConcurrentDictionary<ClearedStates, Task> _tending = new();

    public ClearedStates Add(DocumentClient group)
    {
        ClearedStates states = new(group, QuotaDuties.Standard);
        _tending[states] = Task.CompletedTask;
        return states;
    }

    protected override async Task RunAsync(CancellationToken stop)
    {
        for (; !stop.IsCancellationRequested; await DelayAsync(ClearedStates.Period, stop))
        {
            // A group without a majority must not delay the renewals in the others.
            foreach ((ClearedStates states, Task ended) in _tending.Where(static group => group.Value.IsCompleted))
            {
                _tending[states] = states.TendAsync(stop);
                await ended;
            }
        }
    }
}
