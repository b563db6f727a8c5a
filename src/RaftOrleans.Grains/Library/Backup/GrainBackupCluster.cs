namespace RaftOrleans.Grains;

/// <summary>The grain calls of one backup or restore.</summary>
internal sealed class GrainBackupCluster(IGrainFactory grains, TimeProvider time, CancellationToken cancellationToken) : IBackupCluster
{
    private readonly string _job = Guid.NewGuid().ToString("N");

    public async Task<IReadOnlyList<string>> FindWithdrawnAsync() =>
        (await CallAsync(grains.GetGrain<ISurveyGrain>(0).GetReport(), "the cluster")).WithdrawnGroups;

    public Task<BackupSite> DescribeAsync() => CallAsync(grains.GetGrain<ISurveyGrain>(0).DescribeForBackup(), "the cluster");

    public IBackupSilo Silo(string address) => new RemoteBackupSilo(grains, address, _job, time, cancellationToken);

    public Task<GroupStanding?> FindAsync(string group) => CallAsync(grains.GetControl(group).GetStanding(), $"group '{group}'");

    public Task<RestoreMark> BeginAsync(RestoreOrder order) =>
        CallAsync(grains.GetDirectory().BeginRestore(order), $"group '{order.Group.Name}'");

    public Task<RestoreProgress> FollowAsync(string group, RestoreMark mark) =>
        CallAsync(grains.GetControl(group).FollowRestore(mark.Identity), $"group '{group}'");

    public Task ReleaseAsync(string group, RestoreMark mark) =>
        CallAsync(GrainCall.WithResult(grains.GetControl(group).ReleaseEarlier(mark.Identity)), $"group '{group}'");

    private Task<T> CallAsync<T>(Task<T> call, string whom) => GrainCall.Run(call, whom, time, cancellationToken);
}
