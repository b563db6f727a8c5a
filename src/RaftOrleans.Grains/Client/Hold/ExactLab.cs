namespace RaftOrleans.Grains;

/// <inheritdoc cref="IExactLab"/>
internal sealed class ExactLab : IExactLab
{
    /// <summary>The same as in the simulator.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly OrleansLab _real;
    private readonly ExactDriver _driver;
    private readonly ExactGroup _group;
    private readonly IControlGrain _control;
    private readonly TimeProvider _time;
    private readonly long _seed;

    public ExactLab(OrleansLab real, IGrainFactory grains, TimeProvider time, string group, long seed)
    {
        (_real, _control, _time, _seed) = (real, grains.GetControl(group), time, seed);
        _driver = new ExactDriver(real.HoldOf(group));
        ExactTransport transport = new(_driver, new GrainTransport(group, grains, time, local: null), time);
        _group = new ExactGroup((OrleansLabGroup)real.Group(group), _driver, transport, seed);
    }

    public LabCapabilities Capabilities => _real.Capabilities with { VirtualTime = true };

    public TimeSpan Now => _driver.Now;

    public IWorldClock Clock => _real.Clock;

    public IWorldStepping Stepping => _real.Stepping;

    public IStateMachineCatalog StateMachines => _real.StateMachines;

    public ILabGroup Group(string group) => group == _group.Name ? _group : _real.Group(group);

    public Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default) => _real.GetSilosAsync(cancellation);

    public Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) => _real.GetGroupsAsync(cancellation);

    /// <remarks>Each step renews the lease, so the group and its hold end with their runner.</remarks>
    public Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default) =>
        _real.CreateGroupAsync(specification with { ExactSeed = _seed, IsTemporary = true }, cancellation);

    public Task DeleteGroupAsync(string group, CancellationToken cancellation = default) => _real.DeleteGroupAsync(group, cancellation);

    public Task KeepGroupAsync() => GrainCall.Run(_control.Keep(), "the control of the group", _time, CancellationToken.None);

    public Task<T> DriveAsync<T>(Func<Task<T>> script, CancellationToken cancellation) =>
        Task.Run(() => _driver.DriveAsync(script, cancellation), cancellation);

    /// <remarks>A user may step the group meanwhile.</remarks>
    public Task<T> OutsideAsync<T>(Func<Task<T>> call) => _driver.ChangeAsync(call);

    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default)
    {
        TaskCompletionSource done = new();
        _driver.After(time, done.SetResult);
        return done.Task;
    }

    public Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default) =>
        UntilAsync(condition, within, left => DelayAsync(left < PollInterval ? left : PollInterval, cancellation));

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
