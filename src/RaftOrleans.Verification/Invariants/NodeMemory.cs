namespace RaftOrleans.Verification;

/// <summary>What the <see cref="GroupInvariants"/> know of one node.</summary>
internal sealed record NodeMemory
{
    public long Term { get; set; }

    public long CommitIndex { get; set; }

    /// <summary>The last entry whose commit was checked.</summary>
    public long Judged { get; set; }

    public long LastApplied { get; set; }

    public HardState Promised { get; set; }

    public bool WasLeader { get; set; }

    public Membership Membership { get; set; } = Membership.None;
}
