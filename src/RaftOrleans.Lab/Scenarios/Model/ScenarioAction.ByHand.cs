namespace RaftOrleans.Lab;

/// <content>Steps that pick single events of an exact run, and the end of a call that has stayed open.</content>
internal abstract partial record ScenarioAction
{
    /// <summary>Whether it picks an event by hand, which only an exact run can do.</summary>
    internal bool IsByHand => this is OnMessage or Fire or Sync;

    /// <summary>Null for a call that the run waits for. Otherwise the name under which it stays open, which may be empty.</summary>
    internal string? OpenAs { get; init; }

    /// <summary>Delivers, drops, delays or duplicates one message in flight.</summary>
    /// <param name="From">Null for any sender.</param>
    /// <param name="To">Null for any receiver.</param>
    /// <param name="Which">Its place among such messages in the order of arrival, from 1; <see cref="Last"/>; or null.</param>
    /// <param name="By">How long a delay lasts.</param>
    internal sealed record OnMessage(MessageVerb Verb, NodeSet? From, NodeSet? To, int? Which, TimeSpan By) : ScenarioAction
    {
        public const int Last = -1;

        public override IEnumerable<ScenarioFault> Faults => Verb switch
        {
            MessageVerb.Drop => [ScenarioFault.Loss],
            MessageVerb.Delay => [ScenarioFault.Delay],
            MessageVerb.Duplicate => [ScenarioFault.Duplication],
            _ => [],
        };
    }

    /// <summary>Fires the timer of a node. Only its own clock jumps ahead.</summary>
    internal sealed record Fire(NodeSet Node) : ScenarioAction
    {
        public override NodeSet? Subject => Node;
    }

    /// <summary>Completes the write that the disk of a node is busy with.</summary>
    internal sealed record Sync(NodeSet Node) : ScenarioAction
    {
        public override NodeSet? Subject => Node;
    }

    /// <summary>Holds some kinds of a node's background work, and releases all others.</summary>
    internal sealed record Work(NodeSet Node, WorkKinds Held) : ScenarioAction
    {
        public override IEnumerable<ScenarioFault> Faults => Held == WorkKinds.None ? [] : [ScenarioFault.SlowProcess];

        public override NodeSet? Subject => Node;

        internal override MachineFault Machine => new MachineFault.Work(NodeId.None, Held);
    }

    /// <summary>Waits for the end of an open call.</summary>
    /// <param name="Call">That call, with the outcome that this step expects.</param>
    internal sealed record Answer(ScenarioAction Call) : ScenarioAction;
}
