using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary>A command of an operator, with the cluster that it needs and the result that it must have.</summary>
/// <remarks>Each begins on three silos whose data has the value 2. The backup and the export have the value 1.</remarks>
internal sealed record Operation(Func<OperatedCluster, CancellationToken, Task> Command)
{
    private static readonly GroupSpecification Extra = new() { Name = "extra", Nodes = 3, Options = LibraryDefaults.Options };
    private static readonly RestoreOptions Replacing = new() { Replace = true };

    public static IReadOnlyDictionary<string, Operation> All { get; } = new Dictionary<string, Operation>(StringComparer.Ordinal)
    {
        ["create"] = new(static (on, stop) => on.Groups.CreateGroupAsync(Extra, stop))
        {
            WhenDone = LabFailure.Conflict,
            Check = static on => on.Silos.UntilAsync(
                async () => (await on.Groups.Group(Extra.Name).GetStatusAsync()).Leader.IsMember, "the new group has a leader"),
        },
        ["delete"] = new(static (on, stop) => on.Groups.DeleteGroupAsync(Extra.Name, stop))
        {
            Prepare = static on => on.Groups.CreateGroupAsync(Extra),
            WhenDone = LabFailure.NotFound,
            Check = static async on =>
            {
                Assert.DoesNotContain(Extra.Name, await on.Groups.GetGroupsAsync());
                await on.Groups.CreateGroupAsync(Extra);
            },
        },
        ["replace"] = new(static (on, stop) =>
            ReplacedNode.ReplaceAsync(on.Lab, on.Lab.Group("sum"), on.Chosen, TimeSpan.FromMinutes(1), stop))
        {
            LosesChosen = true,
            NeedsFreeSilo = true,
            NeedsLeaders = true,
            Check = static async on =>
                Assert.DoesNotContain(on.Chosen, GroupMembers.Of((await on.Groups.Group("sum").GetStatusAsync()).Nodes).All),
        },
        ["remove a silo"] = new(static (on, stop) => on.RemoveAsync(OperatedCluster.ChosenSilo, stop))
        {
            Prepare = static on => on.AddAsync(),
            NeedsThreeSilos = true,
            WhenDone = LabFailure.NotFound,
            Check = static on => on.Silos.StopAsync(OperatedCluster.ChosenSilo),
        },
        ["backup"] = new(static (on, stop) => on.Silos.Backups.SaveToStreamAsync(on.Backup = new(), cancellationToken: stop))
        {
            Check = static async on =>
            {
                await on.Silos.WriteAsync(3);
                await RestoreAsync(on, Replacing, CancellationToken.None);
            },
        },
        ["restore with replace"] = new(static (on, stop) => RestoreAsync(on, Replacing, stop)) { Values = (1, "1") },
        ["restore a group whose deletion was interrupted"] = new(static (on, stop) => RestoreAsync(on, new() { Groups = ["extra"] }, stop))
        {
            Prepare = static async on =>
            {
                await on.Groups.CreateGroupAsync(Extra);
                await on.Silos.Backups.SaveToStreamAsync(on.Backup = new());
                await on.BreakOffAsync(new Step("before IRaftNodeGrain.Delete", 2), _ => on.Groups.DeleteGroupAsync(Extra.Name, default));
            },
            Check = static async on =>
                Assert.True((await on.Silos.Any.Get<IGrainFactory>().GetControl("extra").GetStanding())!.Mark!.IsDone),
        },
        ["undo"] = new(static (on, stop) => on.Silos.Backups.UndoRestoreAsync(cancellationToken: stop))
        {
            Prepare = static on => on.BreakOffAsync(new Step("before IBackupGrain.Seed", 2), stop => RestoreAsync(on, Replacing, stop)),
            WhenDone = LabFailure.Conflict,
        },
        ["import"] = new(static (on, stop) => on.Silos.Any.Get<IRaftTransfer>()
            .ImportAsync(new SteppedFile(on.Export.ToArray(), on.Steps), new RaftImportOptions { Overwrite = true }, stop))
        {
            Values = (2, "1"),
        },
        ["upgrade"] = new(static (on, stop) => on.Silos.Cluster.FinishUpgradeAsync(stop))
        {
            FirstProgram = new VersionRange(VersionRange.Current.Min, VersionRange.Current.Max - 1),
            Prepare = static on => on.UpdateAsync(),
            NeedsThreeSilos = true,
            NeedsLeaders = true,
            Check = static on => on.Silos.UntilAsync(static report => report.ActiveVersion == VersionRange.Current.Max, "it rises"),
        },
    };

    public VersionRange FirstProgram { get; init; } = VersionRange.Current;

    public Func<OperatedCluster, Task> Prepare { get; init; } = static _ => Task.CompletedTask;

    public Func<OperatedCluster, Task> Check { get; init; } = static _ => Task.CompletedTask;

    /// <summary>See <see cref="BackedUpCluster.ValuesAsync"/>.</summary>
    public (long Sum, string States) Values { get; init; } = (2, "2");

    /// <summary>How the repeated command says that the first one had ended.</summary>
    public LabFailure? WhenDone { get; init; }

    /// <summary>Whether the manual asks for the exchange of a lost silo first.</summary>
    public bool NeedsThreeSilos { get; init; }

    /// <summary>Whether the manual asks for a new silo in place of a lost one first.</summary>
    public bool NeedsFreeSilo { get; init; }

    /// <summary>Whether the command refuses until the nodes run.</summary>
    public bool NeedsLeaders { get; init; }

    /// <summary>Whether only the chosen silo may be lost. Any other would be the group's second loss.</summary>
    public bool LosesChosen { get; init; }

    private static Task<RestoreResult> RestoreAsync(OperatedCluster on, RestoreOptions options, CancellationToken stop) =>
        on.Silos.Backups.RestoreFromStreamAsync(new MemoryStream(on.Backup.ToArray()), options, cancellationToken: stop);
}
