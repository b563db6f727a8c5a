using System.Text.Json.Serialization;
using static RaftOrleans.Core.FaultStep;

namespace RaftOrleans.Core;

/// <summary>A fault of a node's machine. It is a property of <see cref="NodeStatus"/>, and outlasts a crash.</summary>
internal abstract record MachineFault(NodeId Node) : NodeFault(Node)
{
    /// <summary>Its line among the faults in force.</summary>
    internal virtual string Line => Describe($"{Node}");

    /// <summary>Follows the name of its node in the legend of a chart.</summary>
    internal virtual string Symptom => $"has the fault '{Step.Key}'";

    /// <summary>The faults that a status shows.</summary>
    internal static IEnumerable<MachineFault> InForce(NodeStatus node) =>
        new MachineFault[]
        {
            new Slow(node.Id, node.StepTime), new Disk(node.Id, node.Disk), new Clock(node.Id, node.Clock),
            new Work(node.Id, node.HeldWork),
        }.Where(static fault => !fault.IsHarmless);

    internal abstract NodeStatus ApplyTo(NodeStatus node);

    /// <summary>The answer of the console.</summary>
    internal abstract string Describe(string nodes);

    /// <summary>The words of a scenario's step.</summary>
    internal virtual string Narrate(string nodes, bool adds) => Describe(nodes);

    /// <summary>The fault that keeps what is in force, for a step with <c>add</c>.</summary>
    internal virtual MachineFault AddedTo(NodeStatus node) => this;

    /// <summary>The part of this fault in force that a later status no longer has.</summary>
    internal virtual MachineFault? EndedBy(NodeStatus later) => InForce(later with { Id = Node }).Contains(this) ? null : this;

    internal override LabEvent EventAt(TimeSpan time) => new(0, time, "", LabEventKind.Process, $"{GetType().Name}Set", Node, 0, Line);

    /// <summary>Adds it to a trace, from which a report draws its band. The simulated disk and clock trace their own changes.</summary>
    internal virtual void Trace(StepRecorder trace, TimeSpan time, NodeStatus after) =>
        trace.Changed(time, Node, TraceEvents.Control, Line, !IsHarmless, TracedFaults.Part(Step.Key, IsHarmless ? null : "fault"));

    /// <param name="Time">How long the process takes for every input.</param>
    public sealed record Slow(NodeId Node, TimeSpan Time) : MachineFault(Node)
    {
        public const string Words = "is slow";

        internal override string Symptom => Words;

        internal override string Deed => "slow a node down";

        internal override bool IsHarmless => Time == TimeSpan.Zero;

        internal override FaultStep Step => new("slow", [[Node]], ("step", Time));

        internal override string Line => $"{Node} {Speed}";

        private string Speed => IsHarmless ? "runs at normal speed" : $"takes {ScenarioDuration.Format(Time)} for every input";

        internal override IReadOnlyList<string> Validate() => StepTimes.Validate(Time);

        internal override NodeStatus ApplyTo(NodeStatus node) => node with { StepTime = Time };

        internal override NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now) =>
            before.StepTime == Time ? null : new Slow(now.Id, before.StepTime);

        internal override string Describe(string nodes) => $"process of {nodes}: {(IsHarmless ? "normal speed" : Speed)}";

        internal override string Narrate(string nodes, bool adds) => $"the process of {nodes} {Speed}";

        internal override LabEvent EventAt(TimeSpan time) => LabEvents.Slow(time, Node, Time);

