namespace RaftOrleans.Lab;

internal abstract partial record ScenarioAction
{
    public virtual IEnumerable<ScenarioFault> Faults => [];

    /// <summary>The one set of nodes it is done to, which a step may give a name; null where there is none.</summary>
    public virtual NodeSet? Subject => null;

    public virtual IReadOnlyList<string> Worlds => Scenario.AllWorlds;

    /// <summary>The fault that it injects into each node of its <see cref="Subject"/>; null for other actions.</summary>
    internal virtual MachineFault? Machine => null;

    /// <summary>Whether it injects a <see cref="NetworkFault"/>.</summary>
    internal bool ChangesLinks => this is Partition or Shaped or Isolate or Cut or Link or Clogging or Heal or Reconnect or Mend;

    /// <summary>The messages at which an action on links aims.</summary>
    internal MessageTypes Messages { get; init; } = MessageTypes.All;

    /// <summary>Remembers this moment, to compare with later.</summary>
    internal sealed record Mark(string Name) : ScenarioAction;

    /// <summary>Gives nodes names. No node is picked twice by a part that is looked up.</summary>
    internal sealed record Pick(IReadOnlyList<KeyValuePair<string, NodeSet>> Names) : ScenarioAction;

    /// <param name="Function">A write, a delete, an append or a compare-and-set.</param>
    /// <param name="Value">The value as JSON text, or null for a delete.</param>
    /// <param name="From">Of a compare-and-set: the expected value as JSON text, null for an absent key.</param>
    /// <param name="Outcomes">The allowed outcomes.</param>
    /// <param name="Swapped">Of an applied compare-and-set: whether it is expected to find the value it wants; null for whatever.</param>
    /// <param name="Session">The name of the client session it belongs to, or null.</param>
    /// <param name="Sequence">Its number there; with the same number it is the same write, sent again.</param>
    /// <param name="IsInBackground">Whether the run continues at once and accepts every outcome.</param>
    internal sealed record Write(
        OperationFunction Function,
        string Key,
        string? Value,
        string? From,
        NodeSet? Via,
        TimeSpan Timeout,
        IReadOnlyList<WriteOutcome> Outcomes,
        bool? Swapped,
        string? Session = null,
        long Sequence = 0,
        bool IsInBackground = false) : ScenarioAction;

    /// <param name="Value">The expected value as JSON text, where one is.</param>
    internal sealed record Read(
        string Key, ReadConsistency Consistency, NodeSet? Via, TimeSpan Timeout, ReadWish Wish, string? Value) : ScenarioAction;

    /// <param name="IsRefused">Of a restart: whether they are expected not to start.</param>
    internal sealed record Process(ProcessAction Kind, NodeSet Nodes, bool IsRefused = false) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => Kind switch
        {
            ProcessAction.Crash => [ScenarioFault.Crash],
            ProcessAction.Pause => [ScenarioFault.Pause],
            _ => [],
        };

