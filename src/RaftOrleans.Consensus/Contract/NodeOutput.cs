namespace RaftOrleans.Consensus;

/// <summary>What a node wants from its host. One object serves for ever: <see cref="RaftNode.Collect"/> empties and refills it.</summary>
public sealed class NodeOutput
{
    /// <summary>Messages to send now, in this order.</summary>
    public List<Message> Messages { get; } = [];

    /// <summary>The next write to the node's disk, or null.</summary>
    public StorageWrite? Write { get; internal set; }

    /// <summary>Answers to proposals and other changes, with the number that the host gave each.</summary>
    public List<(long Proposal, ProposalAnswer Answer)> Proposals { get; } = [];

    /// <summary>Answers to reads, with the number that the host gave each.</summary>
    public List<(long Read, ReadAnswer Answer)> Reads { get; } = [];

    /// <summary>Entries that were applied to the state machine, in order; after <see cref="Installed"/>, if there is one.</summary>
    public List<LogEntry> Applied { get; } = [];

    /// <summary>The leader's snapshot that has replaced the state, or null.</summary>
    public Snapshot? Installed { get; internal set; }

    /// <summary>
    /// Work that the host does on other threads, in any order, and reports with <see cref="RaftNode.SnapshotWorkDone"/>. Empty unless the
    /// host has called <see cref="RaftNode.LeaveSnapshotWorkToHost"/>.
    /// </summary>
    public List<SnapshotWork> SnapshotWork { get; } = [];

    /// <summary>What happened, in order; empty unless <see cref="RaftNode.IsTracing"/>.</summary>
    public List<TraceEvent> Trace { get; } = [];

    /// <summary>New work that has the state to itself, or null; see <see cref="RaftNode.LendState"/>.</summary>
    internal StateLoan? Loan { get; set; }

    internal void Clear()
    {
        Messages.Clear();
        Write = null;
        Installed = null;
        Loan = null;
        Proposals.Clear();
        Reads.Clear();
        Applied.Clear();
        SnapshotWork.Clear();
        Trace.Clear();
    }
}

/// <summary>Messages on their way out. A message that promises something waits until its write is durable.</summary>
internal sealed partial class Outbox(SafetyRules rules)
{
    private readonly List<(Message Message, long WaitsFor)> _held = [];

    public int Count => _held.Count;

    /// <summary>Adds a message.</summary>
    /// <param name="waitsFor">The write that must be durable first; 0 if the message promises nothing.</param>
    /// <param name="durable">The last durable write.</param>
    public void Add(Message message, long waitsFor, long durable)
    {
        // All durable writes count as 0, so that acknowledgements with equal waits can be merged.
        long wait = waitsFor <= durable ? 0 : waitsFor;
        if (_held.Count > 0 && _held[^1].WaitsFor == wait && Merge(_held[^1].Message, message) is { } merged)
        {
            _held[^1] = (merged, wait);
            return;
        }

        _held.Add((message, wait));
    }

    /// <summary>Moves the messages that may leave to the output, in order.</summary>
    public void Release(long durable, List<Message> output)
    {
        int kept = 0;
        for (int i = 0; i < _held.Count; i++)
        {
            (Message message, long waitsFor) = _held[i];
            if (rules.MayLeave(message, waitsFor, durable))
            {
                output.Add(message);
            }
            else
            {
                _held[kept++] = _held[i];
            }
        }

        _held.RemoveRange(kept, _held.Count - kept);
    }

    /// <summary>Merges acknowledgements of one term and write, so that a follower answers a hundred messages at once with one.</summary>
    private static AppendEntriesReply? Merge(Message earlier, Message later) =>
        earlier is AppendEntriesReply { IsSuccess: true } first && later is AppendEntriesReply { IsSuccess: true } second
        && first.To == second.To && first.Term == second.Term
            ? new AppendEntriesReply(
                first.From, first.To, first.Term, true, Math.Max(first.Index, second.Index), default, Math.Max(first.Round, second.Round))
            : null;
}
