namespace RaftOrleans.Library;

/// <summary>Chooses silos for nodes: apart from the other nodes of their group, in another zone, and where there are few.</summary>
/// <param name="hosts">The silos that take nodes. Of equally good ones, the first wins.</param>
/// <param name="known">All silos whose zones are known.</param>
internal sealed class Placement(IReadOnlyList<string> hosts, IEnumerable<SiloTraits> known)
{
    private readonly ILookup<string, string?> _zones = known.ToLookup(static silo => silo.Name, static silo => silo.Zone, StringComparer.Ordinal);
    private readonly Dictionary<(string Silo, string? Family), int> _nodes = [];

    public IReadOnlyList<string> Hosts => hosts;

    /// <summary>The best silo for one more node of a group; null if there is none.</summary>
    /// <param name="others">The silos of the group's other nodes.</param>
    public string? Choose(string group, IReadOnlyList<string> others, Func<string, bool>? isAllowed = null) =>
        hosts.Where(silo => isAllowed?.Invoke(silo) != false).MinBy(silo => (Crowding(silo, others), Load(silo, group)));

    /// <summary>How many of the other nodes of a group are lost with a silo, and with its zone.</summary>
    public (int OnSilo, int InZone) Crowding(string silo, IReadOnlyList<string> others) => (
        others.Count(other => other == silo),
        others.Count(other => other == silo || (_zones[silo].FirstOrDefault() is { } zone && _zones[other].Contains(zone, StringComparer.Ordinal))));

    /// <summary>The nodes of a silo: those of a group's family, and all.</summary>
    public (int OfFamily, int All) Load(string silo, string group) =>
        (_nodes.GetValueOrDefault((silo, FamilyOf(group))), _nodes.GetValueOrDefault((silo, null)));

    /// <summary>Counts a node that is on a silo or goes there; -1 for one that leaves.</summary>
    public void Count(string silo, string group, int nodes = 1)
    {
        (int ofFamily, int all) = Load(silo, group);
        (_nodes[(silo, FamilyOf(group))], _nodes[(silo, null)]) = (ofFamily + nodes, all + nodes);
    }

    /// <summary>
    /// Groups whose names differ in a last number are spread evenly by themselves. Otherwise a thousand small groups could leave the few large ones of a
    /// grain storage where they are.
    /// </summary>
    private static string FamilyOf(string group) => group.AsSpan().TrimEnd("0123456789").ToString();
}
