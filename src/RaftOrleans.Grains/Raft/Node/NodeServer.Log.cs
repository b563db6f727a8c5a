using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <content>What is written to the log of the host.</content>
internal sealed partial class NodeServer
{
    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' could not get its configuration from its control; it tries again")]
    private partial void LogNotConfigured(string group, NodeId node, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Activation {Incarnation} of node {Node} of group '{Group}' has lost its disk to a later one and stops")]
    private partial void LogFenced(string group, NodeId node, long incarnation);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} of group '{Group}' leads in term {Term}")]
    private partial void LogLeads(string group, NodeId node, long term);

    [LoggerMessage(Level = LogLevel.Error, Message = "The process of node {Node} of group '{Group}' has failed")]
    private partial void LogFailed(string group, NodeId node, Exception error);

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
