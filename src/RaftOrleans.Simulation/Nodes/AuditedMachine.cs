namespace RaftOrleans.Simulation;

/// <summary>Shows the clock and the disk of one life of a simulated node to the <see cref="GroupAudit"/>.</summary>
internal sealed class AuditedMachine(LocalClock clock, SimulatedDisk disk, NodeHost host, SimulatedGroup group) : IAuditedMachine
{
    public TimeSpan Now => clock.Now;

    public HardState Stored => disk.HardState;

    public bool IsDiskIdle => host.IsDiskIdle;

    public bool IsWatched { get; } = group.Watch.IsOn;

    public bool HasQuickState { get; } = group.Settings.StateTime == TimeSpan.Zero;

    public bool Holds(LogPosition position) => disk.Holds(position);
}
