using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <content>The node's part in health and repair: its report, its return as a new member, and its end after a move.</content>
internal sealed partial class NodeServer
{
    /// <summary>Whether it knows a leader; null if it does not run. May be asked from any thread.</summary>
    public bool? KnowsLeader => _process is { Core: { SharedMembership.IsEmpty: false } core } ? core.Leader.IsMember : null;

    private bool HasHome => _options.Placement == NodePlacement.Home;

    /// <summary>May be called from any thread. It does not wake the node.</summary>
    /// <returns>Null while the node does not know that it belongs on this silo.</returns>
    public async Task<NodeReport?> ReportAsync()
    {
        await _turns;
        if (_environment is not { } environment || _state == NodeState.Absent)
        {
            return null;
        }

        NodeStatus status = _process is { Core: { } core, IsPaused: false }
            ? new NodeStatus { Id = _id, Health = NodeHealth.Running }.With(core, TimeSpan.MaxValue)
            : LastStatus() with { Id = _id };
        return NodeReport.Of(_group, status, peer => FindPeer(peer)?.Home) with { HasFaults = environment.Network.HasFaults };
    }

    /// <summary>See <see cref="IRaftNodeGrain.Renew"/>. A disk ignores what an earlier incarnation has stored, so nothing is cleared here.</summary>
    public async Task Renew(int incarnation)
    {
        await ConfiguredAsync();
        if (_id.Incarnation < incarnation)
        {
            ForgetConfiguration(NodeState.Starting);
            await ConfiguredAsync();
        }

        await (_configuring ?? Task.CompletedTask);
    }

    /// <summary>Ends a node that is no member for good, unless a later incarnation has its number. May be called from any thread.</summary>
    public async Task RetireAsync(int incarnation)
    {
        await _turns;
        if (_environment is null)
        {
            // The answer of the control that it is waiting for may be from before.
            _wipes++;
        }
        else if (_id.Incarnation <= incarnation)
        {
            ForgetConfiguration(NodeState.Absent);
            Task clearing = _services.GetService<FileDisks>() is null ? ClearAfterAsync(_storageIdle) : _storageIdle;
            _storageIdle = IdleAfterAsync(clearing);
            _grain.Leave();
            await clearing;
        }
    }

    private void ForgetConfiguration(NodeState state)
    {
        EndProcess(state);
        _wipes++;
        (_environment, _lastStatus, _condition, _retry) = (null, null, null, null);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Node} of group '{Group}' has lost its disk, and waits to be replaced: {Reason}")]
    private partial void LogDiskLost(string group, NodeId node, string reason);
}
