namespace RaftOrleans.Library;

/// <summary>The decisions on which health, repair and drain rest. The search overrides one at a time to plant a bug.</summary>
internal class KeeperRules
{
    public static readonly KeeperRules Correct = new();

    /// <summary>Only a member that has the recent entries can stand in for a lost one.</summary>
    public virtual bool CountsAsCopy(MemberState state) => state == MemberState.Current;

    /// <summary>The members on one silo are lost together.</summary>
    public virtual bool AreLostTogether(MemberView one, MemberView other) => one.Silo == other.Silo;

    /// <summary>A member that has forgotten what it acknowledged may also have forgotten a vote, so it needs a new identity.</summary>
    public virtual bool MustBeReplaced(MemberState state) => state is MemberState.DiskLost or MemberState.Forgot;

    /// <summary>A member gives up its disk only while the others are a majority that has the recent entries.</summary>
    public virtual bool MayGiveUpDisk(bool othersAreMajority) => othersAreMajority;

    /// <summary>The disk of a former member may be the last copy, if the others were lost since.</summary>
    public virtual bool MayDropDisk(bool hasSuccessors) => hasSuccessors;

    /// <summary>A restore can fail at its last group, and the others must then go back too.</summary>
    public virtual bool MayDropEarlier(bool isRestoreOpen) => !isRestoreOpen;

    /// <summary>A membership that is not committed may be rolled back, and a joint one still needs its old voters.</summary>
    public virtual bool IsFinal(NodeStatus leader) => leader.HasSettledMembership;

    /// <summary>A repair that must wait may wait for good, such as for a silo that only a less urgent repair would replace.</summary>
    public virtual bool MayBegin(bool isMoreUrgentWaiting) => true;

    /// <summary>A replacement needs a leader, so it cannot end before the group has its majority again.</summary>
    public virtual bool RegainsMajority(bool isReplacing) => true;

    /// <summary>A silo that has begun its stop still answers, but no group can count on it.</summary>
    public virtual bool IsStopping(StopStage stage) => stage != StopStage.Running;

    /// <summary>A node starts only on a silo that has the state machine of its group.</summary>
    /// <param name="hasMachine">Null if the silo has not answered.</param>
    public virtual bool MayRun(bool? hasMachine) => hasMachine != false;

    /// <summary>Where the operator wants three silos, a write must never be acknowledged by one disk alone.</summary>
    public virtual int MaxNodesOnSilo(int nodes) => Math.Max(1, nodes / 2);

    /// <summary>A new member would most likely fail again where one has failed, so other silos come first.</summary>
    public virtual int CountFailures(int failures) => failures;

    /// <summary>A move that only improves the placement must not give a further silo the power to stop the group.</summary>
    public virtual bool MayMove(bool addsDependence) => !addsDependence;

    /// <summary>A drained silo may go when no group needs it.</summary>
    public virtual bool MayGo(bool isNeeded, bool hasLeaders) => !isNeeded;
}
