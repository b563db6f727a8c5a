namespace RaftOrleans.Lab;

/// <summary>The versions of messages and stored formats with which a program can work. A cluster has one active version.</summary>
/// <param name="Min">The lowest version that it can send and write. It reads what lower ones have stored.</param>
/// <param name="Max">The highest.</param>
public sealed record VersionRange(int Min, int Max)
{
    /// <summary>The versions of this program.</summary>
    public static VersionRange Current { get; } = new(ClusterVersions.Marks, ClusterVersions.WholeStates);

    /// <summary>The range as <c>1 to 2</c>, or one number.</summary>
    public override string ToString() => Min == Max ? FormattableString.Invariant($"{Min}") : FormattableString.Invariant($"{Min} to {Max}");
}
