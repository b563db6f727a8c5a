using RaftOrleans.Lab;

namespace RaftOrleans.Web.Tests;

/// <summary>A decorator as programs wrote it while <see cref="ILab"/> had no base interface.</summary>
internal sealed class ExplicitLab(IRaftGroups inner) : BareLab, ILab
{
    Task<IReadOnlyList<string>> ILab.GetGroupsAsync(CancellationToken cancellation) => inner.GetGroupsAsync(cancellation);

    Task ILab.CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation) =>
        inner.CreateGroupAsync(specification, cancellation);

    Task ILab.DeleteGroupAsync(string group, CancellationToken cancellation) => inner.DeleteGroupAsync(group, cancellation);
}

/// <summary>The same decorator as programs write it since.</summary>
internal sealed class ExplicitRaftGroups(IRaftGroups inner) : BareLab, ILab
{
    Task<IReadOnlyList<string>> IRaftGroups.GetGroupsAsync(CancellationToken cancellation) => inner.GetGroupsAsync(cancellation);

    Task IRaftGroups.CreateGroupAsync(GroupSpecification specification, CancellationToken cancellation) =>
        inner.CreateGroupAsync(specification, cancellation);

    Task IRaftGroups.DeleteGroupAsync(string group, CancellationToken cancellation) => inner.DeleteGroupAsync(group, cancellation);
}

/// <summary>Implements none of the members that moved.</summary>
internal class BareLab : ILab
{
    public LabCapabilities Capabilities => throw new NotSupportedException();

    public TimeSpan Now => throw new NotSupportedException();

    public IWorldClock Clock => throw new NotSupportedException();

    public IWorldStepping Stepping => throw new NotSupportedException();

    public IStateMachineCatalog StateMachines => throw new NotSupportedException();

    public Task<IReadOnlyList<LabSilo>> GetSilosAsync(CancellationToken cancellation = default) => throw new NotSupportedException();

    public ILabGroup Group(string group) => throw new NotSupportedException();

    public Task<bool> WaitUntilAsync(Func<Task<bool>> condition, TimeSpan within, CancellationToken cancellation = default) =>
        throw new NotSupportedException();

    public Task DelayAsync(TimeSpan time, CancellationToken cancellation = default) => throw new NotSupportedException();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
