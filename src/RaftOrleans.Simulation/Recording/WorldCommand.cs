using System.Text.Json.Serialization;

namespace RaftOrleans.Lab;

/// <summary>A command to a simulated world, which can be stored and repeated. In JSON, nodes are numbers and bytes are Base64.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "do")]
[JsonDerivedType(typeof(CreateGroup), "create-group")]
[JsonDerivedType(typeof(DeleteGroup), "delete-group")]
[JsonDerivedType(typeof(Propose), "propose")]
[JsonDerivedType(typeof(ProposeTogether), "propose-together")]
[JsonDerivedType(typeof(Read), "read")]
[JsonDerivedType(typeof(Process), "process")]
[JsonDerivedType(typeof(Campaign), "campaign")]
[JsonDerivedType(typeof(StepDown), "step-down")]
[JsonDerivedType(typeof(Partition), "partition")]
[JsonDerivedType(typeof(Cut), "cut")]
[JsonDerivedType(typeof(SetLink), "set-link")]
[JsonDerivedType(typeof(Shape), "shape")]
[JsonDerivedType(typeof(Isolate), "isolate")]
[JsonDerivedType(typeof(Clog), "clog")]
[JsonDerivedType(typeof(Slow), "slow")]
[JsonDerivedType(typeof(Mend), "mend")]
[JsonDerivedType(typeof(Heal), "heal")]
[JsonDerivedType(typeof(SetDisk), "set-disk")]
[JsonDerivedType(typeof(SetClock), "set-clock")]
[JsonDerivedType(typeof(Raw), "raw")]
[JsonDerivedType(typeof(Request), "request")]
[JsonDerivedType(typeof(TakeSnapshot), "snapshot")]
[JsonDerivedType(typeof(AddNode), "add-node")]
[JsonDerivedType(typeof(Wipe), "wipe")]
[JsonDerivedType(typeof(ChangeOptions), "options")]
[JsonDerivedType(typeof(Deliver), "deliver")]
[JsonDerivedType(typeof(Drop), "drop")]
[JsonDerivedType(typeof(Hold), "hold")]
[JsonDerivedType(typeof(Duplicate), "duplicate")]
[JsonDerivedType(typeof(Fire), "fire")]
[JsonDerivedType(typeof(Inject), "inject")]
[JsonDerivedType(typeof(PlannedFaults), "faults")]
public abstract record WorldCommand(string Group)
{
    /// <summary>A group is created.</summary>
    internal sealed record CreateGroup(GroupSpecification Specification) : WorldCommand(Specification.Name);

    /// <summary>A group is deleted.</summary>
    internal sealed record DeleteGroup(string Group) : WorldCommand(Group);

    /// <summary>A command is proposed to a node.</summary>
    internal sealed record Propose(string Group, int Node, byte[] Command) : WorldCommand(Group);

    /// <summary>Commands are proposed to a node in one turn. They are answered in order, when the last has its answer.</summary>
    internal sealed record ProposeTogether(string Group, int Node, ReadOnlyMemory<byte>[] Commands, CommandHeader[]? Headers)
        : WorldCommand(Group);

    /// <summary>A node is asked.</summary>
    internal sealed record Read(string Group, int Node, byte[] Query, ReadConsistency Consistency, TimeSpan MaxAge, long MinIndex)
        : WorldCommand(Group);

    /// <summary>A node is asked for something that only a leader can do.</summary>
    internal sealed record Request(string Group, int Node, LeaderRequest Asked) : WorldCommand(Group);

    /// <summary>A node writes its state down.</summary>
    internal sealed record TakeSnapshot(string Group, int Node) : WorldCommand(Group);

    /// <summary>A node is added.</summary>
    internal sealed record AddNode(string Group) : WorldCommand(Group);

    /// <summary>A node's disk is taken away.</summary>
    internal sealed record Wipe(string Group, int Node) : WorldCommand(Group);

    /// <summary>The nodes are to behave in another way.</summary>
    internal sealed record ChangeOptions(string Group, RaftOptions Options) : WorldCommand(Group);

