namespace RaftOrleans.Storage;

/// <summary>
/// A write-ahead log of many streams in files of bounded size. All staged changes go to the disk as one frame with one synchronisation. For
/// one thread; after a failure only <see cref="Dispose"/> may be called.
/// </summary>
/// <remarks>
/// <para>Every opening starts a new file, so the remains of a crash at the end of the last one are never overwritten. A file is filled with
/// zeros before it is used: overwriting a block changes no records of the file system, so it is synchronised faster. The next file is
/// filled little by little while the current one fills up, unless the frames are large.</para>
/// <para>Files are deleted from the front. If a few idle streams keep the first file while the log has grown to several times the live
/// data, these streams are written again as a whole.</para>
/// </remarks>
internal sealed partial class SegmentedLog : IDisposable
{
    private readonly IStorageFiles _files;
    private readonly WriteAheadLogOptions _options;
    private readonly Guid _log;
    private readonly Dictionary<string, StreamState> _streams = new(StringComparer.Ordinal);

    // ---- The current file -------------------------------------------------------------------------------------------
    private IStorageFile _file = null!;
    private int _segment; // its number
    private long _offset; // of the next frame
    private long _lastOffset; // of the last frame
    private long _length; // as it was created
    private long _changeFrames; // how many of its frames have changes

    // ---- The other files --------------------------------------------------------------------------------------------
    private readonly SortedDictionary<int, long> _closed = []; // length of each closed file, by number
    private int _firstSegment; // the first file that still counts
    private IStorageFile? _next; // the file that comes next, while it is filled with zeros
    private long _nextLength;
    private bool _hasBegun; // whether a file was begun since the last search for files to delete

    // ---- Frames, by number ------------------------------------------------------------------------------------------
    private readonly FrameWriter _frame = new(); // the changes that are staged
    private readonly FrameWriter _small = new(); // for all other frames
    private long _sequence; // the last one written
    private long _lastChange; // the last one with changes
    private long _durable; // up to here all are durable
    private long _vouched; // up to here a frame on the disk says that all are durable
    private long _end; // this one must exist when the log is opened next

    // ---- Snapshots that a newer one replaces ------------------------------------------------------------------------
    private readonly List<SnapshotReference> _stagedAbandoned = []; // once the staged frame is durable
    private readonly List<SnapshotReference> _abandoned = []; // once everything written is durable

    private SegmentedLog(IStorageFiles files, WriteAheadLogOptions options, LogRecovery recovery)
    {
        _files = files;
        _options = options;
        _log = recovery.Log ?? Guid.NewGuid();
        foreach ((string name, StreamState stream) in recovery.Streams)
        {
            _streams.Add(name, stream);
        }

        Recovery = recovery;
    }

    /// <summary>Whether a frame says that all durable changes are durable, or there is no room for such a frame.</summary>
    public bool IsVouched => _vouched >= Math.Min(_durable, _lastChange) || _offset + FrameHeader.Size > _length;

    public LogRecovery Recovery { get; }

    /// <summary>Deletes the files that count no more; null to do it on this thread.</summary>
    public FileRemover? Remover { get; set; }

    public Guid Id => _log;

    public bool IsUnsynced => _durable < _sequence;

    /// <summary>The number of the last frame. It only grows during the life of the log.</summary>
    public long LastSequence => _sequence;

    public IReadOnlyCollection<string> Streams => _streams.Keys;

    /// <summary>The highest number of a snapshot file when the log was opened; 0 for none.</summary>
    public long LastSnapshot { get; private set; }

    /// <summary>The last file that would count after a crash.</summary>
    public int DurableSegment { get; private set; }

    public long DurableSequence => _durable;

    public long Syncs { get; private set; }

    /// <summary>Reads the log and prepares it for writing.</summary>
    /// <exception cref="StorageDamagedException">The log is damaged.</exception>
    /// <exception cref="IOException">A file cannot be read or written.</exception>
    public static SegmentedLog Open(IStorageFiles files, WriteAheadLogOptions options)
    {
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(options);
        if (options.Validate() is [var error, ..])
        {
            throw new ArgumentException(error, nameof(options));
        }

        SegmentedLog log = new(files, options, LogRecovery.Run(files));
        try
        {
            log.Resume();
            return log;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    public StreamState? Find(string name) => _streams.GetValueOrDefault(name);

    /// <summary>Adds a change to the next frame. It is visible here at once, and on the disk after <see cref="Commit"/>.</summary>
    public void Stage(StreamChange change)
    {
        StreamChangeCodec.Write(change, _frame);
        Abandon(_streams.GetValueOrDefault(change.Stream)?.Head.Snapshot, change.IsRemoval ? null : change.Head.Snapshot);

        // The frame may go to a later file. Then this one is kept longer than needed, which does no harm.
        change.ApplyTo(_streams, _segment);
    }

    /// <summary>Gives a stream another name in the next frame, with its snapshot. It replaces a stream of that name.</summary>
    public void StageMove(StreamState stream, string name)
    {
        Stage(stream.ToWhole() with { Stream = name });
        StreamChange removal = new(stream.Name, stream.Head) { IsRemoval = true };
        StreamChangeCodec.Write(removal, _frame);
        removal.ApplyTo(_streams, _segment);
    }

    /// <summary>Writes the staged changes as one frame, and makes it durable if the policy says so.</summary>
    /// <exception cref="IOException">The write failed, and the content of the disk is unknown.</exception>
    public void Commit()
    {
        if (!_frame.IsEmpty)
        {
            WriteChanges();
            if (_options.Fsync == FsyncPolicy.Batch)
            {
                Sync();
            }
        }

        Reclaim();
    }

    public void Sync()
    {
        if (IsUnsynced)
        {
            _file.Sync();
            Syncs++;
            (_durable, DurableSegment) = (_sequence, _segment);
        }

        DeleteAbandoned();
    }

    /// <summary>
    /// Writes a frame that says that all frames before are durable. Later damage to them can then be distinguished from a crash. The frame
    /// itself need not be durable, so this is called when there is nothing else to do.
    /// </summary>
    public void Vouch()
    {
        if (!IsVouched)
        {
            Write(_small, LogFrameKind.Mark);
        }
    }

    /// <summary>Closes the files. Everything written is durable then, whatever the policy.</summary>
    public void Close()
    {
        Sync();
        Vouch();
        Sync();
        WriteEnd();
        Dispose();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Remover?.Wait();
        _file?.Dispose();
        _next?.Dispose();
    }
}
