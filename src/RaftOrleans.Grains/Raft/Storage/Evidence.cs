namespace RaftOrleans.Grains;

/// <summary>
/// Keeps what a node had when its copy differed, before it is replaced: its disk as a node of the group <c>name@files</c>, and its state as one of
/// <c>name@state</c>. No node opens these, and the next evidence of the same server replaces them.
/// </summary>
internal static class Evidence
{
    /// <summary>The names under which the evidence of a group is kept. No group that users create can have them.</summary>
    public static (string Files, string State) NamesOf(string group) => ($"{group}@files", $"{group}@state");

    /// <param name="state">The applied state, which may differ from what the disk gives; null if it cannot be written.</param>
    /// <param name="diskOf">The node's disk in the group with a name.</param>
    public static async Task KeepAsync(string group, Snapshot? state, Func<string, INodeStorage> diskOf)
    {
        PersistentState files = await diskOf(group).ReadAsync();
        await WriteAsync(diskOf(NamesOf(group).Files), files);
        await WriteAsync(diskOf(NamesOf(group).State), new PersistentState(files.HardState, state, state?.Last ?? LogPosition.Start, []));
    }

    public static async Task DeleteAsync(string group, Func<string, INodeStorage> diskOf)
    {
        await diskOf(NamesOf(group).Files).ClearAsync();
        await diskOf(NamesOf(group).State).ClearAsync();
    }

    private static async Task WriteAsync(INodeStorage disk, PersistentState content)
    {
        await disk.ClearAsync();
        await disk.OpenAsync();
        LogStart? start = content.LogBase == LogPosition.Start ? null : new LogStart(content.LogBase, IsReset: true);
        StorageBatch batch = new();
        batch.Add(new StorageWrite(1, content.HardState, content.Snapshot, start, 0, content.Entries.Count == 0 ? [] : [content.Entries.ToArray()]));
        await disk.WriteAsync(batch);
    }
}
