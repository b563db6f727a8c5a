using System.Collections.Concurrent;

namespace RaftOrleans.Grains;

/// <summary>The classes that the states of each type of grain have used on this silo. Thread-safe.</summary>
internal sealed class UsedClasses
{
    /// <summary>A state with many optional parts has many combinations. One that is forgotten costs a read.</summary>
    private const int MaxCombinations = 10_000;

    private readonly ConcurrentDictionary<(GrainType Grain, ulong Hash), bool> _combinations = new();
    private readonly ConcurrentDictionary<GrainType, ConcurrentDictionary<ClassForm, bool>> _classes = new();

    /// <summary>Whether a hash stands for classes of this build.</summary>
    public bool Knows(GrainType grain, ulong hash) => _combinations.ContainsKey((grain, hash));

    public ICollection<ClassForm> Of(GrainType grain) => _classes.GetValueOrDefault(grain)?.Keys ?? [];

    public void Add(GrainType grain, ClassForm form) => _classes.GetOrAdd(grain, static _ => new()).TryAdd(form, true);

    public void Note(GrainType grain, StateTrail trail)
    {
        if (Knows(grain, trail.Hash))
        {
            return;
        }

        if (_combinations.Count >= MaxCombinations)
        {
            _combinations.Clear();
        }

        trail.Classes.ToList().ForEach(form => Add(grain, form));
        _combinations[(grain, trail.Hash)] = true;
    }
}
