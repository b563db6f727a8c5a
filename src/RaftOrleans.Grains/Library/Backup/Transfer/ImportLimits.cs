namespace RaftOrleans.Grains;

/// <summary>Counts the records of an import, and refuses the first one that neither this process nor the cluster could hold.</summary>
/// <param name="heap">The limit of this process's heap, in bytes.</param>
/// <param name="ofCluster">What the groups can hold.</param>
internal sealed class ImportLimits(long heap, IReadOnlyList<StateLimit> ofCluster)
{
    private readonly ILookup<string, int> _limitsOfGroup =
        ofCluster.Index().SelectMany(static limit => limit.Item.Groups, static (limit, group) => (limit.Index, Group: group))
            .ToLookup(static one => one.Group, static one => one.Index, StringComparer.Ordinal);

    private readonly long[] _bytes = new long[ofCluster.Count];
    private long _records;

    /// <summary>A line is in memory about four times: as it was read, as a string, and as the state.</summary>
    public int MaxLineBytes => (int)Math.Min(LineSplitter.MaxLineBytes, heap / 8);

    /// <remarks>The records of the file may replace those that a group has, so only the file's bytes count.</remarks>
    /// <exception cref="ImportFormatException">The file is too large.</exception>
    public void Add(TransferRecord record, string group)
    {
        if (++_records > heap / 2 / LineIndex.MaxBytesPerRecord)
        {
            throw new ImportFormatException(
                record.Line, null, $"is more than this process can check: its heap of {heap >> 20} MiB suffices for {_records - 1} records; split the file, or use more memory");
        }

        foreach (int limit in _limitsOfGroup[group])
        {
            _bytes[limit] += record.Name.Length + record.Content.Length + DocumentStore.DocumentOverhead;
            if (_bytes[limit] > ofCluster[limit].Bytes)
            {
                throw new ImportFormatException(
                    record.Line,
                    null,
                    $"does not fit: the states up to here exceed the {ofCluster[limit].Bytes} bytes of {ofCluster[limit].Reason}; raise the quota, or import fewer states");
            }
        }
    }
}
