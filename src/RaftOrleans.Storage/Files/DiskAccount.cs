namespace RaftOrleans.Storage;

/// <summary>What the product's files in a data directory take, in bytes.</summary>
/// <param name="Live">The log and the stores, which include earlier disks and evidence; 0 without stores.</param>
/// <param name="SetAside">The subdirectories that no node uses, by name.</param>
internal sealed record DiskAccount(long Live, IReadOnlyList<KeptItem> SetAside)
{
    public static DiskAccount Empty { get; } = new(0, []);

    public long SetAsideBytes => SetAside.Sum(static directory => directory.Bytes);

    /// <exception cref="IOException">A directory was deleted meanwhile.</exception>
    /// <exception cref="UnauthorizedAccessException">A directory cannot be read.</exception>
    public static DiskAccount Measure(string data, Guid log)
    {
        string stores = StateEngines.DirectoryOf(data, log);
        IEnumerable<FileInfo> segments = new DirectoryInfo(data).EnumerateFiles()
            .Where(static file => SegmentStart.NumberOf(file.Name) is not null);
        return new DiskAccount(Directory.Exists(stores) ? BytesIn(stores) + BytesOf(segments) : 0, SetAsideFiles.DirectoriesIn(data, log));
    }

    public static long BytesIn(string directory) =>
        BytesOf(new DirectoryInfo(directory).EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true }));

    private static long BytesOf(IEnumerable<FileInfo> files) => files.Sum(static file => file.Exists ? file.Length : 0);
}
