using Microsoft.Extensions.Logging;

namespace RaftOrleans.Grains;

/// <summary>What nodes in grains and on founding silos log about their copies and snapshots.</summary>
internal static partial class NodeWarnings
{
    /// <summary>Logs a step of a node if an operator must know of it.</summary>
    public static void LogStep(this ILogger logger, string group, in TraceEvent step)
    {
        switch (step.Kind)
        {
            case TraceKind.CopiesDiffer: LogCopiesDiffer(logger, group, step.Node, step.Reason); break;
            case TraceKind.CopiesAgree: LogCopiesAgree(logger, group, step.Node); break;
            case TraceKind.SnapshotFailed: LogSnapshotFailed(logger, group, step.Node, step.Reason); break;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Node {Node} of group '{Group}' is replaced because its copy differs; its disk is kept as '{Files}', and its state as '{State}'")]
    public static partial void LogEvidenceKept(this ILogger logger, string group, NodeId node, string files, string state);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Node {Node} of group '{Group}' has stopped for its copy and cannot be replaced yet: {Reason}")]
    public static partial void LogNotReplaced(this ILogger logger, string group, NodeId node, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} of group '{Group}' moves {Megabytes} MiB of states to the engine {Engine}, and starts then")]
    public static partial void LogMoving(this ILogger logger, string group, NodeId node, long megabytes, RaftEngine engine);

    [LoggerMessage(Level = LogLevel.Error, Message = "Node {Node} of group '{Group}' reports that copies differ: {Difference}")]
    private static partial void LogCopiesDiffer(ILogger logger, string group, NodeId node, string difference);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} of group '{Group}' no longer reports that copies differ")]
    private static partial void LogCopiesAgree(ILogger logger, string group, NodeId node);

    [LoggerMessage(Level = LogLevel.Error, Message = "Node {Node} of group '{Group}' continues and will try again: {Reason}")]
    private static partial void LogSnapshotFailed(ILogger logger, string group, NodeId node, string reason);
}
