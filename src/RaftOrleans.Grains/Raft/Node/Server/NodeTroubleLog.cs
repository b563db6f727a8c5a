using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>Writes the troubles of one node to the log of the host. A trouble that lasts is written once.</summary>
internal sealed partial class NodeTroubleLog(NodeServer server, ILogger logger)
{
    private bool _isWithoutDisk;

    public void NoteRunning()
    {
        if (_isWithoutDisk)
        {
            _isWithoutDisk = false;
            LogHasDisk(server.Group, server.Id);
        }
    }

    public void NoteFailed(NodeFailure failure)
    {
        switch (failure)
        {
            case { Error: NoTurnsException }:
                break;
            case { Error: MissingMachineException }:
                if (server.Neighbours.NoteMissingMachine(server.Group))
                {
                    LogWithoutMachine(server.Group, server.Environment!.Group.StateMachine);
                }

                break;
            case { Stop: NodeStop.DiskLost } when server.HasHome:
                LogDiskLost(server.Group, server.Id, failure.Error.Message);
                break;
            case { Verdict: NodeVerdict.Refill, Stop: NodeStop.None }:
                server.Services.GetService<ClusterMetrics>()?.CountDamagedFile(isRepaired: true);
                LogStateDamaged(server.Group, server.Id, failure.Error.Message);
                break;
            case { Error: not IOException }:
                LogFailed(server.Group, server.Id, failure.Error);
                break;
            case not null when !_isWithoutDisk:
                _isWithoutDisk = true;
                LogWithoutDisk(server.Group, server.Id, failure.Error.Message);
                break;
        }
    }

    public void NoteDelayed(NodePhase phase, Exception error)
    {
        if (phase == NodePhase.Asking)
        {
            LogNotConfigured(server.Group, server.Id, error);
        }
        else if (server.Life.Failure?.Verdict == NodeVerdict.Refill)
        {
            LogNotRefilled(server.Group, server.Id, error.Message);
        }
        else
        {
            logger.LogNotReplaced(server.Group, server.Id, error.Message);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' could not get its configuration from its control; it tries again")]
    private partial void LogNotConfigured(string group, NodeId node, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Activation {Incarnation} of node {Node} of group '{Group}' has lost its disk to a later one and stops")]
    public partial void LogFenced(string group, NodeId node, long incarnation);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} of group '{Group}' leads in term {Term}")]
    public partial void LogLeads(string group, NodeId node, long term);

    [LoggerMessage(Level = LogLevel.Error, Message = "The process of node {Node} of group '{Group}' has failed")]
    public partial void LogFailed(string group, NodeId node, Exception error);

    [LoggerMessage(
        Level = LogLevel.Error, Message = "Node {Node} of group '{Group}' cannot write and stalls until it can: {Reason}")]
    private partial void LogWithoutDisk(string group, NodeId node, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This silo lacks the state machine '{Machine}', so its nodes of group '{Group}' keep their data and do not run")]
    private partial void LogWithoutMachine(string group, string machine);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Node} of group '{Group}' can write again and runs")]
    private partial void LogHasDisk(string group, NodeId node);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' has a damaged state, and asks the other members for it: {Reason}")]
    private partial void LogStateDamaged(string group, NodeId node, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Node} of group '{Group}' cannot store the state of another member: {Reason}")]
    private partial void LogNotRefilled(string group, NodeId node, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' has lost its disk, and waits to be replaced: {Reason}")]
    private partial void LogDiskLost(string group, NodeId node, string reason);
}
