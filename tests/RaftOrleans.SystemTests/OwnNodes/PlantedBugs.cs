using RaftOrleans.Simulation;
using RaftOrleans.Verification;

namespace RaftOrleans.SystemTests;

/// <summary>A known bug of Raft (docs/laboratory/broken-rules.md), planted into the sample node in Python.</summary>
/// <param name="Rule">Its number.</param>
/// <param name="Original">What the node says, once.</param>
/// <param name="Broken">What stands there instead.</param>
/// <param name="Found">What it violates.</param>
internal sealed record PlantedBug(int Rule, string Original, string Broken, SafetyProperty Found)
{
    /// <summary>Where the search begins. A rare bug has one shortly before the first seed that shows it, because programs are slow.</summary>
    public long FirstSeed { get; init; } = 1;

    /// <summary>Seeds that the search may need.</summary>
    public int Runs { get; init; } = 100;

    /// <summary>The faults of each run; null for drawn ones.</summary>
    public FaultKinds? Faults { get; init; }

    /// <summary>A setting of the node that lets the bug show more often, and what stands there instead. It must be harmless alone.</summary>
    public (string Original, string Other)? Setting { get; init; }

    public string Plant(string program) => Replace(Prepare(program), Original, Broken);

    /// <summary>The program without the bug, with the same setting.</summary>
    public string Prepare(string program) => Setting is { } setting ? Replace(program, setting.Original, setting.Other) : program;

    private static string Replace(string program, string original, string other)
    {
        Assert.Equal(2, program.Split(original).Length);
        return program.Replace(original, other, StringComparison.Ordinal);
    }
}

internal static class PlantedBugs
{
    public static readonly IReadOnlyList<PlantedBug> All =
    [
        new(2, """if held > self.commit and self.log[held]["term"] == self.term:""", "if held > self.commit:", SafetyProperty.LeaderCompleteness)
        {
            FirstSeed = 36,
            Faults = FaultKinds.YoungLeaders | FaultKinds.Campaigns | FaultKinds.Crashes,
            Setting = ("MOST_ENTRIES = 8", "MOST_ENTRIES = 1"),
        },
        new(3, """{"term": self.term, "vote": self.vote, "log": entries}""", """{"term": self.term, "vote": None, "log": entries}""", SafetyProperty.Monotonicity),
        new(4, "self.is_changed = index, True", "self.is_changed = index, self.is_changed or self.role == 'leader'", SafetyProperty.CommittedOnQuorum),
        new(5, "self.is_changed = index, True", "self.is_changed = index, self.is_changed or self.role != 'leader'", SafetyProperty.CommittedOnQuorum),
        new(9, """min(message["commit"], verified)""", """min(message["commit"], len(self.log) - 1)""", SafetyProperty.CommittedOnQuorum),
        new(10, """if index >= len(self.log) or self.log[index]["term"] != entry["term"]:""", "if True:", SafetyProperty.NodeIntegrity),
        new(
            11,
            """(message["last_term"], message["last_index"]) >= (self.log[-1]["term"], len(self.log) - 1)""",
            """message["last_index"] >= len(self.log) - 1""",
            SafetyProperty.LeaderCompleteness)
        {
            FirstSeed = 20,
        },
        new(12, "self.majority = len(self.nodes) // 2 + 1", "self.majority = len(self.nodes) // 2", SafetyProperty.CommittedOnQuorum),
        new(14, """elif self.log[self.commit]["term"] == self.term:""", "else:", SafetyProperty.Linearizability),
        new(15, "self.round += 1", "self.round = 1", SafetyProperty.Linearizability) { FirstSeed = 53 },
        new(
            16,
            "while self.reads and self.reads[0][0] <= self.reached_by_majority(self.confirmed):",
            "while self.reads:",
            SafetyProperty.Linearizability)
        {
            FirstSeed = 58,
        },
        new(27, "self.applied += 1", "self.applied = self.commit", SafetyProperty.Linearizability),
        new(
            29,
            """self.role, self.leader = "follower", leader""",
            """self.role, self.leader = "follower" if leader else self.role, leader""",
            SafetyProperty.ElectionSafety),
        new(
            31,
            "self.vote, self.is_changed = candidate, True\n            self.set_election_timer()",
            "self.vote, self.is_changed = candidate, True\n        self.set_election_timer()",
            SafetyProperty.Liveness)
        {
            FirstSeed = 83,
            Faults = FaultKinds.Clocks | FaultKinds.Disks | FaultKinds.Crashes,
            Setting = ("ELECTION_TIMEOUT = 150, 300", "ELECTION_TIMEOUT = 150, 152"),
        },
        new(32, "if term > self.term:", "if term >= self.term:", SafetyProperty.Monotonicity),
        new(33, "self.votes.add(voter)", "self.votes.add((voter, self.now))", SafetyProperty.LeaderCompleteness) { FirstSeed = 25 },
        new(36, """random.Random(start["seed"])""", "random.Random(1)", SafetyProperty.Liveness),
        new(38, "\"ok\" if term == entry[\"term\"] else \"fail\"", "\"ok\"", SafetyProperty.Linearizability),
        new(39, "self.wake = self.now + HEARTBEAT", "pass", SafetyProperty.NodeIntegrity),
        new(40, "\"send\": self.sent,", "\"send\": self.sent[:1],", SafetyProperty.Liveness),
    ];

    /// <summary>The others, and why the search does not find them in this node.</summary>
    public static readonly IReadOnlyDictionary<int, string> Missing = new Dictionary<int, string>
    {
        [1] = Members,
        [6] = "term, vote and log are one document, which is stored at once",
        [7] = Disk,
        [8] = Disk,
        [13] = Members,
        [17] = Leases,
        [18] = Leases,
        [19] = "it has no client sessions",
        [20] = Members,
        [21] = Members,
        [22] = Members,
        [23] = "the search wipes no disks of such nodes",
        [24] = Snapshots,
        [25] = Snapshots,
        [26] = Snapshots,
        [28] = "it needs tens of thousands of runs, which take hours with programs",
        [30] = "it has no PreVote",
        [34] = Members,
        [35] = "it gets no timer while it waits for its disk, so it sends no heartbeats",
        [37] = Host,
        [41] = Host,
        [42] = Host,
        [43] = "the laboratory does not see its state",
        [44] = Snapshots,
        [45] = "it has no sessions",
        [46] = "its followers answer no reads",
    };

    private const string Members = "its members stay the same";
    private const string Disk = "it takes no input while it waits for its disk, so writes are complete before anything else happens";
    private const string Leases = "it has no leases";
    private const string Snapshots = "it has no snapshots";
    private const string Host = "the laboratory writes its disk";
}
