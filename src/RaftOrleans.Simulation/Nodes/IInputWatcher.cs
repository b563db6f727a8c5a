namespace RaftOrleans.Simulation;

/// <summary>Follows all that reaches the nodes of a group, so that it can be done again by hand. It changes nothing.</summary>
/// <remarks>A call is reported when it arrives, and again as an input when the node takes it, which a paused node does later.</remarks>
internal interface IInputWatcher
{
    void Arrived(Message message);

    void Proposed(SimulatedNode node, ReadOnlyMemory<byte> command);

    void Read(SimulatedNode node, ReadRequest request);

    void Requested(SimulatedNode node, LeaderRequest request);

    /// <summary>The node takes an order of an operator.</summary>
    void Ordered(SimulatedNode node, Move order);

    /// <param name="output">What the node does about it; null if the input shares a turn with the next.</param>
    void Took(SimulatedNode node, StepCause cause, NodeOutput? output);

    /// <summary>Its process has ended, and its disk holds what the next one will read.</summary>
    void Crashed(SimulatedNode node);

    void Starts(SimulatedNode node);

    /// <summary>Its code has failed at an input, which is therefore never reported as taken.</summary>
    void Failed(SimulatedNode node);

    void Wiped(SimulatedNode node);

    void Added(SimulatedNode node);

    void DiskChanged(SimulatedNode node);

    void WorkHeld(SimulatedNode node);
}
