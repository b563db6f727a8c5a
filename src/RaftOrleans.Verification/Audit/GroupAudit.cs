namespace RaftOrleans.Verification;

/// <summary>
/// Checks each step of each node against the rules of the protocol, so that a bug fails at its cause. It shares no decision with the node:
/// it works from messages, disks and time, and compares what a node says of itself with them.
/// </summary>
/// <remarks>It expects the built-in node, fixed options, empty disks at the start, and faults within Raft's model.</remarks>
/// <param name="report">Gets the two facts that conflict. The audit ends then, because its later findings would only be
/// consequences.</param>
internal sealed class GroupAudit(Membership founders, Action<string, string> report)
{
    private readonly Dictionary<NodeId, AuditedNode> _nodes = [];
    private readonly Dictionary<long, LeaderChecks> _leaders = [];
    private CommittedState? _state;
    private bool _isOver;

    public LogTree Logs { get; } = new(founders);

    /// <summary>The highest commit index that any node has had.</summary>
    public long Committed { get; private set; }

    /// <summary>Whether leases are true. They are not after an operator has forced an election, or with a wrong clock.</summary>
    public bool TrustsLeases { get; set; } = true;

    /// <summary>Ends the checks, because something has happened that the rules do not cover.</summary>
    public void End() => _isOver = true;

    public void Started(RaftNode node, IAuditedMachine machine)
    {
        if (!_isOver && LogOf(node) is { } log)
        {
            _nodes[node.Id] = new AuditedNode(this, node, machine, log, _nodes.GetValueOrDefault(node.Id));
        }
    }

    /// <summary>Checks a node after an input.</summary>
    /// <param name="output">Null if the next input shares the node's turn.</param>
    public void Took(RaftNode node, InputSource source, Message? message, NodeOutput? output)
    {
        if (_isOver || message is { From.IsMember: false })
        {
            End();
            return;
        }

        AuditedNode audited = _nodes[node.Id];
        if ((node.Log.Last == audited.After.Log.End ? audited.After.Log : LogOf(node)) is { } log)
        {
            Committed = Math.Max(Committed, node.CommitIndex);
            audited.Check(source, message, log, output);
        }
    }

    /// <summary>A read arrives at a running node.</summary>
    /// <returns>The check of its answer, or null.</returns>
    public Action<ReadAnswer>? Reads(NodeId node, in ReadRequest request) => _isOver ? null : _nodes[node].Reads.Begin(request);

    /// <summary>Checks the answer to a plain command.</summary>
    public void Answered(NodeId node, ReadOnlyMemory<byte> command, in ProposalAnswer answer)
    {
        if (_isOver || answer.Outcome != ProposalOutcome.Applied)
        {
            return;
        }

        AuditedState now = _nodes[node].After;
        if (answer.Index > now.Commit || Logs.Cut(now.Log, answer.Index).Entry?.Command.Span.SequenceEqual(command.Span) != true)
        {
            Report(
                "answer", $"{node} answers that a command was applied at index {answer.Index}", "it has not committed that command there");
        }
        else if (StateOf(node, answer.Index)?.ResultOf(answer.Index).Span.SequenceEqual(answer.Result.Span) == false)
        {
            Report("state", $"the log gives the command at index {answer.Index} one result", $"{node} answers it with another");
        }
    }

    /// <summary>Checks the answer to a command of a session, or with an id.</summary>
    public void Answered(NodeId node, in SessionCommand command, in ProposalAnswer answer)
    {
        if (answer.Outcome is not (ProposalOutcome.Applied or ProposalOutcome.SessionExpired) || StateOf(node) is not { } state)
        {
            return;
        }

        string name = command.Id is { } id ? $"the command with the id {id}" : $"command {command.Sequence} of session {command.Session}";
        if (answer.Outcome == ProposalOutcome.SessionExpired)
        {
            if (command.Id is null && !state.IsLate(command))
            {
                Report("session", $"by the time of the log, {name} has met no expired session", $"{node} answers {answer.Outcome}");
            }
        }
        else if (state.ResultOf(command) is not { } result)
        {
            Report("session", $"no committed entry has {name} within the life of its session", $"{node} answers {answer.Outcome}");
        }
        else if (!result.Span.SequenceEqual(answer.Result.Span))
        {
            Report("session", $"the log gives {name} one result", $"{node} answers it with another");
        }
    }

    /// <summary>What the log gives up to a node's commit index, or further; null if that cannot be told.</summary>
    /// <param name="index">The index up to which it is needed, if that is less.</param>
    internal CommittedState? StateOf(NodeId node, long index = long.MaxValue)
    {
        if (_isOver || _nodes[node] is not { Node.StateMachine: KeyValueStore } audited)
        {
            return null;
        }

        _state ??= new CommittedState(Logs);
        _state.Follow(Logs.Cut(audited.After.Log, Math.Min(index, audited.After.Commit)));
        return _state.IsKnown ? _state : null;
    }

    internal void Elected(LeaderChecks leader) => _leaders[leader.Term] = leader;

    /// <summary>The log of a term's leader at its longest; null if the term has had no leader.</summary>
    internal LogPrefix? LogOfLeader(long term) => _leaders.GetValueOrDefault(term)?.Log;

    internal void Report(string rule, string fact, string conflict)
    {
        if (!_isOver)
        {
            End();
            report(fact, $"{conflict} (rule '{rule}')");
        }
    }

    private LogPrefix? LogOf(RaftNode node)
    {
        LogPrefix? log = Logs.Learn(node.Log);
        if (log is null)
        {
            Report("snapshot", $"no node has had entry {node.Log.Base}", $"the log of {node.Id} begins after it");
        }

        return log;
    }
}
