namespace RaftOrleans.Simulation;

/// <content>What clients ask its nodes.</content>
public sealed partial class SimulatedGroup
{
    /// <summary>Proposes a command to a node. The answer comes at most once; never where the node is paused for ever.</summary>
    public void Propose(NodeId node, ReadOnlyMemory<byte> command, Action<ProposalAnswer> answer)
    {
        Inputs?.Proposed(Node(node), command);
        Node(node).Propose(command, answer);
    }

    /// <summary>Asks a node.</summary>
    public void Read(NodeId node, ReadOnlyMemory<byte> query, ReadConsistency consistency, Action<ReadAnswer> answer) =>
        Read(node, new ReadRequest(query, consistency), answer);

    /// <summary>Asks a node.</summary>
    public void Read(NodeId node, ReadRequest request, Action<ReadAnswer> answer)
    {
        Inputs?.Read(Node(node), request);
        Node(node).Read(request, answer);
    }

    /// <summary>Proposes a session's command to a node.</summary>
    public void ProposeOnce(NodeId node, SessionCommand command, Action<ProposalAnswer> answer) =>
        Asked(node, new SessionCommandRequest(command.Session, command.Sequence, command.FirstOutstanding, command.Command))
            .Call("propose once", (core, call, now) => core.ProposeOnce(call, command, now), answered =>
            {
                Audit?.Answered(Node(node).Id, command, answered);
                answer(answered);
            });

    /// <summary>Opens a session; its number is the index in the answer.</summary>
    public void OpenSession(NodeId node, SessionOptions session, Action<ProposalAnswer> answer) =>
        Asked(node, new OpenSessionRequest(session.Timeout))
            .Call("open session", (core, call, now) => core.OpenSession(call, session, now), answer);

    /// <summary>Says that a session's client is still there.</summary>
    public void KeepSessionAlive(NodeId node, long session, Action<ProposalAnswer> answer) =>
        Asked(node, new KeepSessionAliveRequest(session))
            .Call("keep session alive", (core, call, now) => core.KeepSessionAlive(call, session, now), answer);

    /// <summary>Closes a session.</summary>
    public void CloseSession(NodeId node, long session, Action<ProposalAnswer> answer) =>
        Asked(node, new CloseSessionRequest(session))
            .Call("close session", (core, call, now) => core.CloseSession(call, session, now), answer);

    /// <summary>Asks a leader to change the membership.</summary>
    public void ChangeMembership(NodeId node, MembershipChange change, Action<ProposalAnswer> answer) =>
        Asked(node, new MembershipRequest(change))
            .Call("change membership", (core, call, now) => core.ChangeMembership(call, change, now), answer);

    /// <summary>Asks a leader to hand its leadership over.</summary>
    public void TransferLeadership(NodeId node, NodeId target, Action<ProposalAnswer> answer) =>
        Asked(node, new TransferRequest(target)).Call("transfer", (core, call, now) => core.TransferLeadership(call, target, now), answer);

    /// <summary>Asks a node for something that is answered like a proposal.</summary>
    /// <param name="ask">Gets the node, the number of the call, and the time by the node's clock.</param>
    public void Ask(NodeId node, string what, Action<RaftNode, long, TimeSpan> ask, Action<ProposalAnswer> answer) =>
        Node(node).Call(what, ask, answer);

    /// <summary>Makes a node write its state down and compact its log.</summary>
    public void TakeSnapshot(NodeId node) =>
        Order(node, "snapshot", new Move.TakeSnapshot(node.Number), static (core, now) => core.TakeSnapshot(now));

    /// <summary>Makes a leader step down.</summary>
    public void StepDown(NodeId node) => Order(node, "step down", new Move.StepDown(node.Number), static (core, now) => core.StepDown(now));

    /// <summary>Makes a node stand for election.</summary>
    public void Campaign(NodeId node, bool isForced) =>
        Order(node, "campaign", new Move.Campaign(node.Number, isForced), (core, now) => core.Campaign(isForced, now));

    private void Order(NodeId node, string what, Move move, Action<RaftNode, TimeSpan> order) => Node(node).Input(what, (core, now) =>
    {
        Inputs?.Ordered(Node(node), move);
        order(core, now);
    });

    private SimulatedNode Asked(NodeId node, LeaderRequest request)
    {
        Inputs?.Requested(Node(node), request);
        return Node(node);
    }
}
