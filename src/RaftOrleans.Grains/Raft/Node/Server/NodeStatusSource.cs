namespace RaftOrleans.Grains;

/// <summary>Tells how a node is, also when its process has ended.</summary>
internal sealed class NodeStatusSource(NodeServer server)
{
    private NodeStatus? _lastStatus;

    /// <summary>Why the node has stopped, or what it reports while it runs. May be asked from any thread.</summary>
    public (NodeId Node, NodeStop Stop, string? Reason) Trouble => server.Life.Failure is { } failure
        ? (server.Id, failure.Stop, failure is { Stop: NodeStop.None, Verdict: not NodeVerdict.Refill } ? null : failure.Reason)
        : (server.Id, NodeStop.None, server.CurrentProcess?.Core is { } core ? core.CopyDifference ?? core.SnapshotFailure : null);

    /// <summary>The phase of its lifecycle as callers see it.</summary>
    public NodeState State => server.Life switch
    {
        { Failure: not null } => NodeState.Failed,
        { Phase: NodePhase.Absent } => NodeState.Absent,
        { Phase: NodePhase.Held } => NodeState.Crashed,
        _ when server.CurrentProcess is { IsPaused: true } => NodeState.Paused,
        { Phase: NodePhase.Running } => NodeState.Running,
        _ => server.Condition == NodeCondition.Crashed ? NodeState.Crashed : NodeState.Starting,
    };

    /// <summary>Whether it knows a leader; null if it does not run. May be asked from any thread.</summary>
    public bool? KnowsLeader => server.CurrentProcess is { Core: { SharedMembership.IsEmpty: false } core } ? core.Leader.IsMember : null;

    /// <summary>Whether the node is reading its disk. May be asked from any thread.</summary>
    public bool IsLoading => server.CurrentProcess is { Core: null, HasEnded: false };

    public async Task<NodeStatus> GetStatus()
    {
        if (server.Life.Phase == NodePhase.Asking)
        {
            await server.Life.SettleAsync();
        }

        if (State == NodeState.Absent)
        {
            throw NotRunning();
        }

        return server.CurrentProcess is null || server.Life.Failure is not null ? LastStatus() : StatusOf(server.CurrentProcess);
    }

    /// <summary>May be called from any thread. It does not wake the node.</summary>
    /// <returns>Null while the node does not know that it belongs on this silo.</returns>
    public async Task<NodeReport?> ReportAsync()
    {
        await server.Turns;
        if (server.Environment is not { } environment)
        {
            return null;
        }

        NodeStatus status = server.CurrentProcess is { Core: { } core, IsPaused: false }
            ? new NodeStatus { Id = server.Id, Health = NodeHealth.Running }.With(core, TimeSpan.MaxValue)
            : LastStatus() with { Id = server.Id };
        NodeReport report = NodeReport.Of(server.Group, status, peer => server.Peers.Find(peer)?.Home);
        return report with
        {
            Machine = environment.Group.StateMachine,
            GroupSize = server.Peers.Places is { } places ? places.Homes.Length - places.Vacant.Length : 0,
            HasFaults = environment.Network.HasFaults,
            Problem = report.Problem ?? server.Life.Loop,
        };
    }

    public LabException NotRunning() => new(
        State == NodeState.Absent ? LabFailure.NotFound : LabFailure.Unavailable,
        Diagnostic.Because($"node {server.Id} of group '{server.Group}' does not run", State switch
        {
            NodeState.Crashed => "it has crashed",
            _ => server.Life.Failure?.Reason ?? $"it is {State.ToString().ToLowerInvariant()}",
        }));

    /// <summary>Of a process that never came to run there is nothing to be known.</summary>
    public void NoteEnding(NodeProcess process)
    {
        if (process.Core is not null || _lastStatus is null)
        {
            _lastStatus = StatusOf(process);
        }
    }

    /// <summary>Reads the disk of a node that was crashed before this activation.</summary>
    public async Task NoteCrashedAsync() => _lastStatus ??= await PeekAsync();

    public void Forget() => _lastStatus = null;

    private async Task<NodeStatus> PeekAsync()
    {
        (HardState hardState, long lastIndex) = await server.Disks.Open().PeekAsync();
        return new NodeStatus
        {
            Id = server.Id,
            Health = NodeHealth.Crashed,
            Term = hardState.Term,
            VotedFor = hardState.VotedFor,
            LastIndex = lastIndex,
            DurableIndex = lastIndex,

            // The time of the last contact before is unknown.
            LastSeen = server.Clock.Now,
        };
    }

    private NodeStatus LastStatus()
    {
        NodeStatus last = (_lastStatus ?? new NodeStatus { Id = server.Id, Health = NodeHealth.Crashed }) with { Silo = server.Silo.Name };
        return State is NodeState.Crashed or NodeState.Failed
            ? last.AfterCrash() with { Failure = server.Life.Failure?.Reason, Stop = server.Life.Failure?.Stop ?? NodeStop.None }
            : last with { Health = NodeHealth.Unreachable };
    }

    private NodeStatus StatusOf(NodeProcess process)
    {
        NodeStatus status = new()
        {
            Id = server.Id,
            Health = process.IsPaused ? NodeHealth.Paused : NodeHealth.Running,
            LastSeen = process.IsPaused ? process.PausedAt : server.Now,
            Silo = server.Silo.Name,
        };
        return process.Core is { } core
            ? status.With(core, process.ElectionTime) with
            {
                Received = process.Messages.To(server.Id, server.Now),
                SyncTime = process.SyncTime,
            }
            : status;
    }
}
