namespace RaftOrleans.Core;

/// <summary>A page of the list of groups.</summary>
/// <param name="Groups">Its groups, in the order of their names.</param>
/// <param name="Total">How many groups there are in all.</param>
/// <param name="Found">How many match the search, on all pages.</param>
/// <param name="Next">The name after which the next page begins; null on the last one.</param>
internal sealed record GroupPage(IReadOnlyList<GroupStatus> Groups, int Total, int Found, string? Next)
{
    private const int AskedAtOnce = 32;

    /// <summary>Reads a page. Only the groups on it are asked, and they sleep on.</summary>
    /// <param name="search">Text that names must contain, in any case; null for all.</param>
    /// <param name="after">The name after which the page begins; null for the first page.</param>
    /// <param name="limit">Most groups; 1 or more.</param>
    public static async Task<GroupPage> ReadAsync(
        ILab lab, string? search = null, string? after = null, int limit = int.MaxValue, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        IReadOnlyList<string> all = await lab.GetGroupsAsync(cancellation);
        string text = search?.Trim() ?? "";
        List<string> found = [.. all.Where(name => name.Contains(text, StringComparison.OrdinalIgnoreCase))];
        List<string> rest = found.FindAll(name => string.CompareOrdinal(name, after) > 0);
        List<GroupStatus> groups = [];
        foreach (string[] names in rest.Take(limit).Chunk(AskedAtOnce))
        {
            groups.AddRange((await Task.WhenAll(names.Select(name => FindAsync(lab.Group(name), cancellation)))).OfType<GroupStatus>());
        }

        return new GroupPage(groups, all.Count, found.Count, rest.Count > limit ? rest[limit - 1] : null);
    }

    private static async Task<GroupStatus?> FindAsync(ILabGroup group, CancellationToken cancellation)
    {
        try
        {
            return await group.GetStatusAsync(cancellation);
        }
        catch (LabException failure) when (failure.Reason == LabFailure.NotFound)
        {
            // Deleted between the two questions.
            return null;
        }
    }
}
