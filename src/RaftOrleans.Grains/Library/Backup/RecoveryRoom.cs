using System.IO.Compression;

namespace RaftOrleans.Grains;

/// <summary>Estimates the disk that a recovered silo needs beside its old files, if it keeps its engine and its number of nodes.</summary>
internal static class RecoveryRoom
{
    /// <returns>What the disk lacks, with the remedy; null if it has room.</returns>
    public static string? FindLack(SurvivingFiles files, string directory, long free, long size)
    {
        (double needed, double scratch) = (2.0 * new WriteAheadLogOptions().SegmentBytes, 0);
        foreach (SurvivingGroup group in files.Groups)
        {
            (long image, NodeRemains[] nodes) = (group.Bytes, files.FirstNodesOf(group.Name));
            double store = Array.Exists(nodes, static node => node.HasStore) ? image * DiskRoom.NewStore : 0;
            needed += Math.Max(1, nodes.Length) * Math.Max(image, store);
            scratch = Math.Max(scratch, store);
        }

        // Stores take no state into the reserve of their disk. Compressing takes long, so it is tried only where it decides.
        long start = (long)(needed + scratch) + (scratch > 0 ? new DiskRoom(free, size, Own: 0).Reserve : 0);
        start += files.Groups.Sum(static group => group.Archived?.Saved.Bytes ?? 0);
        GroupImage[] images = [.. files.Groups.Select(static group => group.Copy?.Image).OfType<GroupImage>()];
        long total = start + images.Sum(static image => image.EstimatedBytes);
        total = start <= free && free < total ? start + images.Sum(CompressedBytesOf) : total;
        return total <= free
            ? null
            : $"the backup and the next start need about {(total >> 20) + 1} MiB beside the old files, and the disk of '{directory}' has"
                + $" {free >> 20} MiB free. Enlarge it, or write the backup to another disk with --to and restore it in a new cluster";
    }

    private static long CompressedBytesOf(GroupImage image)
    {
        using SnapshotWriter counter = new(mustKeep: false);
        using (DeflateStream compressor = new(counter, CompressionLevel.Fastest, leaveOpen: true))
        {
            image.Write(compressor);
        }

        return counter.Length;
    }
}
