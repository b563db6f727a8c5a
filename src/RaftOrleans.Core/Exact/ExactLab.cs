namespace RaftOrleans.Core;

/// <summary>A view of a lab for one exact run. The time of its group passes only while a script waits for it.</summary>
internal sealed class ExactLab : ILab
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly ILab _real;
    private readonly IHeldWorld _world;
    private readonly ExactDriver _driver;
    private readonly ExactGroup _group;
    private readonly long _seed;

    public ExactLab(ILab real, IHeldWorld world, string group, long seed)
    {
        (_real, _world, _seed) = (real, world, seed);
        _driver = new ExactDriver(world);
        _group = new ExactGroup((IFaultGroup)real.Group(group), _driver, new ExactTransport(_driver, world), seed);
    }

    public LabCapabilities Capabilities => _real.Capabilities with { VirtualTime = true };

    public TimeSpan Now => _driver.Now;

    public IWorldClock Clock => _real.Clock;

    public IWorldStepping Stepping => _real.Stepping;

    public IStateMachineCatalog StateMachines => _real.StateMachines;

    public ILabGroup Group(string group) => group == _group.Name ? _group : _real.Group(group);

    public Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default) => _real.GetSilosAsync(cancellation);

    public Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) => _real.GetGroupsAsync(cancellation);

    /// <remarks>On grains each step renews a lease, so the group and its hold end with their runner.</remarks>
    public Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default) =>
        _real.CreateGroupAsync(specification with { ExactSeed = _seed, IsTemporary = true }, cancellation);

    public Task DeleteGroupAsync(string group, CancellationToken cancellation = default) => _real.DeleteGroupAsync(group, cancellation);

    /// <inheritdoc cref="IHeldWorld.KeepAsync"/>
    public Task KeepGroupAsync() => _world.KeepAsync();

    /// <summary>Runs a script, and steps the group whenever the script cannot continue.</summary>
    /// <exception cref="LabException">A silo does not answer, or the group is gone. The script is then left where it is.</exception>
    public Task<T> DriveAsync<T>(Func<Task<T>> script, CancellationToken cancellation) =>
        _world.StartAsync(() => _driver.DriveAsync(script, cancellation), cancellation);

    /// <summary>Waits for something outside the group, whose time stands still meanwhile. A user may step the group.</summary>
    public Task<T> OutsideAsync<T>(Func<Task<T>> call) => _driver.ChangeAsync(call);

    public async Task<IEnumerable<PendingStep>> GetPendingAsync() =>
        (await _driver.OutsideAsync(() => _world.Stepping.GetPendingAsync())).Where(step => step.Group == _group.Name);

    /// <summary>Picks an event by hand, which takes none of the group's time.</summary>
    public Task<PendingStep> PickAsync(Func<IWorldStepping, Task<PendingStep>> pick) => _driver.ChangeAsync(() => pick(_world.Stepping));

    /// <inheritdoc cref="IWorldStepping.FireAsync"/>
    public Task FireAsync(NodeId node) => _driver.ChangeAsync(() => _world.Stepping.FireAsync(_group.Name, node));

    /// <summary>Completes when every call that has been begun is at its node. No event happens meanwhile.</summary>
    public Task FlushCallsAsync() => DelayAsync(TimeSpan.Zero);

    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default)
    {
        TaskCompletionSource done = new();
        _driver.After(time, done.SetResult);
        return done.Task;
    }

    public Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default) =>
        UntilAsync(condition, within, left => DelayAsync(left < PollInterval ? left : PollInterval, cancellation));

    /// <summary>Checks a condition after every step. It must neither change the group nor take its time.</summary>
    public Task WatchUntilAsync(Func<Task<bool>> condition, TimeSpan within)
    {
        // No step may pass the end of the wait.
        _driver.After(within, static () => { });
        return UntilAsync(condition, within, _ => _driver.NextStepAsync());
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private async Task<bool> UntilAsync(Func<Task<bool>> condition, TimeSpan within, Func<TimeSpan, Task> pause)
    {
        for (TimeSpan end = Now + within; !await condition(); await pause(end - Now))
        {
            if (Now >= end)
            {
                return false;
            }
        }

        return true;
    }
}
