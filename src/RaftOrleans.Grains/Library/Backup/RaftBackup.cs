namespace RaftOrleans.Grains;

/// <summary>Runs a <see cref="BackupJob"/> or a <see cref="RestoreJob"/> in the caller's process, off the scheduler of a grain that may have called.</summary>
internal sealed class RaftBackup(IGrainFactory grains, [Clock] TimeProvider time) : IRaftBackup
{
    private IProgress<string>? Progress { get; init; }

    public IRaftBackup WithProgress(IProgress<string> progress) => new RaftBackup(grains, time) { Progress = progress ?? throw new ArgumentNullException(nameof(progress)) };

    public Task<BackupInfo> SaveAsync(string path, CancellationToken cancellationToken = default) =>
        WholeFile.WriteAsync(path, file => SaveAsync(file, () => file.SetLength(file.Position = 0), cancellationToken));

    public Task<BackupInfo> SaveToStreamAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return SaveAsync(destination, restart: null, cancellationToken);
    }

    public async Task<RestoreResult> RestoreAsync(string path, RestoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        await using FileStream file = File.OpenRead(path);
        return await RestoreFromStreamAsync(file, options, cancellationToken);
    }

    public Task<RestoreResult> RestoreFromStreamAsync(Stream source, RestoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(source);
        return Task.Run(() => NewRestore(cancellationToken).RunAsync(source, options ?? new RestoreOptions()), cancellationToken);
    }

    public async Task<IReadOnlyList<string>> UndoRestoreAsync(CancellationToken cancellationToken = default) =>
        await Task.Run(NewRestore(cancellationToken).UndoAsync, cancellationToken);

    private RestoreJob NewRestore(CancellationToken cancellationToken) =>
        new(new GrainBackupCluster(grains, time, cancellationToken), Guid.NewGuid(), time, BackupRules.Correct, cancellationToken) { Progress = new(Progress) };

    private Task<BackupInfo> SaveAsync(Stream output, Action? restart, CancellationToken cancellationToken) => Task.Run(
        () => new BackupJob(new GrainBackupCluster(grains, time, cancellationToken), time, cancellationToken) { Progress = new(Progress) }
            .SaveAsync(Guid.NewGuid(), output, restart),
        cancellationToken);
}
