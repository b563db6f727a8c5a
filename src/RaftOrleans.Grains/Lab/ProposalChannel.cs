using System.Runtime.InteropServices;

namespace RaftOrleans.Grains;

/// <summary>Sends proposals from one process to the leader. Simultaneous ones share a call, which costs as much as a commit.</summary>
/// <remarks>
/// A command that certainly went nowhere is sent again to the named leader. If a call fails, the outcome is unknown. A few calls may be
/// under way, so that one that waits for a commit does not delay the next. A call that is not answered for a while no longer counts: its
/// node may be paused, or lead a minority.
/// </remarks>
internal sealed class ProposalChannel : IThreadPoolWorkItem
{
    /// <summary>How long a call may take although its deadline has passed.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromMilliseconds(100);

    private const int MaxCallsUnderWay = 4;
    private const int MaxCommandsPerCall = 1_024;
    private const long MaxBytesPerCall = 1 << 20;

    /// <summary>After so many lonely calls in a row, a caller no longer waits for company.</summary>
    private const int LonelyCalls = 8;

    /// <summary>So many proposals are worth a call even if more are about to come.</summary>
    private const int EnoughForCall = 32;

    private static readonly TimeSpan SilentAfter = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    private readonly Lock _lock = new();
    private readonly Queue<PendingProposal> _waiting = new();
    private readonly List<ProposalCallUnderWay> _underWay = [];
    private readonly Func<NodeId, IRaftNodeGrain> _grainOf;
    private readonly LeaderHint _hint;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private int _nodes;
    private int _counted;

    /// <summary>Answers that wait for a thread. Their callers are likely to propose again at once.</summary>
    private int _undelivered;

    /// <summary>How many calls in a row have had one proposal and overlapped with no other call.</summary>
    private long _lonelyCalls = LonelyCalls;
    private bool _isQueued;
    private bool _isTicking;
    private bool _isResting;

