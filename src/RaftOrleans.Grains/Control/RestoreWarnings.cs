namespace RaftOrleans.Grains;

/// <summary>Tells health of the groups whose controls on this silo wait for a restore.</summary>
internal sealed class RestoreWarnings(SiloControls controls) : ISiloWarnings
{
    public IEnumerable<string> Warnings => controls.All.Where(static control => control.Value is ControlGrain { AwaitsRestore: true }).Select(static control => control.Key).ToArray() is [_, ..] groups
        ? [$"the restore of {ClusterCut.NameSome(groups)} has not ended; repeat it if it was interrupted"]
        : [];
}
