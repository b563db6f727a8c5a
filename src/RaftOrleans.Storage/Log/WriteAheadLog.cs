using System.Collections.Concurrent;
using System.Diagnostics;

namespace RaftOrleans.Storage;

/// <summary>
/// The write-ahead log of a directory for the nodes of a process. One thread writes. Changes that arrive while it synchronises go to the
/// disk together, with one synchronisation for all (group commit).
/// </summary>
/// <remarks>After a failure the disk's content is unknown: owners lose their streams, and the next opening reads the files again.</remarks>
public sealed partial class WriteAheadLog : IDisposable
{
    /// <summary>After this time without a write the log protects the last one.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromMilliseconds(20);

    /// <summary>From this size on, in bytes, a snapshot delays other work.</summary>
    private const int LargeSnapshot = 1 << 20;

    private readonly Lock _gate = new();
    private readonly Lock _snapshotGate = new();

    /// <summary>Finished snapshot files that no change refers to yet, by number, with the stream and its opening.</summary>
    private readonly ConcurrentDictionary<long, (string Stream, long Claim)> _unclaimedSnapshots = new();
    private readonly AutoResetEvent _arrived = new(false);
    private readonly IStorageFiles _files;
    private readonly WriteAheadLogOptions _options;
    private readonly Thread _writer;
    private readonly Companions _companions = new();
    private readonly Func<int> _countWaiting;
    private List<Request> _waiting = [];
    private List<Request> _taken = [];
    private int _waitingCount;
    private SegmentedLog? _log;
    private long _syncedAt = Stopwatch.GetTimestamp();
    private long _lastSnapshot;
    private long _durableFrame;
    private long _lastClaim;
    private long _largestSnapshot;
    private bool _isClosing;

    private WriteAheadLog(IStorageFiles files, WriteAheadLogOptions options, bool replacesDamaged)
    {
        _files = files;
        _options = options;
        _countWaiting = () => Volatile.Read(ref _waitingCount);
        try
        {
            _log = Read();
        }
        catch (StorageDamagedException damage) when (replacesDamaged && !damage.IsNewerFormat)
        {
            DamagedLog.SetAside(files);
            (_log, EarlierDamage) = (Read(), damage.Message);
        }

        (Id, FrameAtOpening) = (_log.Id, _log.LastSequence);
        Stores = new StateStores(memory => StateEngines.Load(new EngineSetup(StoreDirectory, memory, IsReadOnly: false))) { FindRefusal = FindForeignFiles };
        (files as OwnFiles)?.Claim(Id);
        _writer = new Thread(Write) { Name = "raft write-ahead log", IsBackground = true };
        _writer.UnsafeStart();
    }

    /// <summary>The path of the directory.</summary>
    public string Path => _files.Path;

    /// <summary>The identity of the log. Every new log has another one, and a copy of the directory the same.</summary>
    public Guid Id { get; }

    /// <summary>Whether a lock keeps other processes out, which would destroy the data. Some file systems have no locks.</summary>
    public bool IsLocked { get; private init; }

    /// <summary>The options of the log.</summary>
    public WriteAheadLogOptions Options => _options;

    /// <summary>See <see cref="LogRuns"/>.</summary>
    internal long FrameAtOpening { get; }

    /// <summary>Whether snapshots and stores get a <see cref="CopyLabel"/> with their life, which earlier releases cannot read.</summary>
    internal Func<bool> WritesLabels { get; set; } = static () => false;

    internal IStorageFiles Files => _files;

    /// <summary>The size of the largest file that this process has written or read.</summary>
    internal long LargestFileBytes => Math.Max(_options.SegmentBytes, Volatile.Read(ref _largestSnapshot));

    /// <summary>The damage of the log that this one has replaced when it was opened, or null.</summary>
    internal string? EarlierDamage { get; }

    /// <summary>Takes possession of a directory, creates it if it is missing, and reads its content.</summary>
    /// <exception cref="StorageInUseException">Another process owns the directory.</exception>
    /// <exception cref="StorageDamagedException">The log is damaged; the message says where.</exception>
    /// <exception cref="IOException">The directory cannot be read or written.</exception>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    public static WriteAheadLog Open(string directory, WriteAheadLogOptions? options = null) => Open(directory, options, replacesDamaged: false);

    /// <param name="replacesDamaged">Whether a damaged log is set aside, and an empty one begins.</param>
    internal static WriteAheadLog Open(string directory, WriteAheadLogOptions? options, bool replacesDamaged)
    {
        DirectoryFiles files = DirectoryFiles.Take(directory);
        return Open(new OwnFiles(files), options, files.IsLocked, replacesDamaged);
    }

    /// <summary>Opens a log in any files, which are disposed with it.</summary>
    internal static WriteAheadLog Open(IStorageFiles files, WriteAheadLogOptions? options = null, bool isLocked = true, bool replacesDamaged = false)
    {
        try
        {
            return new WriteAheadLog(files, options ?? new WriteAheadLogOptions(), replacesDamaged) { IsLocked = isLocked };
        }
        catch
        {
            files.Dispose();
            throw;
        }
    }

    /// <summary>Finishes all requests, makes everything durable, and closes the log.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isClosing)
            {
                return;
            }

