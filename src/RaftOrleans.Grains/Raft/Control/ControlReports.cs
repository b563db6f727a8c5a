namespace RaftOrleans.Grains;

/// <summary>Tells health what the controls on this silo wait for.</summary>
internal sealed class ControlReports(SiloControls controls) : ISiloWarnings
{
    public IEnumerable<string> Warnings => All.Where(static control => control.AwaitsRestore).Select(static control => control.Name).ToArray() is [_, ..] groups
        ? [$"the restore of {ClusterCut.NameSome(groups)} has not ended; if it was interrupted, repeat it or run raft backup undo"]
        : [];

    /// <inheritdoc cref="SiloReport.Waits"/>
    public IReadOnlyDictionary<string, string> Waits => GroupControl.WaitsOf(All);

    /// <inheritdoc cref="SiloReport.Repairs"/>
    public IReadOnlyList<NodeRepair> Repairs => GroupControl.RepairsOf(All);

    private IEnumerable<GroupControl> All => controls.All.Select(static control => ((ControlGrain)control.Value).Control);
}