    public ProposalChannel(Func<NodeId, IRaftNodeGrain> grainOf, LeaderHint hint, TimeProvider time)
    {
        _grainOf = grainOf;
        _hint = hint;
        _time = time;
        _timer = time.CreateTimer(
            static channel => ((ProposalChannel)channel!).OnTick(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public Action? GroupIsGone { get; set; }

    public Task<ProposalAnswer> ProposeAsync(ReadOnlyMemory<byte> command, int nodes, TimeSpan within, CancellationToken cancellation)
    {
        PendingProposal proposal = new(command, _time.GetTimestamp() + ToTicks(within));
        proposal.CancelBy(cancellation);
        ProposalCallUnderWay? call = null;
        lock (_lock)
        {
            _nodes = nodes;
            _waiting.Enqueue(proposal);
            if (!_isTicking)
            {
                _isTicking = true;
                _timer.Change(Tick, Timeout.InfiniteTimeSpan);
            }

            if (_lonelyCalls >= LonelyCalls && _counted == 0 && _waiting.Count == 1)
            {
                call = TakeCall();
            }
            else
            {
                QueueSending();
            }
        }

        if (call is not null)
        {
            SendAsync(call).Ignore();
        }

        return proposal.Task;
    }

    /// <summary>An answer has found a thread.</summary>
    public void Delivered()
    {
        if (Interlocked.Decrement(ref _undelivered) == 0)
        {
            lock (_lock)
            {
                QueueSending();
            }
        }
    }

    /// <summary>Sends what waits. It runs behind the callers that were just answered, and so finds their next proposals.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        ProposalCallUnderWay? call;
        lock (_lock)
        {
            _isQueued = false;
            call = TakeCall();
            QueueSending();
        }

        if (call is not null)
        {
            SendAsync(call).Ignore();
        }
    }

    private void QueueSending()
    {
        if (!_isQueued && !_isResting && _counted < MaxCallsUnderWay && _waiting.Count >= (_undelivered > 0 ? EnoughForCall : 1))
        {
            _isQueued = true;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private ProposalCallUnderWay? TakeCall()
    {
        if (_isResting || _counted >= MaxCallsUnderWay || _waiting.Count == 0)
        {
            return null;
        }

        List<PendingProposal> proposals = new(Math.Min(_waiting.Count, MaxCommandsPerCall));
        long bytes = 0;
        while (_waiting.TryPeek(out PendingProposal? next) && proposals.Count < MaxCommandsPerCall
            && (proposals.Count == 0 || bytes + next.Command.Length <= MaxBytesPerCall))
        {
            _waiting.Dequeue();
            if (!next.IsGivenUp && !next.Task.IsCompleted)
            {
                bytes += next.Command.Length;
                proposals.Add(next);
            }
        }

        if (proposals.Count == 0)
        {
            return null;
        }

        ProposalCallUnderWay call = new(_hint.Next(_nodes), proposals, _time.GetTimestamp());
        _lonelyCalls = proposals.Count == 1 && _counted == 0 ? _lonelyCalls + 1 : 0;
        _underWay.Add(call);
        _counted++;
        return call;
    }

    private async Task SendAsync(ProposalCallUnderWay call)
    {
        List<PendingProposal> proposals = call.Proposals;
        ReadOnlyMemory<byte>[] commands = new ReadOnlyMemory<byte>[proposals.Count];
        for (int i = 0; i < commands.Length; i++)
        {
            commands[i] = proposals[i].Command;
        }

        ProposalReply[]? replies = null;
        try
        {
            string?[]? parents = proposals.Exists(static proposal => proposal.Parent is not null)
                ? [.. proposals.Select(static proposal => proposal.Parent)]
                : null;
            ProposalBatch batch = new(commands, parents);
            replies = (await _grainOf(call.Node).Propose(batch)).Replies;
        }
        catch (Exception)
        {
            // Whatever went wrong, the node may have got the commands.
            _hint.IsSilent(call.Node);
        }

        bool mayHurry = true;
        List<PendingProposal>? again = replies is null ? null : FindRefused(call, replies, out mayHurry);
        Interlocked.Add(ref _undelivered, proposals.Count - 1);
        lock (_lock)
        {
            _underWay.Remove(call);
            _counted -= call.IsCounted ? 1 : 0;
            if (again is not null)
            {
                PutBack(again);
                _isResting = !mayHurry;
            }

            QueueSending();
        }

        for (int i = proposals.Count - 1; i > 0; i--)
        {
            if (replies is null || IsFinal(in replies[i]))
            {
                proposals[i].AnswerSoon(AnswerOf(replies, i), this);
            }
            else
            {
                Delivered();
            }
        }

        if (replies is null || IsFinal(in replies[0]))
        {
            proposals[0].Answer(AnswerOf(replies, 0));
        }
    }

    private static bool IsFinal(in ProposalReply reply) => reply.Outcome is ProposalOutcome.Applied or ProposalOutcome.Unknown;

    private static ProposalAnswer AnswerOf(ProposalReply[]? replies, int place) => replies?[place].ToAnswer() ?? ProposalAnswer.Unknown(NodeId.None);

    private List<PendingProposal>? FindRefused(ProposalCallUnderWay call, ProposalReply[] replies, out bool mayHurry)
    {
        List<PendingProposal>? refused = null;
        mayHurry = true;
        if (replies[0].Outcome == ProposalOutcome.Applied)
        {
            _hint.Leads(call.Node);
        }

        for (int i = 0; i < replies.Length; i++)
        {
            ref ProposalReply reply = ref replies[i];
            PendingProposal proposal = call.Proposals[i];
            if (IsFinal(in reply))
            {
                continue;
            }

            if (reply.State == NodeState.Absent)
            {
                GroupIsGone?.Invoke();
                proposal.FailSoon(new LabException(LabFailure.NotFound, "the group is gone"));
                continue;
            }

            // A leader that is busy stays the one to ask, a little later.
            mayHurry &= reply.Outcome == ProposalOutcome.NotLeader && _hint.DoesNotLead(call.Node, reply.LeaderId);
            proposal.LastAnswer = reply.ToAnswer();
            (refused ??= []).Add(proposal);
        }

        return refused;
    }

    private void PutBack(List<PendingProposal> proposals)
    {
        PendingProposal[] later = [.. _waiting];
        _waiting.Clear();
        foreach (PendingProposal proposal in CollectionsMarshal.AsSpan(proposals))
        {
            _waiting.Enqueue(proposal);
        }

        foreach (PendingProposal proposal in later)
        {
            _waiting.Enqueue(proposal);
        }
    }

    private void OnTick()
    {
        long now = _time.GetTimestamp();
        List<(PendingProposal Proposal, ProposalAnswer Answer)> late = [];
        lock (_lock)
        {
            foreach (PendingProposal proposal in _waiting)
            {
                if (proposal.GiveUpAt(now))
                {
                    late.Add((proposal, proposal.LastAnswer));
                }
            }

            foreach (ProposalCallUnderWay call in _underWay)
            {
                TimeSpan waited = _time.GetElapsedTime(call.SentAt, now);
                if (call.IsCounted && waited >= SilentAfter)
                {
                    call.IsCounted = false;
                    _counted--;
                    _hint.IsSilent(call.Node);
                }

                // A call that was only just sent is answered soon, and its answer says more than that the outcome is unknown.
                if (waited < AnswerTime)
                {
                    continue;
                }

                foreach (PendingProposal proposal in call.Proposals)
                {
                    if (proposal.GiveUpAt(now))
                    {
                        late.Add((proposal, ProposalAnswer.Unknown(call.Node)));
                    }
                }
            }

            _isResting = false;
            QueueSending();
            _isTicking = _waiting.Count > 0 || _underWay.Count > 0;
            if (_isTicking)
            {
                _timer.Change(Tick, Timeout.InfiniteTimeSpan);
            }
        }

        foreach ((PendingProposal Proposal, ProposalAnswer Answer) one in late)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static one => one.Proposal.Answer(one.Answer), one, preferLocal: false);
        }
    }

    private long ToTicks(TimeSpan time) => (long)(time.TotalSeconds * _time.TimestampFrequency);
}
