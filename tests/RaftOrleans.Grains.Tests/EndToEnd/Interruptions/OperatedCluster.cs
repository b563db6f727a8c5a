using Microsoft.Extensions.DependencyInjection;
using RaftOrleans.Consensus;
using RaftOrleans.Grains.Tests.Backup;
using RaftOrleans.Lab;

namespace RaftOrleans.Grains.Tests.Interruptions;

/// <summary>A cluster with a past, and what its operator does with silos.</summary>
internal sealed class OperatedCluster(VersionRange program) : IAsyncDisposable
{
    public const int ChosenSilo = 2;

    private VersionRange _program = program;

    public BackedUpCluster Silos { get; } = new(3);

    public OperationSteps Steps { get; } = new();

    public MemoryStream Backup { get; set; } = new();

    public MemoryStream Export { get; } = new();

    /// <summary>The node of the group <c>sum</c> on the <see cref="ChosenSilo"/>.</summary>
    public NodeId Chosen { get; private set; }

    /// <summary>The parent of all data directories.</summary>
    public string Root => Path.GetDirectoryName(Silos.DataOf(0))!;

    public IRaftGroups Groups => Silos.Any.Get<IRaftGroups>();

    public ILab Lab => Silos.Any.Get<SiloLab>().Lab;

    public async Task StartAsync()
    {
        Silos.Application = host =>
        {
            int silo = Enumerable.Range(0, 9).First(number => Silos.DataOf(number) == host.Configuration["Raft:Data"]);
            VersionRange versions = _program;
            host.Services.PostConfigure<RaftGrainsOptions>(options => options.Versions = versions);
            host.Services.AddSingleton<IIncomingGrainCallFilter>(new Filter(Steps, silo));
        };
        await Silos.StartAsync();
        await Silos.WriteAsync(1);
        await TakeSnapshotsAsync();
        await Silos.Backups.SaveToStreamAsync(Backup);
        await Silos.Any.Get<IRaftTransfer>().ExportAsync(Export);
        await Silos.WriteAsync(2);
        await UntilHealthyAsync();
        Chosen = Silos[ChosenSilo].Get<SiloNodes>().FindAny("sum")!.Core!.Id;
    }

    public Task UntilHealthyAsync() =>
        Silos.UntilAsync(static report => report is { Health: ClusterHealth.Healthy, Repairs.Count: 0 }, "the cluster is healthy");

    public Task AddAsync() => Silos.StartAsync(Silos.Silos.Max() + 1, []);

    /// <summary>Waits for the moves too, as the console does.</summary>
    public async Task RemoveAsync(int silo, CancellationToken stop)
    {
        await Silos.Cluster.RemoveAsync(NameOf(silo), stop);
        await Silos.UntilAsync(
            report => stop.IsCancellationRequested || report.Silos.All(one => one.Name != NameOf(silo) || one.MayGo), "the silo may go");
    }

    /// <summary>Starts the silos that were killed together, with their files or with what a power cut has left of them.</summary>
    public async Task RestartAsync(PowerCut? cut = null)
    {
        await Task.WhenAll(Silos.Silos.Select(silo => Silos.ProcessOf(silo)!.Ended));
        if (cut is not null)
        {
            Directory.Delete(Root, recursive: true);
            cut.WriteTo(Root);
        }

        await Task.WhenAll(Silos.Silos.Select(silo => Silos.StartAsync(silo, [])));
        await UntilListedAsync();
    }

    /// <summary>Waits until the others have given up a silo that was killed.</summary>
    /// <remarks>
    /// While a seat moves, the founders need both other silos. One that is lost then has to return until the move has ended.
    /// </remarks>
    public async Task UntilLostAsync(int lost)
    {
        await Silos.UntilAsync(async () => KnowEachOther() || await IsNeededByFoundersAsync(lost), "the silos know each other");
        if (!KnowEachOther())
        {
            await Silos.ProcessOf(lost)!.Ended;
            await Silos.StartAsync(lost, []);
            await Silos.UntilAsync(async () => (await FounderVotersAsync(lost)).Count >= 3, "the seat has moved");
            await UntilHealthyAsync();
            Silos.Kill([lost]);
        }

        await UntilListedAsync();
    }

    /// <summary>Waits until all running silos know which ones run, and reach the list of groups.</summary>
    public async Task UntilListedAsync()
    {
        await Silos.UntilAsync(KnowEachOther, "the silos know each other");
        await Silos.UntilAsync(async () => (await Silos.Any.Get<ClusterWatch>().SurveyAsync()).Doubt is null, "the cluster answers");
    }

    public async Task UpdateAsync()
    {
        _program = VersionRange.Current;
        Silos.Kill(Silos.Silos);
        await RestartAsync();
        await UntilHealthyAsync();
    }

    /// <summary>Fails a command at a step, while all silos keep running.</summary>
    public async Task BreakOffAsync(Step step, Func<CancellationToken, Task> command)
    {
        using CancellationTokenSource stop = new();
        Steps.Begin(step, _ => stop.Cancel());
        Exception? failure = await Record.ExceptionAsync(() => command(stop.Token));

        // A command that does not take the token learns of the interruption from the silo.
        Assert.IsAssignableFrom<OperationCanceledException>(failure is LabException ? failure.InnerException : failure);
    }

    public ValueTask DisposeAsync()
    {
        Silos.Kill(Silos.Silos);
        return Silos.DisposeAsync();
    }

    private async Task TakeSnapshotsAsync()
    {
        foreach (IRaftGroup group in Silos.Any.Get<StorageLayout>().Groups.Append("sum").Select(Groups.Group))
        {
            await Task.WhenAll((await group.GetStatusAsync()).Nodes.Select(node => group.TakeSnapshotAsync(node.Id)));
        }
    }

    private bool KnowEachOther() => Silos.Running.All(silo =>
        Silos[silo].Get<SiloNodes>().ActiveSilos.Order().SequenceEqual(Silos.Running.Select(NameOf).Order()));

    /// <summary>Only the seat of the <see cref="ChosenSilo"/> moves, so the silos before it are the two that remain.</summary>
    private async Task<bool> IsNeededByFoundersAsync(int lost) => lost < ChosenSilo && (await FounderVotersAsync(1 - lost)).Count == 2;

    private async Task<IReadOnlyList<NodeId>> FounderVotersAsync(int silo) =>
        Silos[silo].Get<FoundingGroup>().Node is { } node ? (await node.ReportAsync(SeatTable.Empty))?.Membership?.Voters ?? [] : [];

    private string NameOf(int silo) => $"silo-{Silos.PortOf(silo)}";

    private sealed class Filter(OperationSteps steps, int silo) : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context) => steps.FilterAsync(silo, context);
    }
}
