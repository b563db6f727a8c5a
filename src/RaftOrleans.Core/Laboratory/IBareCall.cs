namespace RaftOrleans.Core;

/// <summary>A lab whose calls to nodes have a price of their own, which a benchmark shows beside that of a write.</summary>
internal interface IBareCall
{
    /// <summary>Calls something that does nothing, the same way in which a node is called.</summary>
    /// <param name="group">The group; all callers of one group call the same thing.</param>
    ValueTask CallAsync(string group);
}

/// <summary>A lab whose nodes may write to a real disk, whose sync time a benchmark shows beside the time of a write.</summary>
internal interface IBareSync
{
    /// <summary>Writes a little and synchronises it, one after the other, where the nodes' disks are.</summary>
    /// <returns>The time of each, or null where the nodes' disks are in no file.</returns>
    /// <exception cref="IOException">The disk cannot be written to.</exception>
    Task<IReadOnlyList<TimeSpan>?> MeasureSyncsAsync(TimeSpan time);
}