        public override NodeSet? Subject => Nodes;
    }

    internal sealed record StepDown(NodeSet Node) : ScenarioAction
    {
        public override NodeSet? Subject => Node;
    }

    /// <param name="IsForced">Whether it skips PreVote and is heard by nodes that hear from a leader.</param>
    internal sealed record Campaign(NodeSet Node, bool IsForced) : ScenarioAction
    {
        public override NodeSet? Subject => Node;
    }

    internal sealed record Transfer(NodeSet Node, ChangeCall Call) : ScenarioAction
    {
        public override NodeSet? Subject => Node;
    }

    /// <summary>Makes nodes write their state down and compact their logs.</summary>
    internal sealed record TakeSnapshot(NodeSet Nodes) : ScenarioAction
    {
        public override NodeSet? Subject => Nodes;
    }

    /// <summary>Crashes a node and takes its disk away. A step that gives it a name names its next incarnation.</summary>
    internal sealed record Wipe(NodeSet Node) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.DiskLoss];

        public override NodeSet? Subject => Node;
    }

    /// <summary>Lets a second activation of a node open its disk while the first runs on.</summary>
    internal sealed record Duplicate(NodeSet Node) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.SecondActivation];

        public override NodeSet? Subject => Node;

        public override IReadOnlyList<string> Worlds => ["orleans"];
    }

    /// <summary>Takes a node's records out of the grain storage and starts it under its old name.</summary>
    internal sealed record LoseRecords(NodeSet Node) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.DiskLoss];

        public override NodeSet? Subject => Node;

        public override IReadOnlyList<string> Worlds => ["orleans"];
    }

    internal sealed record AddNode(string Name) : ScenarioAction;

    /// <param name="Voters">New voters, or null.</param>
    /// <param name="Learners">New learners, which get the log and do not vote, or null.</param>
    /// <param name="Removed">Nodes to remove, or null.</param>
    /// <param name="IsAtOnce">Whether new voters do not have to catch up first.</param>
    /// <param name="IsJoint">Whether even one voter changes through a joint membership.</param>
    internal sealed record Members(
        NodeSet? Voters, NodeSet? Learners, NodeSet? Removed, bool IsAtOnce, bool IsJoint, ChangeCall Call) : ScenarioAction;

    /// <summary>How something is asked for that only a leader can do.</summary>
    /// <param name="Outcomes">The allowed outcomes.</param>
    internal sealed record ChangeCall(NodeSet? Via, TimeSpan Timeout, IReadOnlyList<ChangeOutcome> Outcomes);

    /// <summary>Cuts the network into sides; nodes of no side are one more.</summary>
    internal sealed record Partition(IReadOnlyList<NodeSet> Sides) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.Partition];
    }

    /// <summary>Cuts the network in a shape around a node; null for the leader.</summary>
    internal sealed record Shaped(PartitionShape Shape, NodeSet? Around) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.Partition];
    }

    /// <param name="IsOneWay">Whether only what goes from the first to the second.</param>
    /// <param name="Share">Each of these links with this probability, in random order.</param>
    internal sealed record Clogging(NodeSet From, NodeSet To, bool IsOneWay, double Share, bool IsRelease) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => IsRelease ? [] : [ScenarioFault.Clog];
    }

    /// <summary>Lets a process take a time for every input; zero for as usual.</summary>
    internal sealed record Slow(NodeSet Node, TimeSpan Step) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => Step == TimeSpan.Zero ? [] : [ScenarioFault.SlowProcess];

        internal override MachineFault Machine => new MachineFault.Slow(NodeId.None, Step);

        public override NodeSet? Subject => Node;
    }

    /// <summary>Cuts nodes off from all others, and from each other.</summary>
    internal sealed record Isolate(NodeSet Nodes) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.Partition];

        public override NodeSet? Subject => Nodes;
    }

    internal sealed record Cut(NodeSet From, NodeSet To, bool IsOneWay) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.Cut];
    }

    /// <summary>Gives links faults; with none of them it takes them away.</summary>
    internal sealed record Link(NodeSet From, NodeSet To, LinkFaults LinkFaults, bool IsOneWay) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults
        {
            get
            {
                if (LinkFaults.Drop > 0)
                {
                    yield return ScenarioFault.Loss;
                }

                if (LinkFaults.Duplicate > 0)
                {
                    yield return ScenarioFault.Duplication;
                }

                if (LinkFaults.Reorder > 0)
                {
                    yield return ScenarioFault.Reordering;
                }

                if (LinkFaults.Delay > TimeSpan.Zero || LinkFaults.Jitter > TimeSpan.Zero)
                {
                    yield return ScenarioFault.Delay;
                }
            }
        }
    }

    /// <summary>Gives a node's disk faults; with none of them it takes them away.</summary>
    internal sealed record Disk(NodeSet Node, DiskFaults DiskFaults) : ScenarioAction
    {
        public override IReadOnlyList<string> Worlds => DiskFaults.Unsynced == UnsyncedLoss.Drawn ? Scenario.AllWorlds : ["simulated"];

        internal override MachineFault Machine => new MachineFault.Disk(NodeId.None, DiskFaults);

        public override IEnumerable<ScenarioFault> Faults =>
        [
            .. DiskFaults.Stall > TimeSpan.Zero || DiskFaults.Latency > TimeSpan.Zero ? [ScenarioFault.SlowDisk] : (ScenarioFault[])[],
            .. DiskFaults.Fail ? [ScenarioFault.DiskError] : (ScenarioFault[])[],
            .. DiskFaults.Full ? [ScenarioFault.FullDisk] : (ScenarioFault[])[],
            .. DiskFaults.Lie ? [ScenarioFault.LyingDisk] : (ScenarioFault[])[],
            .. DiskFaults.Corrupt ? [ScenarioFault.Corruption] : (ScenarioFault[])[],
            .. DiskFaults.Unsynced != UnsyncedLoss.Drawn ? [ScenarioFault.UnsyncedLoss] : (ScenarioFault[])[],
        ];

        public override NodeSet? Subject => Node;
    }

    /// <summary>Sets a node's clock forward, and how fast it runs.</summary>
    internal sealed record Clock(NodeSet Node, ClockFaults ClockFaults) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => ClockFaults == ClockFaults.None ? [] : [ScenarioFault.WrongClock];

        internal override MachineFault Machine => new MachineFault.Clock(NodeId.None, ClockFaults);

        public override NodeSet? Subject => Node;
    }

    /// <param name="Lifetime">How long it lives without a sign of life.</param>
    internal sealed record OpenSession(string Name, TimeSpan Lifetime) : ScenarioAction
    {
        /// <summary>The node to ask; null for the leader.</summary>
        internal NodeSet? Via { get; init; }
    }

    internal sealed record ChangeOptions(IReadOnlyList<KeyValuePair<string, string>> Changes, bool IsRefused) : ScenarioAction;

    /// <summary>Takes away all cuts and link faults. Disks and clocks stay as they are.</summary>
    internal sealed record Heal : ScenarioAction;

    /// <summary>Restores the cut links of nodes, except those to other isolated nodes.</summary>
    internal sealed record Reconnect(NodeSet Nodes) : ScenarioAction;

    /// <summary>Removes all faults of links.</summary>
    internal sealed record Mend(NodeSet From, NodeSet To, bool IsOneWay) : ScenarioAction;

    /// <summary>Waits until the latest timed fault has lasted this long, and undoes it.</summary>
    internal sealed record EndFault(TimeSpan Duration) : ScenarioAction;

    internal sealed record Wait(TimeSpan Time) : ScenarioAction
    {
        /// <summary>The wait takes up to this much longer, drawn evenly.</summary>
        internal TimeSpan Spread { get; init; }
    }

    /// <summary>Starts the measurement.</summary>
    internal sealed record Measure : ScenarioAction;

    /// <summary>Lets each node crash and restart at random, independently of the others.</summary>
    /// <param name="Up">The mean time to a failure.</param>
    /// <param name="Down">The mean time to a repair.</param>
    internal sealed record Failures(NodeSet Nodes, TimeSpan Up, TimeSpan Down) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => [ScenarioFault.Crash];
    }

    /// <summary>Expects something to hold, now or within the step's time.</summary>
    internal sealed record Expect(ScenarioFact Fact) : ScenarioAction;
}

