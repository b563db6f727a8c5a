namespace RaftOrleans.Consensus;

/// <summary>
/// A node whose rules run elsewhere, in a class or a program of the user. It shows what that node tells of itself, so checks, logs and
/// pictures see it like any other.
/// </summary>
/// <remarks>
/// Its disk is synchronous: what it sends and answers waits until all that it has stored is durable, and its host hands it no input before.
/// What it does not tell stays as it is in a new node.
/// </remarks>
internal abstract class GuestRaftNode : RaftNode
{
    private readonly Queue<(long WaitsFor, long Call, ProposalAnswer Answer)> _heldAnswers = new();
    private readonly Queue<(long WaitsFor, long Call, ReadAnswer Answer)> _heldReads = new();
    private TimeSpan _wakeAt = TimeSpan.MaxValue;

    /// <summary>What it stores with the next write, or null.</summary>
    private string? _document;

    protected GuestRaftNode(
        NodeId id, Membership founders, RaftOptions options, PersistentState state, IStateMachine machine, ulong seed, TimeSpan now)
        : base(id, founders, options, state, machine, seed, now) => ShowElectionDeadline(TimeSpan.MaxValue);

    protected TimeSpan Now => ((INodeInside)this).Now;

    private protected sealed override TimeSpan NextTimer => _wakeAt;

    /// <summary>The time has come for which it wanted to be woken.</summary>
    protected abstract void OnTimer();

    /// <summary>A client proposes a command.</summary>
    /// <param name="call">The number for <see cref="Answer(long, in ProposalAnswer)"/>.</param>
    protected abstract void OnCommand(long call, ReadOnlyMemory<byte> command);

    protected void WakeAt(TimeSpan time) => _wakeAt = time;

    /// <summary>Shows role, term, vote and leader. Nothing of it is on the disk before <see cref="Store"/>.</summary>
    protected void Show(Role role, HardState state, NodeId leader)
    {
        bool stands = role == Role.Candidate && (Role != Role.Candidate || state.Term != Term);
        if (stands)
        {
            Trace(TraceKind.ElectionStarted);
        }

        if (state.Term != Term)
        {
            Trace(TraceKind.TermChanged, index: state.Term);
        }

        ShowHardState(state);
        SetRole(role, "");
        if (leader != Leader)
        {
            Leader = leader;
            Trace(TraceKind.LeaderChanged, leader);
        }

        ShowElectionDeadline(role == Role.Leader ? TimeSpan.MaxValue : _wakeAt);
    }

    /// <summary>Shows that its log consists of these entries from an index on. Entries that it had before stay the same objects.</summary>
    /// <exception cref="ArgumentException">The entries do not follow the log, or their terms fall.</exception>
    protected void ShowLog(long from, IReadOnlyList<(long Term, EntryKind Kind, ReadOnlyMemory<byte> Command)> entries)
    {
        long index = from;
        foreach ((long term, EntryKind kind, ReadOnlyMemory<byte> command) in entries)
        {
            if (index > Log.LastIndex || Log[index] is var known && (known.Term != term || !known.Command.Span.SequenceEqual(command.Span)))
            {
                Truncate(index);
                Log.Append(new LogEntry(index, term, Now, kind, command));
            }

            index++;
        }

        Truncate(index);
    }

    /// <summary>Shows its commit index.</summary>
    /// <exception cref="ArgumentException">Its log does not have the entry.</exception>
    protected void ShowCommitted(long index)
    {
        if (index > Log.LastIndex)
        {
            throw new ArgumentException($"entry {index} cannot be committed, because the log ends with {Log.LastIndex}", nameof(index));
        }

        if (index != CommitIndex)
        {
            CommitIndex = index;
            Trace(TraceKind.Committed, index: index);
        }
    }

    /// <summary>Stores a document with all that was shown so far. It replaces the one before.</summary>
    protected void Store(string document)
    {
        _document = document;
        Storage.HardStateChanged();
    }

    protected void SendWhenDurable(Message message) => SendAfter(Storage.HardStateTicket, message);

    protected void Answer(long call, in ProposalAnswer answer) => _heldAnswers.Enqueue((Storage.HardStateTicket, call, answer));

    protected void Answer(long call, in ReadAnswer answer) => _heldReads.Enqueue((Storage.HardStateTicket, call, answer));

    private protected sealed override void TakeTime()
    {
        if (Now >= _wakeAt)
        {
            _wakeAt = TimeSpan.MaxValue;
            OnTimer();
        }
    }

    /// <summary>Its timer comes early, as after a jump of its clock.</summary>
    private protected sealed override void Stand(bool isForced)
    {
        if (Role != Role.Leader)
        {
            _wakeAt = TimeSpan.MaxValue;
            OnTimer();
        }
    }

    private protected sealed override void Resign()
    {
        // Only the node itself could do that.
    }

    private protected sealed override void TakeDurable()
    {
        // The consequences are drawn in DrawConsequences.
    }

    private protected sealed override void ProposeEntry(long proposal, EntryKind kind, ReadOnlyMemory<byte> command, TimeSpan now)
    {
        Advance(now);
        if (kind == EntryKind.Command)
        {
            OnCommand(proposal, command);
        }
        else
        {
            RefuseProposal(proposal, "nodes of other projects have no sessions here");
        }
    }

    private protected sealed override void DrawConsequences(NodeOutput output)
    {
        ApplyCommitted(output);
        if (_document is not null)
        {
            output.Write = Storage.TakeWrite(new HardState(Term, VotedFor), Now)! with { Document = _document };
            _document = null;
        }

        long durable = Storage.DurableTicket;
        Outbox.Release(durable, output.Messages);
        while (_heldAnswers.TryPeek(out (long WaitsFor, long Call, ProposalAnswer Answer) held) && held.WaitsFor <= durable)
        {
            output.Proposals.Add((held.Call, held.Answer));
            _heldAnswers.Dequeue();
        }

        while (_heldReads.TryPeek(out (long WaitsFor, long Call, ReadAnswer Answer) held) && held.WaitsFor <= durable)
        {
            output.Reads.Add((held.Call, held.Answer));
            _heldReads.Dequeue();
        }
    }

    private void Truncate(long from)
    {
        if (from <= Log.LastIndex)
        {
            Log.TruncateFrom(from);
            Storage.LogTruncated(from);
            Trace(TraceKind.LogTruncated, index: from, reason: "the log that it now reports differs there");
        }
    }
}
