namespace RaftOrleans.Grains;

/// <summary>Counts where this silo has lately placed grains, so that no silo gets much more than its share. Thread-safe.</summary>
internal sealed class FairShares
{
    /// <summary>Below the promised 1.5, because each silo that places grains rounds up.</summary>
    private const double MaxShare = 1.45;

    /// <summary>The count starts again after so many grains per silo. Otherwise a new silo would get all grains for a long time.</summary>
    private const int GrainsPerRound = 200;

    private readonly Lock _lock = new();
    private readonly Dictionary<SiloAddress, int> _placed = [];

    /// <returns>The preferred silo if it has room, and otherwise one that has got the fewest grains.</returns>
    public SiloAddress Choose(SiloAddress? preferred, SiloAddress[] silos)
    {
        lock (_lock)
        {
            int total = silos.Sum(_placed.GetValueOrDefault) + 1;
            bool hasRoom = preferred is not null && silos.Contains(preferred)
                && _placed.GetValueOrDefault(preferred) < MaxShare * total / silos.Length;
            SiloAddress chosen = hasRoom ? preferred! : silos.Shuffle().MinBy(_placed.GetValueOrDefault)!;
            _placed[chosen] = _placed.GetValueOrDefault(chosen) + 1;
            if (total >= GrainsPerRound * silos.Length)
            {
                _placed.Clear();
            }

            return chosen;
        }
    }
}
