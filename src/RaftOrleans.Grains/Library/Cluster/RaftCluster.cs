using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace RaftOrleans.Grains;

/// <summary>The cluster as a silo or an Orleans client sees it.</summary>
internal sealed class RaftCluster(IGrainFactory grains, IServiceProvider services, [Clock] TimeProvider time) : IRaftCluster
{
    public async Task<ClusterReport> GetReportAsync(CancellationToken cancellationToken = default) => services.GetService<ClusterWatch>() is { } watch
        ? (await watch.SurveyAsync().WaitAsync(cancellationToken)).Report
        : await GrainCall.Run(grains.GetGrain<ISurveyGrain>(0).GetReport(), "the cluster", time, cancellationToken);

    public Task DrainAsync(string silo, CancellationToken cancellationToken = default) => MarkAsync(silo, SiloMark.Drained, cancellationToken);

    public Task RemoveAsync(string silo, CancellationToken cancellationToken = default) => MarkAsync(silo, SiloMark.Removed, cancellationToken);

    public Task ResumeAsync(string silo, CancellationToken cancellationToken = default) => MarkAsync(silo, SiloMark.None, cancellationToken);

    public Task SetMaintenanceAsync(bool isOn, CancellationToken cancellationToken = default) =>
        GrainCall.Run(grains.GetKeeper().SetMaintenance(isOn), "the keeper of the cluster", time, cancellationToken);

    public Task<int> FinishUpgradeAsync(CancellationToken cancellationToken = default) =>
        GrainCall.Run(grains.GetGrain<ISurveyGrain>(0).FinishUpgrade(), "the cluster", time, cancellationToken);

    private Task MarkAsync(string silo, SiloMark mark, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(silo);
        return GrainCall.Run(grains.GetKeeper().Mark(silo, mark), "the keeper of the cluster", time, cancellationToken);
    }
}

[StatelessWorker(1)]
[GrainType("raft.survey")]
internal sealed class SurveyGrain(ClusterWatch watch, SiloGate gate) : Grain, ISurveyGrain
{
    public async Task<ClusterReport> GetReport() => (await watch.SurveyAsync()).Report;

    public Task<BackupSite> DescribeForBackup() => BackupSites.DescribeAsync(ServiceProvider);

    public async Task<StateLimit[]> GetLimits() => [.. (await watch.SurveyAsync()).Reports.SelectMany(static report => report.Limits)];

    public Task<string> GetMark(string storage) => Task.FromResult(
        ServiceProvider.GetServices<StorageLayout>().LastOrDefault(one => one.Name == storage)?.States?.Choice.Mark.Name
        ?? throw new LabException(LabFailure.NotFound, $"the silo that was asked has no Raft grain storage '{storage}'"));

    public async Task<int> FinishUpgrade()
    {
        try
        {
            return await Task.Run(() => gate.Gate.FinishAsync(CancellationToken.None));
        }
        catch (IOException failure)
        {
            throw new LabException(LabFailure.Unavailable, Diagnostic.Because("the version may not have risen", failure.Message), failure);
        }
    }
}