    /// <summary>A process is crashed, restarted, paused or resumed.</summary>
    internal sealed record Process(string Group, int Node, ProcessAction Action) : WorldCommand(Group);

    /// <summary>A node is made to stand for election.</summary>
    internal sealed record Campaign(string Group, int Node, bool Forced) : WorldCommand(Group);

    /// <summary>A leader is made to step down.</summary>
    internal sealed record StepDown(string Group, int Node) : WorldCommand(Group);

    /// <summary>The network is cut into sides.</summary>
    internal sealed record Partition(string Group, int[][] Sides) : WorldCommand(Group);

    /// <summary>The network is cut in a shape around a node.</summary>
    internal sealed record Shape(string Group, PartitionShape Kind, int Around) : WorldCommand(Group);

    /// <summary>Any fault that has no command of its own.</summary>
    internal sealed record Inject(string Group, Fault Fault) : WorldCommand(Group)
    {
        /// <summary>Whether it changes links of an exact run together with the next command.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public bool IsContinued { get; init; }
    }

    /// <summary>All links of a node are cut; other cuts stay.</summary>
    internal sealed record Isolate(string Group, int Node) : WorldCommand(Group);

    /// <summary>A link is clogged or released.</summary>
    internal sealed record Clog(string Group, int From, int To, bool OneWay, bool IsRelease) : WorldCommand(Group);

    /// <summary>A process takes a time for every input.</summary>
    internal sealed record Slow(string Group, int Node, TimeSpan Step) : WorldCommand(Group);

    /// <summary>A link is cut.</summary>
    internal sealed record Cut(string Group, int From, int To, bool OneWay) : WorldCommand(Group);

    /// <summary>A link is given faults.</summary>
    internal sealed record SetLink(string Group, int From, int To, LinkFaults Faults, bool OneWay) : WorldCommand(Group);

    /// <summary>A disk is given faults.</summary>
    internal sealed record SetDisk(string Group, int Node, DiskFaults Faults) : WorldCommand(Group);

    /// <summary>A clock is set forward, and how fast it runs is set.</summary>
    internal sealed record SetClock(string Group, int Node, ClockFaults Faults) : WorldCommand(Group);

    /// <summary>A link is mended.</summary>
    internal sealed record Mend(string Group, int From, int To, bool OneWay) : WorldCommand(Group);

    /// <summary>All links are mended.</summary>
    internal sealed record Heal(string Group) : WorldCommand(Group);

    /// <summary>A message that is under way arrives, or a write that is under way ends, before its time.</summary>
    internal sealed record Deliver(string Group, long Event) : WorldCommand(Group);

    /// <summary>A message that is under way is lost.</summary>
    internal sealed record Drop(string Group, long Event) : WorldCommand(Group);

    /// <summary>A message that is under way takes longer.</summary>
    internal sealed record Hold(string Group, long Event, TimeSpan By) : WorldCommand(Group);

    /// <summary>A message that is under way comes twice.</summary>
    internal sealed record Duplicate(string Group, long Event) : WorldCommand(Group);

    /// <summary>A node's clock jumps to its next deadline.</summary>
    internal sealed record Fire(string Group, int Node) : WorldCommand(Group);

    /// <summary>The faults of a plan happen from now on, until its time is over and all is healed.</summary>
    internal sealed record PlannedFaults(string Group, SearchPlan Plan) : WorldCommand(Group)
    {
        /// <inheritdoc/>
        public override string ToString() => $"PlannedFaults {{ Group = {Group}, Seed = {Plan.Seed}, Kinds = {Plan.Faults} }}";
    }

    /// <summary>A hand-made message, in the binary form of the codec, is handed to a node.</summary>
    internal sealed record Raw(string Group, byte[] Message) : WorldCommand(Group);
}

/// <summary>A command and the moment at which it was given.</summary>
/// <param name="AfterEvents">How many events the world had handled.</param>
public sealed record RecordedCommand(long AfterEvents, TimeSpan At, WorldCommand Command);
