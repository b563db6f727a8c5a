namespace RaftOrleans.Grains;

/// <summary>Calls the <see cref="BackupGrain"/> of a silo.</summary>
internal sealed class RemoteBackupSilo(IGrainFactory grains, string address, string job, CancellationToken cancellationToken) : IBackupSilo
{
    private readonly IBackupGrain _grain = grains.GetGrain<IBackupGrain>($"{address}/{job}");
    private readonly string _whom = $"the silo at {address}";

    public Task<CutResult> CutAsync(CutRequest request) => GrainCall.Run(_grain.Cut(request), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task<string[]> PrepareAsync(int attempt, string[] groups) => GrainCall.Run(_grain.Prepare(attempt, groups), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task HoldAsync(int attempt, TimeSpan time) => GrainCall.Run(_grain.Hold(attempt, time), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task<CutGroup[]> ReleaseAsync(int attempt) => GrainCall.Run(_grain.Release(attempt), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset) => GrainCall.Run(_grain.Read(group, offset), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task<bool> IsEmptyAsync(string group, string machine) => GrainCall.Run(_grain.IsEmpty(group, machine), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task KeepAsync() => GrainCall.Run(_grain.Keep(), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task BuildAsync(StateOrder order) => GrainCall.Run(_grain.Build(order), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task UploadAsync(int build, ReadOnlyMemory<byte> piece) => GrainCall.Run(_grain.Upload(build, piece), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task AddAsync(int build) => GrainCall.Run(_grain.Add(build), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task SeedAsync(int build, RestoreMark? mark) => GrainCall.Run(_grain.Seed(build, mark), _whom, cancellationToken, Timeout.InfiniteTimeSpan);

    public Task EndAsync() => GrainCall.Run(_grain.End(), _whom, CancellationToken.None, Timeout.InfiniteTimeSpan);
}
