namespace RaftOrleans.Lab;

/// <summary>
/// A lab for one action by hand on a group of grains. All its timeouts count <see cref="RunningTime"/>, so the user can hold the group at
/// any moment and step the action to its end.
/// </summary>
internal sealed class ManualLab : ILab
{
    private readonly ILab _lab;
    private readonly RunningTime _time;

    private ManualLab(ILab lab, RunningTime time) => (_lab, _time) = (lab, time);

    public LabCapabilities Capabilities => _lab.Capabilities;

    public TimeSpan Now => _time.Now;

    public IWorldClock Clock => _lab.Clock;

    public IWorldStepping Stepping => _lab.Stepping;

    public IStateMachineCatalog StateMachines => _lab.StateMachines;

    /// <summary>The lab and the group for one action. Virtual time stops by itself, so its lab needs no help.</summary>
    public static (ILab Lab, ILabGroup Group) For(ILab lab, ILabGroup group)
    {
        if (lab.Capabilities.VirtualTime)
        {
            return (lab, JournaledGroup.Of(lab, group));
        }

        RunningTime time = new(lab, group);
        return (new ManualLab(lab, time), JournaledGroup.Of(lab, group, time));
    }

    public Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default) =>
        _time.WaitUntilAsync(condition, within, cancellation);

    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default) => _time.DelayAsync(time, cancellation);

    public ILabGroup Group(string group) => _lab.Group(group);

    public Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default) => _lab.GetSilosAsync(cancellation);

    public Task<IReadOnlyList<string>> GetGroupsAsync(CancellationToken cancellation = default) => _lab.GetGroupsAsync(cancellation);

    public Task CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation = default) =>
        _lab.CreateGroupAsync(specification, cancellation);

    public Task DeleteGroupAsync(string group, CancellationToken cancellation = default) => _lab.DeleteGroupAsync(group, cancellation);

    /// <summary>The host owns the lab.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
