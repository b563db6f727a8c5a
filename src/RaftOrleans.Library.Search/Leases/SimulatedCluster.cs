namespace RaftOrleans.Library.Search;

/// <summary>Silos that share a grain directory. It spreads the news of their starts and deaths, and checks who answers for each grain.</summary>
internal sealed class SimulatedCluster(ApplicationWorld world, TimeSpan lease)
{
    /// <summary>How long a link between silos takes to notice that its other end is gone.</summary>
    private static readonly TimeSpan SilentAfter = TimeSpan.FromMilliseconds(600);

    private readonly List<SimulatedSilo> _all = [];
    private readonly Dictionary<string, TimeSpan> _missedSince = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _dead = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _answering = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _replaced = new(StringComparer.Ordinal);
    private TimeSpan _longestLease;
    private (int Epoch, TimeSpan Since) _history;

    public ApplicationWorld World => world;

    public TimeSpan Lease => lease;

    /// <summary>The silos whose processes exist, dead or not.</summary>
    public List<SimulatedSilo> Running => _all.FindAll(static silo => !silo.Process.IsDead);

    /// <summary>Describes the first lease that was lost; null if none was.</summary>
    public string? FirstLoss { get; private set; }

    public int Losses { get; private set; }

    /// <summary>The time within which each silo learns of a change in the list.</summary>
    public TimeSpan NewsTime { get; init; }

    public SimulatedSilo Named(string name) => _all.Find(silo => silo.Self == name)!;

    public bool IsDeclaredDead(SimulatedSilo silo) => _dead.Contains(silo.Self);

    /// <summary>In a run with faults, running silos also seem silent for half of the time.</summary>
    public bool IsSilent(string silo)
    {
        if (!Named(silo).Process.IsDead)
        {
            return world.Plan.Faults != ApplicationFaults.None && world.Now.Seconds % 10 >= 5;
        }

        _missedSince.TryAdd(silo, world.Now);
        return world.Now - _missedSince[silo] >= SilentAfter;
    }

    public SimulatedSilo Start(SimulatedProcess process, int address)
    {
        SimulatedSilo silo = new(this, process, address);
        _all.Add(silo);
        _all.ForEach(other => silo.Learn(other.Self, IsDeclaredDead(other) ? SiloLife.Dead : SiloLife.Living));
        Tell(silo, SiloLife.Living);
        silo.Directory.Leases.Start();
        return silo;
    }

    /// <summary>Tells the others that a silo is dead. The silo itself does not learn it.</summary>
    public void DeclareDead(SimulatedSilo silo)
    {
        if (_dead.Add(silo.Self))
        {
            world.Note($"silo {silo.Self} is declared dead");
            Tell(silo, SiloLife.Dead);
        }
    }

    public void Lost(SimulatedSilo silo, LeaseEnd reason, int activations)
    {
        string loss = $"silo {silo.Self} has lost its lease ({reason}) with {activations} activations";
        FirstLoss ??= $"{loss} at {world.Now.TotalSeconds:0.###} s";
        Losses++;
        world.Note(loss);
    }

    /// <summary>While an activation of a grain answers, no other one may be able to. The one before must never answer again.</summary>
    public void Answers(SimulatedSilo silo, string grain, string activation)
    {
        _history = _history.Epoch == world.Epoch ? _history : (world.Epoch, world.Now);
        if (world.Plan.Has(ApplicationFaults.LostHistory))
        {
            _longestLease = _all.Select(static one => one.Directory.Leases.Length).Append(_longestLease).Max();
        }

        // A group that has lost its history does not know the leases that silos still hold.
        if (_history.Epoch > 0 && world.Now < _history.Since + _longestLease)
        {
            _answering.Clear();
            return;
        }

        SimulatedSilo? rival = _all.Find(other => other != silo && other.CouldAnswer(grain));
        world.Require(rival is null, DirectoryWorkload.OneActivation, () => $"grain {grain} answers on silo {silo.Self}, and could on silo {rival!.Self}");
        world.Require(!_replaced.Contains(activation), DirectoryWorkload.OneActivation, () => $"grain {grain} answers from {activation} after another activation has answered");
        if (_answering.TryGetValue(grain, out string? before) && before != activation)
        {
            _replaced.Add(before);
        }

        _answering[grain] = activation;
    }

    private void Tell(SimulatedSilo silo, SiloLife life)
    {
        foreach (SimulatedSilo other in Running.Where(other => other != silo))
        {
            other.Process.After(world.Random.NextTime(TimeSpan.Zero, NewsTime), () => other.Learn(silo.Self, life));
        }
    }
}
