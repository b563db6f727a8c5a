namespace RaftOrleans.Grains;

/// <summary>Finds the copies that may have acknowledged a write since their cluster began with a restore.</summary>
internal static class ServedCopies
{
    /// <summary>Reads a log without its states.</summary>
    public static List<NodeRemains> In(string directory)
    {
        using DirectorySalvage files = new([directory], ReadableFile.OpenShared);
        return files.ReadEnds().Copies.FindAll(HasServed);
    }

    /// <remarks>A restore gives a group one snapshot, of term 1 and above the floor. Its first leader has a later term.</remarks>
    public static bool HasServed(NodeRemains node) => node is { HasData: true, Group: { } group and not ClusterView.Founders }
        && !group.StartsWith(ProviderNames.DirectoryPrefix, StringComparison.Ordinal)
        && (node.Mark.Fingerprint is not null || node.MayBeLonger || node.LostEnd > node.Committed.Index
            || node.Committed is { Term: > 1 } or { Index: > 0 and < RestoreFloor.Lead });
}
