namespace RaftOrleans.Library;

/// <summary>What one silo does for the groups of grain storages.</summary>
/// <param name="Leads">The groups that it leads.</param>
/// <param name="CouldLead">The groups in which it has another voter that has caught up and reaches a majority.</param>
internal sealed record StorageRoles(string Silo, string[] Leads, string[] CouldLead);

internal sealed record LeaderMove(string Group, string From, string To);

/// <summary>Decides how the leaders of one storage even out. All silos find the same move, so only one of them acts at a time.</summary>
internal static class LeaderSpread
{
    /// <summary>A leader moves only to relieve a silo that has two more than another one, so the moves come to an end.</summary>
    /// <returns>Null if the leaders are as even as their voters allow, or while a group changes its leader.</returns>
    public static LeaderMove? NextMove(string[] groups, IEnumerable<StorageRoles> survey)
    {
        StorageRoles[] silos =
        [
            .. survey.Select(silo => silo with { Leads = [.. groups.Intersect(silo.Leads)] })
                .OrderBy(static silo => silo.Leads.Length)
                .ThenBy(static silo => silo.Silo, StringComparer.Ordinal),
        ];
        if (groups.Any(group => silos.Count(silo => silo.Leads.Contains(group)) != 1))
        {
            return null;
        }

        return Enumerable.Reverse(silos).Select(busy => FindRelief(busy, silos)).FirstOrDefault(static move => move is not null);
    }

    /// <summary>The idle silo may share no group with the busy one. The last move of the shortest chain then comes first.</summary>
    private static LeaderMove? FindRelief(StorageRoles busy, StorageRoles[] silos)
    {
        List<StorageRoles> reached = [busy];
        for (int next = 0; next < reached.Count; next++)
        {
            StorageRoles from = reached[next];
            foreach (StorageRoles to in silos.Except(reached).ToList())
            {
                if (from.Leads.Intersect(to.CouldLead).FirstOrDefault() is not { } group)
                {
                    continue;
                }

                if (to.Leads.Length + 2 <= busy.Leads.Length)
                {
                    return new LeaderMove(group, from.Silo, to.Silo);
                }

                reached.Add(to);
            }
        }

        return null;
    }
}
