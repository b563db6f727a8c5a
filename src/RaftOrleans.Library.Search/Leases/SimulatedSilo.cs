using System.Text;

namespace RaftOrleans.Library.Search;

/// <summary>A silo that uses the library's grain directory as Orleans does: it activates grains, answers their calls, and deactivates them.</summary>
internal sealed class SimulatedSilo : ISiloList
{
    private readonly SimulatedCluster _cluster;
    private readonly SortedDictionary<string, SiloLife> _list = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Activation> _activations = new(StringComparer.Ordinal);
    private int _activated;

    /// <param name="address">Its successors have the same one.</param>
    public SimulatedSilo(SimulatedCluster cluster, SimulatedProcess process, int address)
    {
        (_cluster, Process, Address, Self) = (cluster, process, address, $"{address}@{process.Number}");
        Directory = new LeasedDirectory(options => cluster.World.NewClient(process, options), this, SiloOf, process.Time, new LeaseOptions
        {
            Length = cluster.Lease,
            Duties = cluster.World.Duties(LeaseDuties.Standard),
            Ended = (reason, count) => cluster.Lost(this, reason, count),
        });
    }

    public string Self { get; }

    public int Address { get; }

    public SimulatedProcess Process { get; }

    public LeasedDirectory Directory { get; }

    private HeldLease Held => Directory.Leases.Held;

    public SiloLife LifeOf(string silo) => _list.GetValueOrDefault(silo);

    public bool IsSilent(string silo) => _cluster.IsSilent(silo);

    public bool IsFirst(string? without) => _list.FirstOrDefault(silo => silo.Value == SiloLife.Living && silo.Key != without).Key == Self;

    public bool IsPredecessor(string silo) => _cluster.Named(silo) is var other && other.Address == Address && other.Process.Number < Process.Number;

    /// <summary>The list of silos has changed. A silo that is dead stays so.</summary>
    public void Learn(string silo, SiloLife life)
    {
        if (LifeOf(silo) != SiloLife.Dead)
        {
            _list[silo] = life;
            if (life == SiloLife.Dead && IsFirst(without: null))
            {
                _cluster.World.Spawn(() => TryAsync(async () =>
                {
                    await Directory.RemoveSilosAsync([silo]);
                    return true;
                }));
            }
        }
    }

    /// <summary>Calls a grain, and activates it here unless a living silo has it.</summary>
    /// <param name="work">How long the call takes.</param>
    /// <returns>Whether an activation on this silo has answered.</returns>
    public async Task<bool> CallAsync(string grain, TimeSpan work)
    {
        if (!_activations.TryGetValue(grain, out Activation? activation))
        {
            _activations[grain] = activation = new Activation(this, grain, $"{Self} {++_activated}");
            activation.IsRegistered = TryAsync(() => RegisterAsync(activation));
        }

        if (!await activation.IsRegistered)
        {
            Remove(activation);
            return false;
        }

        if (!await MayAnswerAsync(activation))
        {
            return false;
        }

        _cluster.Answers(this, grain, activation.Entry);
        await Process.DelayAsync(work);
        if (!await MayAnswerAsync(activation))
        {
            return false;
        }

        _cluster.Answers(this, grain, activation.Entry);
        return true;
    }

    /// <summary>Whether a call would be answered now. Asking changes nothing, so that a frozen silo stays frozen.</summary>
    public bool CouldAnswer(string grain) => !Process.IsDead
        && _activations.GetValueOrDefault(grain) is { IsEnding: false, Claim: { } claim, IsRegistered: { IsCompletedSuccessfully: true, Result: true } }
        && Held.Covers(claim);

    /// <summary>Deactivates an idle grain. As in Orleans, its entry goes after it has stopped answering.</summary>
    public async Task<bool> CollectAsync(string grain)
    {
        if (_activations.GetValueOrDefault(grain) is not { IsRegistered.IsCompleted: true, IsEnding: false } activation)
        {
            return false;
        }

        activation.IsEnding = true;
        bool isDone = await TryAsync(async () =>
        {
            await Directory.UnregisterAsync(LeasedDirectory.Prefix + grain, found => Text(found) == activation.Entry, CancellationToken.None);
            return true;
        });
        Remove(activation);
        return isDone;
    }

    private static string Text(ReadOnlyMemory<byte> entry) => Encoding.UTF8.GetString(entry.Span);

    private static string SiloOf(ReadOnlyMemory<byte> entry) => Text(entry).Split(' ')[0];

    private static async Task<bool> TryAsync(Func<Task<bool>> call)
    {
        try
        {
            return await call();
        }
        catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
        {
            return false;
        }
    }

    private async ValueTask<bool> MayAnswerAsync(Activation activation) => !activation.IsEnding && await Held.CoversAsync(activation.Claim!) && !activation.IsEnding;

    private async Task<bool> RegisterAsync(Activation activation)
    {
        string name = LeasedDirectory.Prefix + activation.Grain;
        Document found = await Directory.Entries.FindAsync(name);
        if (found.Version > 0 && SiloOf(found.Content) is var silo && silo != Self && LifeOf(silo) != SiloLife.Dead)
        {
            return false;
        }

        activation.Claim = Held.Claim(activation);
        return await Directory.RegisterAsync(name, Encoding.UTF8.GetBytes(activation.Entry), one => Text(one) == Text(found.Content), CancellationToken.None) is null;
    }

    private void Remove(Activation activation)
    {
        activation.IsEnding = true;
        if (_activations.GetValueOrDefault(activation.Grain) == activation)
        {
            _activations.Remove(activation.Grain);
            if (activation.Claim is { } claim)
            {
                Held.Release(claim);
            }
        }
    }

    private sealed class Activation(SimulatedSilo silo, string grain, string entry) : IActivation
    {
        public string Grain => grain;

        /// <summary>Names the silo and the activation.</summary>
        public string Entry => entry;

        public LeaseClaim? Claim { get; set; }

        public Task<bool> IsRegistered { get; set; } = null!;

        public bool IsEnding { get; set; }

        public Task<bool> ConfirmAsync() => silo.Directory.ConfirmAsync(LeasedDirectory.Prefix + grain, found => Text(found) == entry);

        /// <summary>Deactivation takes time, in which only the lease keeps the grain from answering.</summary>
        public void End() => silo.Process.After(silo.Process.Random.NextTime(TimeSpan.Zero, TimeSpan.FromSeconds(1)), () => silo.Remove(this));
    }
}
