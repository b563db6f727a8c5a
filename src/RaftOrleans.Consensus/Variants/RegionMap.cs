namespace RaftOrleans.Consensus;

/// <summary>The region of each node, as a parameter of a <see cref="RaftVariant"/>. A scenario with regions sets it to its own.</summary>
public sealed class RegionMap
{
    internal const char Separator = '+';

    /// <summary>Creates a map. The list starts again for further nodes.</summary>
    /// <param name="regions">Those of n1, n2 and so on, in lowercase letters, digits, hyphens and underscores, with a letter first.</param>
    /// <exception cref="ArgumentException">There is none, or a name is invalid.</exception>
    public RegionMap(params IReadOnlyList<string> regions) => Names = regions.Count > 0 && regions.All(IsName)
        ? [.. regions]
        : throw new ArgumentException($"'{string.Join(Separator, regions)}' is no list of lowercase names", nameof(regions));

    internal IReadOnlyList<string> Names { get; }

    /// <summary>The region of a node.</summary>
    public string Of(NodeId node) => Names[(node.Number - 1) % Names.Count];

    /// <summary>The names as a command takes them, such as <c>us+us+eu</c>.</summary>
    public override string ToString() => string.Join(Separator, Names);

    private static bool IsName(string name) => name is [>= 'a' and <= 'z', ..]
        && name.All(static letter => letter is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_');
}
