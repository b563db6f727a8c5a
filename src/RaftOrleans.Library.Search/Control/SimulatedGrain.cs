namespace RaftOrleans.Library.Search;

/// <summary>Stands for Orleans around a grain with a stored record: a call activates it on any silo, and a write is refused if another has come first.</summary>
/// <param name="activate">Gets the stored record.</param>
/// <param name="deactivate">Called when a write has failed.</param>
internal sealed class SimulatedGrain<TRecord, TGrain>(
    KeptCluster cluster, string name, TRecord empty, Func<SimulatedGrain<TRecord, TGrain>.Activation, TRecord, Task<TGrain>> activate, Action<TGrain> deactivate)
    where TGrain : class
{
    private readonly KeptCluster _cluster = cluster;
    private readonly Action<TGrain> _deactivate = deactivate;
    private Activation? _current;
    private long _revision;

    /// <summary>The record, as no silo can see it without a call.</summary>
    public TRecord Stored { get; private set; } = empty;

    /// <summary>Called after each write, with the record before.</summary>
    public Action<TRecord>? Written { get; set; }

    /// <summary>The activation that gets the calls, if it runs on a silo.</summary>
    public TGrain? On(KeptSilo silo) => _current is { Host.IsDead: false } current && current.Host.Silo == silo ? current.Grain : null;

    public async Task<T> CallAsync<T>(SimulatedSiloProcess from, TimeSpan timeout, Func<TGrain, Task<T>> call)
    {
        if (_current is not { Host.IsDead: false } && _cluster.Silos.FindAll(static silo => silo is { HasJoined: true, Answers: true }) is [_, ..] silos)
        {
            _current = new Activation(this, silos[_cluster.Run.Random.NextInt32(silos.Count)].NewPart());
        }

        if (_current is not { } activation)
        {
            await from.Process.DelayAsync(SimulatedCalls.SharedTimeout);
            throw new LabException(LabFailure.Unavailable, $"no silo can run {name}");
        }

        return await _cluster.Calls.CallAsync(from, activation.Host, timeout, async () => await call(await (activation.Starting ??= StartAsync(activation))));
    }

    /// <summary>Gives the calls to a new activation. The old one learns nothing of that, and ends after a time.</summary>
    public void Reactivate(TimeSpan overlap)
    {
        if (_current is { } old)
        {
            _cluster.Run.Note($"{name} is activated again, and ends on {old.Host.Silo} in {overlap.TotalMilliseconds:0} ms");
            _current = null;
            _cluster.Run.World.After(overlap, old.Host.Kill);
        }
    }

    private async Task<TGrain> StartAsync(Activation activation) => activation.Grain = await activate(activation, await activation.ReadAsync());

    internal sealed class Activation(SimulatedGrain<TRecord, TGrain> grain, SimulatedSiloProcess host)
    {
        private const string Overtaken = "another activation has written the record";

        private long _revision;

        public SimulatedSiloProcess Host => host;

        public Task<TGrain>? Starting { get; set; }

        public TGrain? Grain { get; set; }

        public async Task<TRecord> ReadAsync()
        {
            (TRecord record, _revision) = await UseStoreAsync(() => (grain.Stored, grain._revision));
            return record;
        }

        public async Task VerifyAsync()
        {
            if (await UseStoreAsync(() => grain._revision) != _revision)
            {
                throw Leave(Overtaken);
            }
        }

        public async Task StoreAsync(TRecord record)
        {
            long expected = _revision;
            _revision = await UseStoreAsync(() =>
            {
                if (expected != grain._revision)
                {
                    return -1;
                }

                (TRecord before, grain.Stored) = (grain.Stored, record);
                grain.Written?.Invoke(before);
                return ++grain._revision;
            }) is >= 0 and var next ? next : throw Leave(Overtaken);
        }

        private async Task<T> UseStoreAsync<T>(Func<T> effect)
        {
            try
            {
                return await grain._cluster.Calls.AskSharedAsync(host.Silo!, host.Process, effect);
            }
            catch (IOException failure)
            {
                throw Leave(failure.Message);
            }
        }

        private LabException Leave(string reason)
        {
            grain._current = grain._current == this ? null : grain._current;
            if (Grain is not null)
            {
                grain._deactivate(Grain);
            }

            return new LabException(LabFailure.Unavailable, reason);
        }
    }
}
