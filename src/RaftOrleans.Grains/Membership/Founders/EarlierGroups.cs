namespace RaftOrleans.Grains;

/// <summary>What a founder knows of groups from the time when its silo was alone, and kept that in its own files.</summary>
internal static class EarlierGroups
{
    /// <summary>Hands it over to the founding group. Without that, the cluster would make the groups anew over the old disks.</summary>
    /// <exception cref="OrleansConfigurationException">The cluster has groups of the same names already.</exception>
    public static async Task HandOverAsync(LogDocuments own, IDocuments shared)
    {
        // What belongs to a log itself has a name without a slash.
        foreach (string name in (await own.ListAsync()).Where(static name => name.Contains('/', StringComparison.Ordinal)))
        {
            DocumentVersion known = await own.ReadAsync(name);
            if (await shared.WriteAsync(name, 0, known.Bytes) is null && !(await shared.ReadAsync(name)).Bytes.Span.SequenceEqual(known.Bytes.Span))
            {
                throw new OrleansConfigurationException(
                    $"this silo was alone before, and its files hold groups that the cluster has too ('{name}'): move its files away to join without them,"
                    + " or move those of the other silos away to found the cluster with this one's data");
            }

            await own.RemoveAsync(name, known.Version);
        }
    }
}