/// <summary>The rule or option that makes a scenario hold, to run it without.</summary>
/// <param name="BrokenRule">The known bug that breaks the rule, by number or name, or null.</param>
/// <param name="Options">Options of the group and their values without what makes it hold.</param>
internal sealed record ScenarioOff(string? BrokenRule, IReadOnlyList<KeyValuePair<string, string>> Options)
{
    public override string ToString() => BrokenRule is { } rule
        ? $"rule broken: {rule}"
        : string.Join(", ", Options.Select(option => $"{option.Key}: {option.Value}"));
}

/// <summary>An outcome of a write that a scenario can expect.</summary>
internal enum WriteOutcome
{
    Applied,

    NotLeader,

    Busy,

    Dropped,

    /// <summary>It may or may not have been applied, or be applied later.</summary>
    Unknown,

    /// <summary>The node that was asked could not be reached at all.</summary>
    Unavailable,

    /// <summary>Its session is not known any more; it was not applied.</summary>
    SessionExpired,
}

/// <summary>An outcome of a membership change or a transfer that a scenario can expect.</summary>
internal enum ChangeOutcome
{
    /// <summary>It was begun and is committed; or the target leads.</summary>
    Applied,

    NotLeader,

    /// <summary>It is not allowed just now, or has failed. Where that is not expected, it is tried again until its time is over.</summary>
    Refused,

    /// <summary>It certainly did not and will not happen.</summary>
    Dropped,

    Unknown,
}

/// <summary>An outcome of a read that a scenario can expect.</summary>
internal enum ReadWish
{
    Answered,

    Unanswered,

    Value,

    Absent,

    /// <summary>An answer that no linearizable store could give: it misses a write that was acknowledged before.</summary>
    Stale,
}
