namespace RaftOrleans.Core;

/// <summary>A number that a name has on every silo and in every process. Stored data depends on it.</summary>
/// <remarks>The algorithm is FNV-1a by Glenn Fowler, Landon Curt Noll and Kiem-Phong Vo.</remarks>
internal static class NameHash
{
    public static ulong Of(string name)
    {
        ulong hash = 14695981039346656037;
        foreach (char c in name)
        {
            hash = (hash ^ c) * 1099511628211;
        }

        return hash;
    }
}
