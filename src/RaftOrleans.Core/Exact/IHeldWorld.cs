namespace RaftOrleans.Core;

/// <summary>What a world does for an exact run: it steps one group, and hands calls to its nodes. It decides nothing.</summary>
internal interface IHeldWorld
{
    /// <summary>Picks single events of the group.</summary>
    IWorldStepping Stepping { get; }

    /// <summary>Starts the loop of a run where the world wants it.</summary>
    Task<T> StartAsync<T>(Func<Task<T>> loop, CancellationToken cancellation);

    /// <summary>Waits until the nodes have finished what was begun, and are judged.</summary>
    Task<HeldMoment> LookAsync();

    /// <summary>Lets the next event happen. If none is due by a time, it takes the group to that time.</summary>
    Task<HeldMoment> StepAsync(TimeSpan until);

    /// <summary>Hands a node a call, if there is one, and fetches the answers that wait there.</summary>
    Task<IReadOnlyList<(long Number, NodeReply Reply)>> ExchangeAsync(NodeId node, NodeCall? call);

    Task<GroupShape> DescribeAsync();

    Task<GroupStatus> GetStatusAsync();

    /// <returns>Null if the node does not run.</returns>
    Task<LeaderView?> ProbeAsync(NodeId node);

    /// <summary>Whether a failure means that the world itself is silent, which ends the run without a verdict.</summary>
    bool IsSilence(LabException failure);

    /// <summary>Lets the group outlive its run.</summary>
    Task KeepAsync();
}

/// <param name="Answering">The nodes at which an answer waits, in order.</param>
internal readonly record struct HeldMoment(TimeSpan Now, IReadOnlyList<NodeId> Answering);

/// <summary>A client's call to one node: commands, a request or a read.</summary>
internal sealed record NodeCall(CommandBatch? Commands = null, LeaderRequest? Request = null, ReadRequest? Read = null)
{
    public long Number { get; init; }
}
