namespace RaftOrleans.Library;

/// <summary>The disk of one node that has survived.</summary>
/// <param name="Place">Where it was found.</param>
internal sealed record SurvivingCopy(NodeId Node, string Place, PersistentState Disk)
{
    public GroupImage Image { get; } = GroupImage.Of(Disk);
}

/// <summary>Chooses the copy from which a group continues after the loss of its majority.</summary>
internal static class SurvivingCopies
{
    /// <summary>The copy that is most up to date. All its entries count, because a lost node may have seen them committed.</summary>
    /// <returns>Null if no copy has data.</returns>
    public static SurvivingCopy? Choose(IReadOnlyCollection<SurvivingCopy> copies, BackupRules rules)
    {
        // A silo that has missed a restore keeps a disk of the earlier history, whose terms say nothing. It ends before the snapshots of the later one.
        long covered = copies.Select(static copy => copy.Disk.Snapshot?.Last.Index ?? 0).Append(1).Max();
        return copies.Where(copy => copy.Image.Last.Index >= covered).MaxBy(copy => rules.RankOf(copy.Image.Last));
    }
}
