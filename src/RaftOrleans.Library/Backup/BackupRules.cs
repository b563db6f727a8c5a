namespace RaftOrleans.Library;

/// <summary>The decisions on which the safety of backup, restore and recovery rests. The search overrides one at a time to plant a bug.</summary>
internal class BackupRules
{
    public static readonly BackupRules Correct = new();

    /// <summary>A leader that has committed more since its hold began has not shared a moment with the others.</summary>
    public virtual bool IsHoldGood(bool hasAdvanced) => !hasAdvanced;

    /// <summary>The old cluster went on after the backup, so its later tokens and ETags are in no file.</summary>
    public virtual long ContinuesAt(long highestSaved, long floor) => floor;

    /// <summary>The holders of locks belong to the old cluster.</summary>
    public virtual bool EndsSessions() => true;

    /// <summary>A group that an interrupted restore has started may have acknowledged writes since.</summary>
    public virtual bool ContinuesEarlierRun() => true;

    /// <summary>A restore that runs out of memory or disk has already stopped the groups.</summary>
    public virtual bool ChecksRoom() => true;

    /// <summary>Fewer disks may lack acknowledged entries, which a silo that is away has.</summary>
    public virtual bool MayUndo(bool hasMajority) => hasMajority;

    /// <summary>A silo claims its restore before it becomes active, so one that is still missing may bring a backup.</summary>
    public virtual bool IsTooLateToClaim(bool hasEnoughSilos) => hasEnoughSilos;

    /// <summary>The setting for an older backup may have been left over.</summary>
    public virtual bool RecoveryGoesFirst() => true;

    /// <summary>Of two surviving logs, the one with the later last entry has all committed entries of the other (paper, section 5.4.1).</summary>
    public virtual (long, long) RankOf(LogPosition last) => (last.Term, last.Index);
}
