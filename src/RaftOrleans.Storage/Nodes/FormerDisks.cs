using System.Text;

namespace RaftOrleans.Storage;

/// <summary>The disks of a node's earlier members. A new member never overwrites one: it stays in the log under another name until it is dropped.</summary>
/// <remarks>No group can have such a name, so earlier programs ignore these streams. A snapshot keeps its file.</remarks>
internal static class FormerDisks
{
    public const int MaxPerNode = 3;

    private const string Prefix = "earlier@";
    private const string KeptPrefix = "kept@";

    /// <summary>The place for one more disk. If none is free, it takes that of the latest: a restore that fails again and again must keep the first.</summary>
    /// <param name="owners">The incarnation in each place; null where it is free.</param>
    public static int PlaceAmong(int?[] owners) => Array.IndexOf(owners, Array.Exists(owners, static owner => owner is null) ? null : owners.Max());

    /// <summary>The name of the node that a stream belongs to, or has belonged to.</summary>
    public static string NodeOf(string stream) =>
        stream.StartsWith(Prefix, StringComparison.Ordinal) || IsKept(stream) ? stream.Split('@', 3)[^1] : stream;

    public static bool IsKept(string stream) => stream.StartsWith(KeptPrefix, StringComparison.Ordinal);

    /// <summary>Deletes a disk if its successor covers it. Otherwise the disk gets a name under which only a command deletes it.</summary>
    /// <param name="successor">Null if the caller has named this very disk.</param>
    /// <returns>That name; null if it is deleted.</returns>
    public static string? Drop(SegmentedLog files, StreamState disk, CopyHistory? successor)
    {
        if (successor is null || !HasData(disk) || Coverage.Of(successor, new CopyMark(disk.Head.Life)) == Cover.Yes)
        {
            files.Stage(new StreamChange(disk.Name, disk.Head) { IsRemoval = true });
            return null;
        }

        string kept = Enumerable.Range(1, int.MaxValue)
            .Select(number => FormattableString.Invariant($"{KeptPrefix}{number}@{NodeOf(disk.Name)}"))
            .First(name => files.Find(name) is null);
        files.StageMove(disk, kept);
        return kept;
    }

    /// <summary>Frees the name of a disk.</summary>
    /// <returns>The new name of the disk whose place it takes; null if a place was free.</returns>
    public static string? SetAside(SegmentedLog files, StreamState disk)
    {
        string[] names = NamesOf(disk.Name);
        if (!HasData(disk) || names.Length == 0)
        {
            return null;
        }

        // No majority has replaced that disk yet, or it would be gone.
        string place = names[PlaceAmong(Array.ConvertAll(names, name => files.Find(name)?.Head.Owner))];
        string? kept = files.Find(place) is { } earlier ? Drop(files, earlier, CopyHistory.AllOf(Coverage.UnknownLife)) : null;
        files.StageMove(disk, place);
        return kept;
    }

    /// <summary>All disks of a node, with the present one first.</summary>
    public static StreamState[] Of(SegmentedLog files, string node) => [.. NamesOf(node).Prepend(node).Select(files.Find).OfType<StreamState>()];

    private static bool HasData(StreamState disk) => disk.Head is { LastIndex: > 0 } or { Snapshot: not null };

    /// <summary>None for a name that leaves no room for the prefix. The names of nodes are far shorter.</summary>
    private static string[] NamesOf(string node) =>
    [
        .. Enumerable.Range(1, MaxPerNode).Select(place => FormattableString.Invariant($"{Prefix}{place}@{node}"))
            .Where(static name => Encoding.UTF8.GetByteCount(name) <= StreamChangeCodec.MaxNameBytes),
    ];
}
