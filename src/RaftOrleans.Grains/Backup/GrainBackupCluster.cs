namespace RaftOrleans.Grains;

/// <summary>The grain calls of one backup or restore.</summary>
internal sealed class GrainBackupCluster(IGrainFactory grains, TimeProvider time, CancellationToken cancellationToken) : IBackupCluster
{
    private readonly string _job = Guid.NewGuid().ToString("N");
    private int _version;

    private ISurveyGrain Survey => grains.GetGrain<ISurveyGrain>(0);

    public Task<ClusterReport> GetReportAsync() => GrainCall.Run(Survey.GetReport(), "the cluster", time, cancellationToken);

    public async Task<BackupSite> DescribeAsync()
    {
        BackupSite site = await GrainCall.Run(Survey.DescribeForBackup(), "the cluster", time, cancellationToken);
        _version = site.Version;
        return site;
    }

    public IBackupSilo Silo(string address) => new RemoteBackupSilo(grains, address, _job, time, cancellationToken) { Version = _version };

    public Task<GroupStanding?> FindAsync(string group) => GrainCall.Run(grains.GetControl(group).GetStanding(), $"group '{group}'", time, cancellationToken);

    public Task<RestoreMark> BeginAsync(RestoreOrder order) =>
        GrainCall.Run(grains.GetDirectory().BeginRestore(order), $"group '{order.Group.Name}'", time, cancellationToken);

    public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) =>
        GrainCall.Run(grains.GetControl(group).FollowRestore(mark.Identity), $"group '{group}'", time, cancellationToken);

    public Task ReleaseAsync(string group, RestoreMark mark) =>
        GrainCall.Run(grains.GetControl(group).ReleaseEarlier(mark.Identity), $"group '{group}'", time, cancellationToken);
}
