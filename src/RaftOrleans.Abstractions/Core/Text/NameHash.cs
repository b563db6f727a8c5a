namespace RaftOrleans.Lab;

/// <summary>A number that a name has on every silo and in every process (FNV-1a). Stored data depends on it.</summary>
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
