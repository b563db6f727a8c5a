namespace RaftOrleans.Grains;

/// <content>Callers in the silo, who must not wait for ever.</content>
internal sealed partial class NodeProcess
{
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromSeconds(1);

    /// <summary>How late a call may be on a busy machine. A false alarm costs a restart of the process.</summary>
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(2);

    private bool _isWatching;

    public Task<ProposalReplies> Propose(ReadOnlyMemory<byte>[] commands, CommandHeader[]? headers = null)
    {
        ProposalCall call = new(commands, headers);
        Propose(call);
        return call.Task;
    }

    public void Propose(ProposalCall call)
    {
        if (Core is null)
        {
            call.AnswerAll(ProposalReply.Refused(NodeState.Starting));
            return;
        }

        Propose(call, call.Commands, _environment.Group.Options.MaxCommandBytes, call.Headers);
        Watch();
    }

    public Task<ProposalReplies> Ask(LeaderRequest request)
    {
        ProposalCall call = new([default]);
        if (Core is null || request.CommandSize() > _environment.Group.Options.MaxCommandBytes)
        {
            // As for plain commands: the lab has told the caller which are too large.
            call.AnswerAll(ProposalReply.Refused(NodeState.Starting));
            return call.Task;
        }

        Ask(request.GetType().Name, call, request.Ask, request.CommandSize());
        Watch();
        return call.Task;
    }

    public Task<ReadReply> Read(ReadRequest request)
    {
        ReadCall call = new(this);
        if (!Read(call, request))
        {
            return Task.FromResult(ReadReply.Refused(IsPaused ? NodeState.Paused : NodeState.Starting));
        }

        Watch();
        return call.Task;
    }

    /// <summary>Makes sure that callers who wait for the process learn of its end.</summary>
    private void Watch()
    {
        // The calls of an exact run hold no activation, and a stall must not restart its nodes.
        if (!_isWatching && _environment.Witness is null && _environment.Probe is { } probe)
        {
            _isWatching = true;
            _ = WatchAsync(probe);
        }
    }

    private async Task WatchAsync(Func<Task> probe)
    {
        while (!HasEnded && IsWaitedFor)
        {
            await Task.Delay(WatchPeriod, _environment.Clock.Provider);
            Task probed = !HasEnded && IsWaitedFor ? probe() : Task.CompletedTask;
            await probed.EndsWithinAsync(LongestDelay, _environment.Clock.Provider);
            if (!probed.IsCompleted)
            {
                Failed("watch", new NoTurnsException(), isDisk: false);
            }
        }

        _isWatching = false;
    }

    private sealed class ReadCall(NodeProcess process) : TaskCompletionSource<ReadReply>, IReader
    {
        public void Answer(in ReadAnswer answer) =>
            SetResult(process.HasEnded ? ReadReply.Refused(NodeState.Crashed) : ReadReply.From(answer));
    }
}

/// <summary>The runtime gives a node's grain no calls any more: it takes the grain away.</summary>
internal sealed class NoTurnsException() : Exception("Orleans deactivates its grain; the next call activates it again");
