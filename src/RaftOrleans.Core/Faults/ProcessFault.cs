using System.Text.Json.Serialization;

namespace RaftOrleans.Core;

/// <summary>Something that is done to the process of a node.</summary>
internal abstract record ProcessFault(NodeId Node) : NodeFault(Node)
{
    /// <summary>The state in which it leaves the process; null if that does not change.</summary>
    internal virtual NodeHealth? Result => null;

    protected virtual string? EventName => null;

    /// <exception cref="LabException">It cannot be done to a process in this state.</exception>
    internal void Check(NodeHealth health)
    {
        if (WhyNot(health) is { } reason)
        {
            throw new LabException(LabFailure.Conflict, $"{Node} cannot be {EventName!.ToLowerInvariant()}, because {reason}");
        }
    }

    internal override LabEvent? EventAt(TimeSpan time) => EventName is null ? null : LabEvents.Process(time, Node, EventName);

    internal override NodeFault? Undo(NodeStatus before, NodeStatus after, NodeStatus now) => (this, now) switch
    {
        (Crash, { Health: NodeHealth.Crashed, Failure: null }) => new Restart(now.Id),
        (Pause, { Health: NodeHealth.Paused }) => new Resume(now.Id),
        _ => null,
    };

    protected virtual string? WhyNot(NodeHealth health) => null;

    public sealed record Crash(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "crash a node";

        internal override FaultStep Step => new("crash", [[Node]]);

        internal override NodeHealth? Result => NodeHealth.Crashed;

        protected override string EventName => "Crashed";

        protected override string? WhyNot(NodeHealth health) => health == NodeHealth.Crashed ? "it has crashed already" : null;
    }

    public sealed record Restart(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "restart a node";

        internal override bool IsHarmless => true;

        internal override FaultStep Step => new("restart", [[Node]]);

        internal override NodeHealth? Result => NodeHealth.Running;

        protected override string EventName => "Restarted";
    }

    public sealed record Pause(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "pause a node";

        internal override FaultStep Step => new("pause", [[Node]]);

        internal override NodeHealth? Result => NodeHealth.Paused;

        protected override string EventName => "Paused";

        protected override string? WhyNot(NodeHealth health) => health == NodeHealth.Running ? null : "it does not run";
    }

    public sealed record Resume(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "resume a node";

        internal override bool IsHarmless => true;

        internal override FaultStep Step => new("resume", [[Node]]);

        internal override NodeHealth? Result => NodeHealth.Running;

        protected override string EventName => "Resumed";

        protected override string? WhyNot(NodeHealth health) => health == NodeHealth.Paused ? null : "it is not paused";
    }

    /// <param name="Successor">The node's next name, which the world fills in.</param>
    public sealed record Wipe(NodeId Node, NodeId Successor = default) : ProcessFault(Node)
    {
        internal override string Deed => "wipe a disk (raft replace repairs a node)";

        internal override FaultStep Step => new("wipe", [[Node]]);

        internal override NodeHealth? Result => NodeHealth.Crashed;

        protected override string EventName => "Wiped";
    }

    public sealed record StepDown(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "force a role (raft transfer moves a leader)";

        internal override FaultStep Step => new("stepDown", [[Node]]);
    }

    public sealed record Campaign(NodeId Node, bool IsForced) : ProcessFault(Node)
    {
        internal override string Deed => new StepDown(Node).Deed;

        internal override FaultStep Step => new("campaign", [[Node]], FaultStep.Optional("forced", IsForced));
    }

    /// <param name="IsFenced">Whether the first activation has stopped, which the world fills in.</param>
    public sealed record Duplicate(NodeId Node, bool IsFenced = false) : ProcessFault(Node)
    {
        internal override string Deed => "duplicate a node";

        internal override FaultStep Step => new("duplicate", [[Node]]);
    }

    public sealed record LoseRecords(NodeId Node) : ProcessFault(Node)
    {
        internal override string Deed => "lose the records of a node";

        internal override FaultStep Step => new("loseRecords", [[Node]]);
    }
}

[JsonDerivedType(typeof(ProcessFault.Crash), "crash")]
[JsonDerivedType(typeof(ProcessFault.Restart), "restart")]
[JsonDerivedType(typeof(ProcessFault.Pause), "pause")]
[JsonDerivedType(typeof(ProcessFault.Resume), "resume")]
[JsonDerivedType(typeof(ProcessFault.Wipe), "wipe")]
[JsonDerivedType(typeof(ProcessFault.StepDown), "step-down")]
[JsonDerivedType(typeof(ProcessFault.Campaign), "campaign")]
[JsonDerivedType(typeof(ProcessFault.Duplicate), "duplicate")]
[JsonDerivedType(typeof(ProcessFault.LoseRecords), "lose-records")]
internal abstract partial record Fault;
