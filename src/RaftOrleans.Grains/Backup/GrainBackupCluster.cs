namespace RaftOrleans.Grains;

/// <summary>The grain calls of one backup or restore.</summary>
internal sealed class GrainBackupCluster(IGrainFactory grains, CancellationToken cancellationToken) : IBackupCluster
{
    private readonly string _job = Guid.NewGuid().ToString("N");

    private ISurveyGrain Survey => grains.GetGrain<ISurveyGrain>(0);

    public Task<ClusterReport> GetReportAsync() => GrainCall.Run(Survey.GetReport(), "the cluster", cancellationToken);

    public Task<BackupSite> DescribeAsync() => GrainCall.Run(Survey.DescribeForBackup(), "the cluster", cancellationToken);

    public IBackupSilo Silo(string address) => new RemoteBackupSilo(grains, address, _job, cancellationToken);

    public Task<GroupStanding?> FindAsync(string group) => GrainCall.Run(grains.GetControl(group).GetStanding(), $"group '{group}'", cancellationToken);

    public Task<RestoreMark> BeginAsync(RestoreOrder order) =>
        GrainCall.Run(grains.GetDirectory().BeginRestore(order), $"group '{order.Group.Name}'", cancellationToken);

    public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) =>
        GrainCall.Run(grains.GetControl(group).FollowRestore(mark.Identity), $"group '{group}'", cancellationToken);
}
