using System.Diagnostics;

namespace RaftOrleans.Grains;

/// <summary>Hands messages and calls to the process of a node, and refuses them while there is none.</summary>
internal sealed class NodeInbox(NodeServer server)
{
    private SendOrPostCallback? _deliver;
    private SendOrPostCallback? _propose;

    /// <summary>Hands the node messages. May be called from any thread.</summary>
    public void Post(MessageEnvelope envelope) => server.Turns.Post(_deliver ??= sent => Deliver((MessageEnvelope)sent!), envelope);

    public void Deliver(MessageEnvelope envelope)
    {
        if (server.Environment is not null && envelope.Identity != server.Identity)
        {
            // It has waited in a link while its group was deleted and created again. Its entries would count as committed here.
            return;
        }

        server.Peers.WatchSilos();
        foreach (Message message in envelope.Messages)
        {
            bool isAdmitted = server.Environment?.Network.Admits(message) == true;
            if (server.CurrentProcess is { Core: not null } process && isAdmitted)
            {
                process.Receive(message);
            }
            else
            {
                string why = isAdmitted ? "the receiver is down" : "its link was cut meanwhile";
                server.Trace.Recorder?.Disturbed(server.Now, server.Id, server.CurrentProcess?.Core, TraceEvents.Drop, message, why);
            }
        }
    }

    /// <summary>Hands the node proposals. May be called from any thread.</summary>
    public Task<ProposalReplies> PostAsync(ProposalBatch batch)
    {
        ProposalCall call = new(batch.Commands, batch.Headers);
        if (batch.Parents is { } parents)
        {
            return ProposeAndFollowAsync(call, parents);
        }

        server.Turns.Run(_propose ??= posted => Propose((ProposalCall)posted!), call);
        return call.Task;
    }

    public Task<ProposalReplies> Propose(ProposalBatch batch)
    {
        ProposalCall call = new(batch.Commands, batch.Headers);
        Propose(call);
        return call.Task;
    }

    public Task<ReadReply> Read(ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex)
    {
        server.Peers.WatchSilos();
        return server.CurrentProcess is { } process
            ? process.Read(new ReadRequest(query, consistency) { MaxAge = maxAge, MinIndex = minIndex })
            : Task.FromResult(ReadReply.Refused(server.Status.State));
    }

    public async Task<ProposalReply> Request(LeaderRequest request, string? parent = null)
    {
        server.Peers.WatchSilos();
        if (server.CurrentProcess is not { } process)
        {
            return ProposalReply.Refused(server.Status.State);
        }

        Task<ProposalReplies> replies = process.Ask(request);
        return (await (parent is null ? replies : FollowAsync(replies, [parent]))).Replies[0];
    }

    public ProbeReply? Probe()
    {
        server.Peers.WatchSilos();
        return ProbeReply.From(server.CurrentProcess?.View);
    }

    public async Task<MessageEnvelope?> SendRaw(MessageEnvelope message, TimeSpan within)
    {
        NodeProcess process = server.RequireProcess();
        NodeNetwork network = server.Environment!.Network;
        (NodeId address, Task<Message> reply) = network.OpenOutside();
        try
        {
            process.Receive([MessageKinds.WithSender(message.Messages[0], address)]);
            return new MessageEnvelope([await reply.WaitAsync(within, server.Clock.Provider)]);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            network.CloseOutside(address);
        }
    }

    public async Task<IReadOnlyList<LogLine>> ReadLog(long from, int count)
    {
        List<LogLine> lines = [];
        if (server.CurrentProcess is { } process)
        {
            RaftNode core = process.Core ?? throw server.Status.NotRunning();
            IStateMachine machine = core.IsStateLent ? server.Machines.Create(server.Environment!.Group.StateMachine) : core.StateMachine;
            for (long index = Math.Max(from, core.Log.FirstIndex); index <= core.Log.LastIndex && lines.Count < count; index++)
            {
                lines.Add(LogLines.Of(core.Log[index], machine, index <= core.CommitIndex));
            }
        }
        else if ((server.Status.State is NodeState.Crashed or NodeState.Failed) && server.Environment is { } environment)
        {
            IStateMachine machine = server.Machines.Create(environment.Group.StateMachine);
            foreach (LogEntry entry in (await server.Disks.Open().ReadAsync()).Entries.Where(entry => entry.Index >= from).Take(count))
            {
                lines.Add(LogLines.Of(entry, machine, isCommitted: false));
            }
        }
        else
        {
            throw server.Status.NotRunning();
        }

        return lines;
    }

    private void Propose(ProposalCall call)
    {
        server.Peers.WatchSilos();
        if (server.CurrentProcess is { } process)
        {
            process.Propose(call);
        }
        else
        {
            call.AnswerAll(ProposalReply.Refused(server.Status.State));
        }
    }

    private async Task<ProposalReplies> ProposeAndFollowAsync(ProposalCall call, string?[] parents)
    {
        await server.Turns;
        Propose(call);
        return await (server.CurrentProcess is null ? call.Task : FollowAsync(call.Task, parents));
    }

    private async Task<ProposalReplies> FollowAsync(Task<ProposalReplies> call, string?[] parents)
    {
        Activity?[] activities = [.. parents.Select(parent => RaftActivities.StartCommit(server.Group, server.Id, parent))];
        ProposalReplies answer = await call;
        for (int i = 0; i < activities.Length; i++)
        {
            RaftActivities.End(activities[i], answer.Replies[i].Outcome, answer.Replies[i].Index);
        }

        return answer;
    }
}
