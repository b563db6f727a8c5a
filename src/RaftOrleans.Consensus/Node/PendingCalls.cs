namespace RaftOrleans.Consensus;

/// <summary>
/// Proposals that this node has appended as a leader and not answered yet. Index and term of an entry decide its fate: the entry that is
/// applied at the index either is the proposed one, or shows that the proposed one is lost for ever.
/// </summary>
internal sealed class PendingProposals
{
    private readonly Queue<Pending> _ofThisLeadership = new();
    private readonly List<Pending> _ofEarlierLeaderships = [];

    /// <summary>The entries of this leadership that hold commands of sessions, and the further proposals that wait for them.</summary>
    private readonly Dictionary<CommandKey, LogPosition> _commands = [];
    private readonly PriorityQueue<Pending, long> _repetitions = new();

    /// <summary>For recent sessions, the highest number of a command that this leadership has answered.</summary>
    private readonly Dictionary<long, long> _answered = [];

    public void Add(long proposal, LogPosition position, CommandKey command = default)
    {
        _ofThisLeadership.Enqueue(new Pending(proposal, position, command));
        if (!command.IsNone)
        {
            _commands[command] = position;
        }
    }

    /// <summary>Whether this leadership may have answered a command already. A wrong no only costs an entry, which is not applied again.</summary>
    public bool MayBeAnswered(CommandKey command) => _answered.TryGetValue(command.Session, out long highest) && command.Sequence <= highest;

    /// <summary>Lets a proposal share the answer of the entry that already holds its command.</summary>
    /// <returns>False if no such entry is waiting.</returns>
    public bool TryAttach(long proposal, CommandKey command)
    {
        if (!_commands.TryGetValue(command, out LogPosition position))
        {
            return false;
        }

        _repetitions.Enqueue(new Pending(proposal, position, default), position.Index);
        return true;
    }

    /// <summary>Keeps the proposals of a leadership that has ended, because later leaders may still commit them.</summary>
    public void LeadershipEnded()
    {
        _ofEarlierLeaderships.AddRange(_ofThisLeadership);
        _ofThisLeadership.Clear();
        _commands.Clear();
        _answered.Clear();
        while (_repetitions.TryDequeue(out Pending repetition, out _))
        {
            _ofEarlierLeaderships.Add(repetition);
        }
    }

    /// <summary>Answers the proposals that an applied entry carries, and those that the entry shows to be lost.</summary>
    public void Applied(LogEntry entry, AppliedResult result, NodeId leader, List<(long, ProposalAnswer)> answers)
    {
        if (_ofThisLeadership.TryPeek(out Pending first) && first.Position.Index <= entry.Index)
        {
            _ofThisLeadership.Dequeue();
            NoteAnswered(first.Command);
            answers.Add((first.Proposal, AnswerFor(first, entry, result, leader)));
        }

        while (_repetitions.TryPeek(out Pending repetition, out long index) && index <= entry.Index)
        {
            _repetitions.Dequeue();
            answers.Add((repetition.Proposal, AnswerFor(repetition, entry, result, leader)));
        }

        if (_ofEarlierLeaderships.Count > 0)
        {
            AnswerEarlier(entry, result, leader, answers);
        }
    }

    /// <summary>Answers the proposals whose entries a snapshot has replaced. The node can no longer tell which entries they were.</summary>
    public void Skipped(LogPosition last, NodeId leader, List<(long, ProposalAnswer)> answers)
    {
        foreach (Pending pending in _ofEarlierLeaderships)
        {
            if (IsDecided(pending, last))
            {
                answers.Add((
                    pending.Proposal,
                    pending.Position.Index <= last.Index ? ProposalAnswer.Unknown(leader) : ProposalAnswer.Dropped(leader)));
            }
        }

        _ofEarlierLeaderships.RemoveAll(pending => IsDecided(pending, last));
    }

    /// <summary>
    /// Whether a committed entry decides the fate of another. It does at the same index or a later one. It also does at an earlier index
    /// with a later term: the terms of a log never fall, so no log holds both entries (paper, section 5.3). It is not enough that this node
    /// has truncated the other entry, because another node may still hold it and be elected (figure 8).
    /// </summary>
    private static bool IsDecided(Pending pending, LogPosition committed) =>
        pending.Position.Index <= committed.Index || pending.Position.Term < committed.Term;

    private static ProposalAnswer AnswerFor(Pending pending, LogEntry entry, AppliedResult result, NodeId leader) =>
        pending.Position != entry.Position ? ProposalAnswer.Dropped(leader)
        : new ProposalAnswer(result.Outcome, result.Outcome == ProposalOutcome.Applied ? entry.Index : 0, result.Result, leader, result.Reason);

    private void NoteAnswered(CommandKey command)
    {
        if (_commands.Remove(command))
        {
            if (_answered.Count > ClientSessions.MaxSessions)
            {
                _answered.Clear();
            }

            _answered[command.Session] = Math.Max(_answered.GetValueOrDefault(command.Session), command.Sequence);
        }
    }

    /// <summary>A separate method, so that its closure is not allocated for every entry.</summary>
    private void AnswerEarlier(LogEntry entry, AppliedResult result, NodeId leader, List<(long, ProposalAnswer)> answers)
    {
        foreach (Pending pending in _ofEarlierLeaderships)
        {
            if (IsDecided(pending, entry.Position))
            {
                answers.Add((pending.Proposal, AnswerFor(pending, entry, result, leader)));
            }
        }

        _ofEarlierLeaderships.RemoveAll(pending => IsDecided(pending, entry.Position));
    }

    private readonly record struct Pending(long Proposal, LogPosition Position, CommandKey Command);
}

/// <summary>Names a command of a session that has a key. The default stands for any other entry.</summary>
internal readonly record struct CommandKey(long Session, long Sequence)
{
    public bool IsNone => Session == 0;

    public static CommandKey Of(EntryKind kind, ReadOnlyMemory<byte> content) =>
        kind == EntryKind.SessionCommand && SessionCommand.Decode(content) is var command && SessionOptions.IsKeyed(command.Session)
            ? new CommandKey(command.Session, command.Sequence)
            : default;
}

/// <summary>A linearizable read that waits: on a leader for the confirmation, then on any node for the state machine.</summary>
/// <param name="Number">The host's number for the read, or the follower's number if a follower forwarded it.</param>
/// <param name="Follower">The follower that forwarded the read, or <see cref="NodeId.None"/>.</param>
/// <param name="Query">The query; empty if a follower will answer it.</param>
/// <param name="Asked">When the read arrived.</param>
/// <param name="Deadline">When the read times out.</param>
internal sealed record PendingRead(long Number, NodeId Follower, ReadOnlyMemory<byte> Query, TimeSpan Asked, TimeSpan Deadline)
{
    public bool MayUseLease { get; init; }

    /// <summary>On a follower: the poll that may confirm it before the leader does.</summary>
    public TermPoll? Poll { get; set; }

    /// <summary>On a leader: the confirmation round of the read.</summary>
    public long Round { get; set; }

    /// <summary>The index that must be applied first.</summary>
    public long Index { get; set; }
}

/// <summary>A leadership transfer (dissertation, section 3.10). The proposal is the host's number for it.</summary>
internal sealed record PendingTransfer(long? Proposal, NodeId Target, TimeSpan Deadline)
{
    public bool IsTold { get; set; }
}
