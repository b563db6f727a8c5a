namespace RaftOrleans.Lab;

/// <summary>Follows the names, steps and limits of the tests in lab 3 of MIT's course 6.5840, in our code and words.</summary>
internal static class CourseCatalog
{
    public static Course Raft { get; } = new(
        "mit-6.5840",
        "MIT 6.5840, lab 3: the steps and limits of its tests, in this project's code",
        [
            Reliable("TestInitialElection3A", 3, ElectionTests.InCalm, "A new group elects a leader"),
            Reliable("TestReElection3A", 3, ElectionTests.AfterCuts, "Two nodes of three elect; one cannot"),
            Reliable("TestManyElections3A", 7, ElectionTests.WithChangingMinorities, "Changing minorities are cut off"),

            Reliable("TestBasicAgree3B", 3, ReplicationTests.InCalm, "Three commands reach every node"),
            Reliable("TestRPCBytes3B", 3, TrafficTests.InBytes, "Large commands are not sent too often"),
            Reliable("TestFollowerFailure3B", 3, ReplicationTests.WhileFollowersLeave, "The leader loses both followers in turn"),
            Reliable("TestLeaderFailure3B", 3, ReplicationTests.WhileLeadersLeave, "Two leaders are cut off in turn"),
            Reliable("TestFailAgree3B", 3, ReplicationTests.ToReturningFollower, "A returning follower catches up"),
            Reliable("TestFailNoAgree3B", 5, ReplicationTests.AfterLostMajority, "Two nodes of five commit nothing"),
            Reliable("TestConcurrentStarts3B", 3, ReplicationTests.OfBurst, "Six commands arrive in one instant"),
            Reliable("TestRejoin3B", 3, ReplicationTests.OverLongerStaleLog, "A newer log beats a longer one"),
            Reliable("TestBackup3B", 5, ReplicationTests.OverLongStaleTails, "Fifty stale entries are replaced in time"),
            Reliable("TestCount3B", 3, TrafficTests.InRequests, "A calm group needs few requests"),

            Reliable("TestPersist13C", 3, CrashTests.OfEachRole, "Leader, follower and all nodes restart"),
            Reliable("TestPersist23C", 5, CrashTests.OfAlternatingSides, "One disk brings a command to a majority"),
            Reliable("TestPersist33C", 3, CrashTests.OfBothCopies, "Both nodes that have a command crash"),
            Reliable("TestFigure83C", 5, RandomFaultTests.CrashingLeaders, "Leaders crash with fresh entries"),
            Lossy("TestUnreliableAgree3C", 5, RandomFaultTests.LossesUnderLoad, "Five clients write through losses"),
            Lossy("TestFigure8Unreliable3C", 5, RandomFaultTests.VanishingLeaders, "Leaders vanish, and replies come late"),
            Reliable("TestReliableChurn3C", 5, RandomFaultTests.ChurnUnderLoad, "Random crashes and cuts under load"),
            Lossy("TestUnreliableChurn3C", 5, RandomFaultTests.ChurnUnderLoad, "Crashes, cuts and losses under load"),

            Reliable("TestSnapshotBasic3D", 3, SnapshotTests.InCalm, "Snapshots keep the logs short"),
            Reliable("TestSnapshotInstall3D", 3, SnapshotTests.ForCutOffNode, "A reconnected node needs a snapshot"),
            Lossy("TestSnapshotInstallUnreliable3D", 3, SnapshotTests.ForCutOffNode, "A reconnected node's snapshot may be lost"),
            Reliable("TestSnapshotInstallCrash3D", 3, SnapshotTests.ForCrashedNode, "A restarted node needs a snapshot"),
            Lossy("TestSnapshotInstallUnCrash3D", 3, SnapshotTests.ForCrashedNode, "A restarted node's snapshot may be lost"),
            Lossy("TestSnapshotAllCrash3D", 3, SnapshotTests.AfterCrashesOfAll, "All nodes restart from their snapshots"),
            Lossy("TestSnapshotInit3D", 3, SnapshotTests.AcrossTwoRestarts, "A snapshot survives a second restart"),
        ]);

    private static CourseTest Reliable(string name, int nodes, Action<CourseRun> situation, string title) =>
        Test(name, nodes, situation, title, isReliable: true);

    private static CourseTest Lossy(string name, int nodes, Action<CourseRun> situation, string title) =>
        Test(name, nodes, situation, title, isReliable: false);

    private static CourseTest Test(string name, int nodes, Action<CourseRun> situation, string title, bool isReliable) => new()
    {
        Name = name,
        Part = name[^2..],
        Title = title,
        Servers = nodes,
        IsReliable = isReliable,
        HasSnapshots = name[^2..] == "3D",
        Situation = situation,
    };
}
