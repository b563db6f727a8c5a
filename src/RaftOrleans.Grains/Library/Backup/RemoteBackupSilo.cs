namespace RaftOrleans.Grains;

/// <summary>Calls the <see cref="BackupGrain"/> of a silo.</summary>
internal sealed class RemoteBackupSilo(IGrainFactory grains, string address, string job, TimeProvider time, CancellationToken cancellationToken) : IBackupSilo
{
    private readonly IBackupGrain _grain = grains.GetGrain<IBackupGrain>($"{address}/{job}");
    private readonly string _whom = $"the silo at {address}";

    public Task<CutResult> CutAsync(CutRequest request) => AwaitAsync(_grain.Cut(request));

    public Task<string[]> PrepareAsync(int attempt, string[] groups) => AwaitAsync(_grain.Prepare(attempt, groups));

    public Task HoldAsync(int attempt, TimeSpan time) => AwaitAsync(_grain.Hold(attempt, time));

    public Task<CutGroup[]> ReleaseAsync(int attempt) => AwaitAsync(_grain.Release(attempt));

    public Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset) => AwaitAsync(_grain.Read(group, offset));

    public Task<bool> IsEmptyAsync(string group, string machine) => AwaitAsync(_grain.IsEmpty(group, machine));

    public Task KeepAsync() => AwaitAsync(_grain.Keep());

    public Task BuildAsync(StateOrder order) => AwaitAsync(_grain.Build(order));

    public Task UploadAsync(int build, ReadOnlyMemory<byte> piece) => AwaitAsync(_grain.Upload(build, piece));

    public Task AddAsync(int build) => AwaitLongAsync(AwaitAsync(_grain.Add(build)));

    public Task SeedAsync(int build, RestoreMark mark) => AwaitLongAsync(AwaitAsync(_grain.Seed(build, mark)));

    public Task<StateWeight> WeighAsync(int build) => AwaitLongAsync(AwaitAsync(_grain.Weigh(build)));

    public Task<SiloRoom> MeasureAsync(string[] groups) => AwaitAsync(_grain.Measure(groups));

    public Task<EarlierCopy?> OpenEarlierAsync(int search, string group, NodeId member) => AwaitLongAsync(AwaitAsync(_grain.OpenEarlier(search, group, member)));

    public Task ForgetAsync(string[] groups, string[]? grainTypes) => AwaitAsync(_grain.Forget(groups, grainTypes));

    public Task EndAsync() => GrainCall.Run(_grain.End(), _whom, time, CancellationToken.None, Timeout.InfiniteTimeSpan);

    /// <remarks>Orleans times each call out.</remarks>
    private Task<T> AwaitAsync<T>(Task<T> call) => GrainCall.Run(call, _whom, time, cancellationToken, Timeout.InfiniteTimeSpan);

    private Task AwaitAsync(Task call) => GrainCall.Run(call, _whom, time, cancellationToken, Timeout.InfiniteTimeSpan);

    private async Task<T> AwaitLongAsync<T>(Task<T> call)
    {
        await AwaitLongAsync((Task)call);
        return await call;
    }

    private Task AwaitLongAsync(Task call) => LongCall.AwaitAsync(call, () => AwaitAsync(_grain.IsWorking()), _whom, time);
}
