namespace RaftOrleans.Grains;

/// <remarks>
/// A caller's continuation may run at once on the answering thread, so <see cref="Answer"/> must be the last thing on a thread;
/// <see cref="AnswerSoon"/> is for all other cases.
/// </remarks>
internal sealed class PendingProposal : TaskCompletionSource<ProposalAnswer>, IThreadPoolWorkItem
{
    private readonly long _deadline;
    private CancellationTokenRegistration _cancellation;
    private ProposalAnswer _answer;
    private ProposalChannel? _channel;

    /// <param name="deadline">When to give up, as a timestamp of the lab's clock.</param>
    public PendingProposal(ReadOnlyMemory<byte> command, long deadline)
    {
        Command = command;
        _deadline = deadline;
    }

    public ReadOnlyMemory<byte> Command { get; }

    /// <summary>The parent activity of its commit, or null where it is not traced.</summary>
    public string? Parent { get; } = RaftActivities.CurrentParent;

    /// <summary>Whether its time is up. The caller is informed, and the command must not be sent any more.</summary>
    public bool IsGivenUp { get; private set; }

    public ProposalAnswer LastAnswer { get; set; } = ProposalAnswer.NotLeader(NodeId.None);

    /// <summary>Gives up when the time is up.</summary>
    /// <returns>Whether it does so now, and its caller is to be told; false when that was decided before.</returns>
    public bool GiveUpAt(long now)
    {
        bool isNews = !IsGivenUp && _deadline <= now;
        IsGivenUp |= isNews;
        return isNews;
    }

    /// <summary>Gives up when the caller does.</summary>
    public void CancelBy(CancellationToken cancellation)
    {
        if (cancellation.CanBeCanceled)
        {
            _cancellation = cancellation.UnsafeRegister(
                static (proposal, token) => ThreadPool.UnsafeQueueUserWorkItem(
                    static work => work.Proposal.TrySetCanceled(work.Token),
                    (Proposal: (PendingProposal)proposal!, Token: token),
                    preferLocal: true),
                this);
        }
    }

    /// <summary>Answers, unless the client has given up.</summary>
    public void Answer(in ProposalAnswer answer)
    {
        TrySetResult(answer);
        _cancellation.Unregister();
    }

    /// <summary>Answers on another thread, unless the client has given up.</summary>
    public void AnswerSoon(in ProposalAnswer answer, ProposalChannel channel)
    {
        (_answer, _channel) = (answer, channel);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: true);
    }

    /// <summary>Fails on another thread, unless the client has given up.</summary>
    public void FailSoon(Exception error) => ThreadPool.UnsafeQueueUserWorkItem(
        static work =>
        {
            work.Proposal.TrySetException(work.Error);
            work.Proposal._cancellation.Unregister();
        },
        (Proposal: this, Error: error),
        preferLocal: true);

    void IThreadPoolWorkItem.Execute()
    {
        _channel!.Delivered();
        Answer(_answer);
    }
}

/// <summary>A call that proposes commands and is not answered yet.</summary>
internal sealed class ProposalCallUnderWay(NodeId node, List<PendingProposal> proposals, long sentAt)
{
    public NodeId Node { get; } = node;

    public List<PendingProposal> Proposals { get; } = proposals;

    public long SentAt { get; } = sentAt;

    /// <summary>Whether it counts among the calls under way; one that has been silent for long does not.</summary>
    public bool IsCounted { get; set; } = true;
}
