namespace RaftOrleans;

/// <summary>For the grain call filters of an application.</summary>
public static class RaftCallExtensions
{
    /// <summary>Whether a call, or the tick of a timer, goes to one of the grains on which Raft groups run. A filter must let it pass.</summary>
    /// <remarks>It is never true for a grain of the application. It says nothing about the caller, which may be any client of the cluster.</remarks>
    public static bool IsRaftCall(this IGrainCallContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return OwnGrains.Has(context.TargetId.Type)
            || (context.TargetId.IsSystemTarget() && context.Request.GetInterfaceType().Assembly == typeof(OwnGrains).Assembly);
    }
}
