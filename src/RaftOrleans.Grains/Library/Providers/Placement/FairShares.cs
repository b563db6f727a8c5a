namespace RaftOrleans.Grains;

/// <summary>Keeps any silo from getting much more than its share of the grains that this silo places. Thread-safe.</summary>
/// <remarks>Each grain gives all silos a little credit, and costs the chosen silo a whole one.</remarks>
internal sealed class FairShares
{
    /// <summary>Below the promised 1.5, to leave room for saved credit.</summary>
    private const double MaxShare = 1.45;

    /// <summary>In grains. With more, a new leader would get a crowd; with less, chance would keep grains from their leader.</summary>
    private const double MaxCredit = 5;

    private readonly Lock _lock = new();
    private Dictionary<SiloAddress, double> _credit = [];

    /// <returns>The preferred silo if it has credit, and otherwise one with the most.</returns>
    public SiloAddress Choose(SiloAddress? preferred, SiloAddress[] silos)
    {
        lock (_lock)
        {
            foreach (SiloAddress silo in silos)
            {
                _credit[silo] = Math.Min(MaxCredit, _credit.GetValueOrDefault(silo, 1) + (MaxShare / silos.Length));
            }

            if (_credit.Count > silos.Length)
            {
                _credit = silos.ToDictionary(static silo => silo, silo => _credit[silo]);
            }

            bool hasCredit = preferred is not null && _credit.GetValueOrDefault(preferred) >= 1;
            SiloAddress chosen = hasCredit ? preferred! : silos.Shuffle().MaxBy(silo => _credit[silo])!;
            _credit[chosen]--;
            return chosen;
        }
    }
}
