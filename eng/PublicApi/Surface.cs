namespace RaftOrleans.PublicApi;

/// <summary>What programs can use of one assembly.</summary>
internal sealed class AssemblySurface
{
    public SortedDictionary<string, TypeSurface> Types { get; } = new(StringComparer.Ordinal);

    /// <summary>Types that the assembly forwards, each with the assembly that it names.</summary>
    public SortedDictionary<string, string> Forwards { get; } = new(StringComparer.Ordinal);

    /// <summary>The projects that a reference to this one brings with it.</summary>
    public SortedSet<string> Brings { get; } = new(StringComparer.Ordinal);
}

/// <summary>What programs can use of one type, and what it demands of them.</summary>
internal sealed class TypeSurface
{
    public Traits Traits { get; init; } = [];

    /// <summary>Public and protected members by their signatures, which include the names of the parameters.</summary>
    public SortedDictionary<string, Traits> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>Members that a program must implement or set, including inherited ones.</summary>
    public SortedSet<string> Needs { get; } = new(StringComparer.Ordinal);
}

/// <summary>
/// Facts about a type or a member. Most are offers, such as <c>virtual</c> or a default value, and must not go. Those that begin with
/// <see cref="Limit"/>, such as <c>!sealed</c>, restrict programs and must not come.
/// </summary>
internal sealed class Traits() : SortedSet<string>(StringComparer.Ordinal)
{
    public const char Limit = '!';

    public void AddIf(bool condition, string trait)
    {
        if (condition)
        {
            Add(trait);
        }
    }
}
