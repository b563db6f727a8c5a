using System.Text.RegularExpressions;

namespace RaftOrleans.Lab.Dashboard;

/// <summary>A page of the list of groups, in the order in which people count: g2 before g10.</summary>
/// <param name="Total">How many groups there are in all.</param>
/// <param name="HasMore">Whether another page follows.</param>
internal sealed partial record GroupList(IReadOnlyList<GroupStatus> Groups, int Total, bool HasMore)
{
    private const int AskedAtOnce = 32;

    /// <summary>The faults in force, by the name of the group.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>> Faults { get; private init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>Reads a page. It asks only the groups that it shows, unless it has to search for those in trouble.</summary>
    /// <param name="search">Text that names must contain, in any case.</param>
    /// <param name="isTroubleOnly">Whether to list only groups without a leader or with a fault in force.</param>
    /// <param name="page">The number of the page, from 0.</param>
    public static async Task<GroupList> ReadAsync(
        ILab lab, string search, bool isTroubleOnly, int page, int rows, CancellationToken cancellationToken = default)
    {
        IReadOnlyList<string> all = await lab.GetGroupsAsync(cancellationToken);
        IEnumerable<string> names = all.Where(name => name.Contains(search.Trim(), StringComparison.OrdinalIgnoreCase))
            .OrderBy(SortKey, StringComparer.Ordinal);
        int skipped = isTroubleOnly ? page * rows : 0;
        List<Row> found = [];
        foreach (string[] some in names.Skip((page * rows) - skipped).Chunk(AskedAtOnce))
        {
            Row?[] groups = await Task.WhenAll(some.Select(name => FindAsync(lab.Group(name), cancellationToken)));
            found.AddRange(groups.OfType<Row>().Where(row => !isTroubleOnly || row.Status.Leader.IsNone || row.Faults.Count > 0));
            if (found.Count > skipped + rows)
            {
                break;
            }
        }

        return new GroupList([.. found.Skip(skipped).Take(rows).Select(static row => row.Status)], all.Count, found.Count > skipped + rows)
        {
            Faults = found.ToDictionary(static row => row.Status.Group, static row => row.Faults),
        };
    }

    /// <summary>Pads the numbers in a name, so that they sort by value.</summary>
    internal static string SortKey(string name) => Digits().Replace(name, static digits => digits.Value.PadLeft(GroupSpecification.MaxNameLength, '0'));

    private static async Task<Row?> FindAsync(ILabGroup group, CancellationToken cancellationToken)
    {
        try
        {
            GroupStatus status = await group.GetStatusAsync(cancellationToken);
            return new Row(status, FaultsInForce.Of(status, await group.GetNetworkAsync(cancellationToken)));
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            // The group was deleted after the list was read.
            return null;
        }
    }

    [GeneratedRegex("[0-9]+", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Digits();

    private sealed record Row(GroupStatus Status, IReadOnlyList<string> Faults);
}