        internal override void Trace(StepRecorder trace, TimeSpan time, NodeStatus after) => trace.SpeedChanged(time, Node, Time);
    }

    /// <param name="Held">The kinds of background work that do not begin. Only an exact run on grains takes it.</param>
    public sealed record Work(NodeId Node, WorkKinds Held) : MachineFault(Node)
    {
        internal override string Deed => "hold the background work of a node";

        internal override bool IsHarmless => Held == WorkKinds.None;

        internal override FaultStep Step => new("work", [[Node]], Optional("hold", Held));

        private string Kinds => Prose.List($"{Held}".ToLowerInvariant().Split(", ").Select(static kind => $"'{kind}'"));

        internal override NodeStatus ApplyTo(NodeStatus node) => node with { HeldWork = Held };

        internal override NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now) =>
            before.HeldWork == after.HeldWork ? null : new Work(now.Id, before.HeldWork);

        internal override MachineFault AddedTo(NodeStatus node) => this with { Held = Held | node.HeldWork };

        internal override MachineFault EndedBy(NodeStatus later) => this with { Held = Held & ~later.HeldWork };

        internal override string Narrate(string nodes, bool adds) =>
            adds && IsHarmless ? $"no further background work of {nodes} is held" : Describe(nodes);

        internal override string Describe(string nodes) =>
            IsHarmless ? $"the background work of {nodes} continues" : $"the background work {Kinds} of {nodes} waits";
    }

    public sealed record Disk(NodeId Node, DiskFaults Faults) : MachineFault(Node)
    {
        public const string Words = "has a bad disk";

        internal override string Symptom => Words;

        internal override string Deed => "disturb a disk";

        internal override bool IsHarmless => Faults == DiskFaults.None;

        internal override FaultStep Step => new(
            "disk",
            [[Node]],
            Faults.Stall == DiskFaults.UntilMended ? ("stall", true) : Optional("stall", Faults.Stall),
            Optional("latency", Faults.Latency),
            Optional("fail", Faults.Fail),
            Optional("full", Faults.Full),
            Optional("lie", Faults.Lie),
            Optional("corrupt", Faults.Corrupt),
            Optional("unsynced", Faults.Unsynced));

        internal override IReadOnlyList<string> Validate() => Faults.Validate();

        internal override NodeStatus ApplyTo(NodeStatus node) => node with { Disk = Faults };

        internal override NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now)
        {
            // A status gives the time that a stall has left, so two readings of the same stall differ.
            bool isSameStall = after.Disk.Stall > TimeSpan.Zero && after.Disk.Stall < before.Disk.Stall;
            DiskFaults unchanged = isSameStall ? before.Disk with { Stall = after.Disk.Stall } : before.Disk;
            return after.Disk == unchanged ? null : new Disk(now.Id, before.Disk);
        }

        internal override string Describe(string nodes) => $"disk of {nodes}: {Faults.Describe()}";

        internal override string Narrate(string nodes, bool adds) =>
            $"the disk of {nodes} {(IsHarmless ? "works normally" : Prose.List(Faults.Describe().Split(", ")))}";

        internal override MachineFault AddedTo(NodeStatus node) => new Disk(Node, new DiskFaults(
            Faults.Stall > TimeSpan.Zero ? Faults.Stall : node.Disk.Stall,
            Faults.Latency > TimeSpan.Zero ? Faults.Latency : node.Disk.Latency,
            Faults.Fail || node.Disk.Fail,
            Faults.Full || node.Disk.Full,
            Faults.Lie || node.Disk.Lie,
            Faults.Corrupt || node.Disk.Corrupt,
            Faults.Unsynced != UnsyncedLoss.Drawn ? Faults.Unsynced : node.Disk.Unsynced));

        internal override MachineFault EndedBy(NodeStatus later) => new Disk(Node, new DiskFaults(
            later.Disk.Stall > TimeSpan.Zero ? TimeSpan.Zero : Faults.Stall,
            later.Disk.Latency == Faults.Latency ? TimeSpan.Zero : Faults.Latency,
            Faults.Fail && !later.Disk.Fail,
            Faults.Full && !later.Disk.Full,
            Faults.Lie && !later.Disk.Lie,
            Faults.Corrupt && !later.Disk.Corrupt,
            later.Disk.Unsynced == Faults.Unsynced ? UnsyncedLoss.Drawn : Faults.Unsynced));

        internal override void Trace(StepRecorder trace, TimeSpan time, NodeStatus after) =>
            trace.Changed(time, Node, TraceEvents.Disk, Faults.Describe(), !IsHarmless, TracedFaults.OfDisk(Faults));
    }

    /// <remarks>A clock never goes back, so nothing undoes or ends its offset.</remarks>
    public sealed record Clock(NodeId Node, ClockFaults Faults) : MachineFault(Node)
    {
        public const string Words = "has a wrong clock";

        internal override string Symptom => Words;

        internal override string Deed => "change a clock";

        internal override bool IsHarmless => Faults == ClockFaults.None;

        internal override FaultStep Step => new("clock", [[Node]], Optional("offset", Faults.Offset), Optional("drift", Faults.Drift));

        internal override string Line => $"clock of {Node}: {Faults.Describe()}";

        internal override IReadOnlyList<string> Validate() => Faults.Validate();

        internal override NodeStatus ApplyTo(NodeStatus node) =>
            node with { Clock = Faults with { Offset = node.Clock.Offset + Faults.Offset } };

        internal override NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now) =>
            before.Clock.Drift == after.Clock.Drift ? null : new Clock(now.Id, new ClockFaults(Drift: before.Clock.Drift));

        internal override string Describe(string nodes) => $"clock of {nodes}: {Faults.DescribeChange()}";

        internal override string Narrate(string nodes, bool adds)
        {
            string pace = adds && Faults.Drift == 0 ? "keeps its speed" : new ClockFaults(Drift: Faults.Drift).DescribeChange();
            string jump = Faults.Offset > TimeSpan.Zero ? $"jumps forward by {ScenarioDuration.Format(Faults.Offset)} and " : "";
            return $"the clock of {nodes} {jump}{pace}";
        }

        internal override MachineFault AddedTo(NodeStatus node) =>
            Faults.Drift == 0 ? new Clock(Node, Faults with { Drift = node.Clock.Drift }) : this;

        internal override MachineFault? EndedBy(NodeStatus later) =>
            later.Clock.Drift == Faults.Drift ? null : new Clock(Node, new ClockFaults(Drift: Faults.Drift));

        internal override LabEvent EventAt(TimeSpan time) => LabEvents.Clock(time, Node, Faults);

        internal override void Trace(StepRecorder trace, TimeSpan time, NodeStatus after) => trace.Changed(
            time, Node, TraceEvents.Clock, Faults.DescribeChange(), Faults.DriftMillionths != 0, TracedFaults.OfClock(after.Clock));
    }
}

[JsonDerivedType(typeof(MachineFault.Slow), "slow")]
[JsonDerivedType(typeof(MachineFault.Work), "work")]
[JsonDerivedType(typeof(MachineFault.Disk), "disk")]
[JsonDerivedType(typeof(MachineFault.Clock), "clock")]
internal abstract partial record Fault;
