namespace RaftOrleans.Lab;

/// <summary>A world with Raft groups in it, as a person sees it: console, REST API, dashboard and scenarios know nothing else.</summary>
/// <remarks>All methods are thread-safe. Every failure that a user can cause or understand is a <see cref="LabException"/>.</remarks>
public interface ILab : IRaftGroups, IAsyncDisposable
{
    /// <summary>The kind of this world and its abilities.</summary>
    LabCapabilities Capabilities { get; }

    /// <summary>Time in this world since it began: virtual in the simulated one.</summary>
    TimeSpan Now { get; }

    /// <summary>The control of virtual time. In a world that has none every method answers <see cref="LabFailure.Unsupported"/>.</summary>
    IWorldClock Clock { get; }

    /// <summary>Control over what happens next; <see cref="LabFailure.Unsupported"/> if the world runs by itself.</summary>
    IWorldStepping Stepping { get; }

    /// <summary>The state machines that groups can replicate, with their commands.</summary>
    IStateMachineCatalog StateMachines { get; }

    /// <summary>The silos on which nodes live, in order of their names.</summary>
    /// <exception cref="LabException">This world has none (<see cref="LabFailure.Unsupported"/>).</exception>
    Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default);

    /// <inheritdoc cref="IRaftGroups.Group"/>
    new ILabGroup Group(string group);

    /// <inheritdoc/>
    IRaftGroup IRaftGroups.Group(string group) => Group(group);

    /// <summary>Completes once the condition holds, asking again whenever something may have changed. Time is this world's.</summary>
    /// <param name="condition">Asked again and again.</param>
    /// <param name="within">How long to wait, in this world's time.</param>
    /// <param name="cancellation">Ends the wait early.</param>
    /// <returns>Whether it came to hold in time.</returns>
    Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default);

    /// <summary>Completes when this much of this world's time has passed.</summary>
    Task DelayAsync(TimeSpan time, CancellationToken cancellation = default);
}

/// <summary>The kind of a world and its abilities.</summary>
/// <param name="World"><c>simulated</c> or <c>orleans</c>.</param>
/// <param name="VirtualTime">Whether time can be stopped, stepped and sped up.</param>
/// <param name="Silos">Whether nodes live on silos that have names.</param>
/// <param name="Storage">How the nodes' disks are made, in a few words a person understands, with what it does not survive.</param>
public sealed record LabCapabilities(string World, bool VirtualTime, bool Silos, string Storage);

/// <summary>A silo of a cluster.</summary>
/// <param name="Name">Its name, which it keeps when it is started again.</param>
/// <param name="Address">Address and port at which other silos reach it.</param>
/// <param name="Status"><c>active</c>; <c>joining</c> or <c>leaving</c>; or <c>down</c>.</param>
/// <param name="Nodes">The nodes that it hosts, in order, as <c>default/n1</c>; of one that is down those that are at home there.</param>
public sealed record LabSilo(string Name, string Address, string Status, IReadOnlyList<string> Nodes);

/// <summary>A lab that can tell every step of a group's nodes. Tracing costs time, so it is off until a caller asks for it.</summary>
public interface ITracingLab
{
    /// <summary>Begins a trace of a group that is created later; it ends when the group is deleted.</summary>
    /// <param name="sink">Gets the steps, one at a time and in order, on whatever thread; their times are the world's.</param>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> where this lab only looks at the nodes from outside.</exception>
    void Trace(string group, Action<TraceStep> sink);

    /// <summary>
    /// Reports the steps of a group, running or not, until the result is disposed. If the world is rewound, the steps up to there are
    /// reported again.
    /// </summary>
    /// <param name="sink">Gets the steps, one at a time and in order, on whatever thread. It must be quick: the world waits for it.</param>
    /// <exception cref="LabException"><see cref="LabFailure.Unsupported"/> where this lab only looks at the nodes from outside.</exception>
    Task<IDisposable> FollowAsync(string group, Action<TraceStep> sink, CancellationToken cancellation = default);
}
