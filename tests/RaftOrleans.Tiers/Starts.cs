namespace RaftOrleans.Tests;

/// <summary>The costly things that one test or fixture has started.</summary>
/// <param name="name">The full name of the test's method or class, or the name of a collection.</param>
/// <param name="tier">For a fixture, the cheapest tier among the tests that it serves in this run.</param>
/// <param name="parent">The class of a test, or the collection of a class.</param>
public sealed class Starts(string name, Tier tier, Starts? parent = null)
{
    private static readonly AsyncLocal<Starts?> Owner = new();

    private int _silos;
    private int _processes;

    /// <summary>The test or fixture whose code runs.</summary>
    public static Starts? Current
    {
        get => Owner.Value;
        internal set => Owner.Value = value;
    }

    public string Name => name;

    public Tier Tier => tier;

    public Starts? Parent => parent;

    public int Silos => Volatile.Read(ref _silos);

    public int Processes => Volatile.Read(ref _processes);

    /// <summary>Whether it has asked <see cref="LongTests"/> for seeds or rounds.</summary>
    public bool IsSweep { get; internal set; }

    public void CountSilo() => Interlocked.Increment(ref _silos);

    public void CountProcess() => Interlocked.Increment(ref _processes);
}