            _isClosing = true;
        }

        _arrived.Set();
        _writer.Join();
        Stores.Dispose();
        _files.Dispose();
        _arrived.Dispose();
    }

    /// <summary>Whether the log has never been written to.</summary>
    public Task<bool> IsEmptyAsync() => AskAsync(static files => files.Streams.Count == 0);

    /// <summary>Measures the disk for some time with small synchronised writes to another file. Returns how long each took.</summary>
    /// <exception cref="IOException">The disk cannot be written to.</exception>
    public Task<IReadOnlyList<TimeSpan>> MeasureSyncsAsync(TimeSpan time) => Task.Run(() => SyncProbe.Measure(_files, time));

    /// <summary>
    /// Runs a function on the writing thread and writes its changes, which are then as durable as <see cref="WriteAheadLogOptions.Fsync"/>
    /// says. It must not throw after the first change.
    /// </summary>
    internal Task<T> AskAsync<T>(Func<SegmentedLog, T> stage)
    {
        Request<T> request = new(stage);
        bool mustWake;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosing, this);
            _waiting.Add(request);
            _waitingCount = _waiting.Count;
            mustWake = _waitingCount == 1;
        }

        if (mustWake)
        {
            _arrived.Set();
        }

        return request.Answer;
    }

    /// <summary>Looks whether the directory now holds other files than the log has opened. All writes fail from then on.</summary>
    /// <returns>The finding with its remedy, or null.</returns>
    internal string? FindForeignFiles() => (_files as OwnFiles)?.FindRefusal();

    /// <summary>A number for the opening of a stream.</summary>
    internal long NewClaim() => Interlocked.Increment(ref _lastClaim);

    private SegmentedLog Read()
    {
        SegmentedLog log = SegmentedLog.Open(_files, _options);
        log.Remover = new FileRemover(_files);

        // A snapshot may be written while the log is read again. Its number is taken.
        NoteProgress(log);
        return log;
    }

    private void Write()
    {
        while (AwaitWaiting())
        {
            _companions.Await(_countWaiting);
            lock (_gate)
            {
                (_waiting, _taken) = (_taken, _waiting);
                _waitingCount = 0;
            }

            Handle(_taken);
            _taken.Clear();
        }

        try
        {
            _log?.Close();
        }
        catch (IOException)
        {
            // Every acknowledged write was durable before.
            _log?.Dispose();
        }
    }

    /// <summary>Waits for requests. Returns false when the log is closed and everything is done.</summary>
    private bool AwaitWaiting()
    {
        while (true)
        {
            lock (_gate)
            {
                if (_waiting.Count > 0 || _isClosing)
                {
                    return _waiting.Count > 0;
                }
            }

            if (!_arrived.WaitOne(_log is { IsVouched: false } ? Idle : TimeUntilSync()))
            {
                SyncWhereDue();
                Guarded(log => log.Vouch());
            }
        }
    }

    /// <summary>The time until the next synchronisation with <see cref="FsyncPolicy.Interval"/>.</summary>
    private TimeSpan TimeUntilSync()
    {
        if (_options.Fsync != FsyncPolicy.Interval || _log is not { IsUnsynced: true })
        {
            return Timeout.InfiniteTimeSpan;
        }

        TimeSpan left = _options.FsyncInterval - Stopwatch.GetElapsedTime(_syncedAt);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private void SyncWhereDue()
    {
        if (TimeUntilSync() == TimeSpan.Zero)
        {
            Guarded(log => log.Sync());
            _syncedAt = Stopwatch.GetTimestamp();
        }
    }

    private void Handle(List<Request> requests)
    {
        long start = Stopwatch.GetTimestamp();
        Exception? failure = Guarded(log =>
        {
            foreach (Request request in requests)
            {
                request.Stage(log);
            }

            log.Commit();
            NoteProgress(log);
        });
        _companions.Learn(requests.Count, _countWaiting(), Stopwatch.GetElapsedTime(start));

        using (FollowUps.Gather())
        {
            // The last requests came from followers, for which the leader waits.
            for (int i = requests.Count - 1; i >= 0; i--)
            {
                requests[i].Complete(failure);
            }
        }

        SyncWhereDue();
        if (failure is null)
        {
            Guarded(log => log.Prepare());
        }
    }

    /// <summary>Runs an action on the log, which is read again if it has failed before. Returns the failure, or null.</summary>
    private Exception? Guarded(Action<SegmentedLog> action)
    {
        try
        {
            _log ??= Read();
            action(_log);
            return null;
        }
        catch (Exception failure)
        {
            _log?.Dispose();
            _log = null;
            return failure is StorageDamagedException ? failure : new StorageFailedException($"{Path}: {failure.Message}", failure);
        }
    }

    private abstract class Request
    {
        public abstract void Stage(SegmentedLog log);

        public abstract void Complete(Exception? failure);
    }

    private sealed class Request<T>(Func<SegmentedLog, T> stage) : Request
    {
        private readonly TaskCompletionSource<T> _answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private T _result = default!;
        private Exception? _refusal;

        public Task<T> Answer => _answer.Task;

        public override void Stage(SegmentedLog log)
        {
            try
            {
                _result = stage(log);
            }
            catch (Exception refusal) when (refusal is StorageTakenException or StorageFailedException)
            {
                _refusal = refusal;
            }
        }

        public override void Complete(Exception? failure)
        {
            if ((_refusal ?? failure) is { } error)
            {
                _answer.SetException(error);
            }
            else
            {
                _answer.SetResult(_result);
            }
        }
    }
}
