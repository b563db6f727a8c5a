namespace RaftOrleans.Grains;

/// <summary>What a founder knows of groups from the time when its silo was alone, and kept that in its own files.</summary>
internal static class FormerGroups
{
    /// <summary>Hands it over to the founding group. Without that, the cluster would make the groups anew over the old disks.</summary>
    /// <exception cref="OrleansConfigurationException">The cluster has groups of the same names already.</exception>
    public static async Task HandOverAsync(LogDocuments own, IDocuments shared)
    {
        // A refused silo must still have all its records.
        if (await FindRefusalAsync(own, shared) is { } refusal)
        {
            throw new OrleansConfigurationException(refusal);
        }

        foreach (string name in await NamesInAsync(own))
        {
            DocumentVersion known = await own.ReadAsync(name);
            if (await shared.WriteAsync(name, 0, known.Bytes) is null && Differ(known, await shared.ReadAsync(name)))
            {
                throw new OrleansConfigurationException(Explain(name));
            }

            await own.RemoveAsync(name, known.Version);
        }
    }

    /// <summary>Only reads, so a silo can ask before it takes a seat that the founders would then miss.</summary>
    public static async Task<string?> FindRefusalAsync(LogDocuments own, IDocuments shared)
    {
        foreach (string name in await NamesInAsync(own))
        {
            if (await shared.ReadAsync(name) is { Version: not 0 } found && Differ(await own.ReadAsync(name), found))
            {
                return Explain(name);
            }
        }

        return null;
    }

    /// <summary>What belongs to a log itself has a name without a slash.</summary>
    private static async Task<IEnumerable<string>> NamesInAsync(LogDocuments own) =>
        (await own.ListAsync()).Where(static name => name.Contains('/', StringComparison.Ordinal));

    private static bool Differ(DocumentVersion one, DocumentVersion other) => !one.Bytes.Span.SequenceEqual(other.Bytes.Span);

    private static string Explain(string name) =>
        $"this silo was alone before, and its files hold groups that the cluster has too ('{name}'); save them with raft recover"
        + " --to <file>. Then move its files away to join without them, or those of the other silos to found the cluster with them";
}
