namespace RaftOrleans.Storage;

/// <summary>Deletes large files beside the thread of the log. Deleting 100 MB takes as long as hundreds of syncs. For one thread.</summary>
/// <remarks>The files count no more, so one that stays behind after a failure or a crash is deleted when the log is next opened.</remarks>
internal sealed class FileRemover(IStorageFiles files)
{
    public const int LargeBytes = 1 << 20;

    private Task _removing = Task.CompletedTask;

    public void Delete(string name, long bytes)
    {
        if (bytes < LargeBytes)
        {
            files.Delete(name);
        }
        else
        {
            _removing = _removing.ContinueWith(_ => files.Delete(name), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    /// <summary>Waits until no file is being deleted.</summary>
    public void Wait() => _removing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
}
