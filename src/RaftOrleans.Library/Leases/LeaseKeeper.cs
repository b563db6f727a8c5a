namespace RaftOrleans.Library;

/// <summary>Keeps this silo's lease on the activations that it has registered, and watches the leases of the others. Thread-safe.</summary>
/// <remarks>
/// <para>
/// A lease is a document that its silo writes again and again. If the writes stop, another silo writes a doubt in place of the last one. The
/// lease is over when a silo has seen that doubt for the lease's whole length. So the owner may count from the start of any write that
/// succeeds, and of any linearizable read that shows no doubt. No clocks are compared, only times that each silo measures itself.
/// </para>
/// <para>
/// Reads need no disk, and a doubt fails if a write is ahead of it in the log, committed or not. Slow and stalled disks therefore end no lease.
/// For a slow network, the owner names a longer lease in its writes. While it registers nothing, it writes less often and says so. That
/// only delays a doubt, and only as long as the others hear the silo.
/// </para>
/// </remarks>
internal sealed class LeaseKeeper : IDisposable
{
    private const int WritesPerLease = 5;
    private const int LooksPerLease = 20;

    /// <summary>A lease lasts at least this many reads or writes. Two of them fit between the start of one and the answer to the next.</summary>
    private const int CallsPerLease = 4;

    private readonly DocumentClient _group;
    private readonly ISiloList _silos;
    private readonly TimeProvider _time;
    private readonly LeaseOptions _options;
    private readonly string _name;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stop = new();
    private readonly LatencyGauge _reads = new();
    private readonly LatencyGauge _writes = new();
    private readonly Lock _lock = new();
    private Knowledge _known;
    private bool _isRevoked;
    private int _entries; // written since the last renewal began
    private int _looks; // in flight
    private TimeSpan _tickedAt;
    private TimeSpan _silentSince; // the latest answer to a look, or the end of a stall

    public LeaseKeeper(DocumentClient group, ISiloList silos, TimeProvider time, LeaseOptions options)
    {
        (_group, _silos, _time, _options, _name) = (group, silos, time, options, LeaseRecord.Prefix + silos.Self);
        Held = new HeldLease(time, options, WhyLate, MayPause, IsCutOff);
        Others = new OtherLeases(group, silos, () => Held.Now, options);
        _timer = time.CreateTimer(_ => Tick(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public HeldLease Held { get; }

    public OtherLeases Others { get; }

    /// <summary>The length that the next write asks for.</summary>
    public TimeSpan Length => _options.Duties.FollowsLatency()
        ? new[] { _options.Length, _reads.Usual * CallsPerLease, _writes.Usual * CallsPerLease }.Max()
        : _options.Length;

    private bool IsStalled => Held.Now - _tickedAt > _options.Length / 2;

    public void Start()
    {
        _timer.Change(TimeSpan.Zero, _options.Length / LooksPerLease);
        _ = WriteAlwaysAsync(_stop.Token);
    }

    /// <summary>A renewal soon follows each entry, so that a group which loses the entry also loses a renewal.</summary>
    public void NoteEntry() => Interlocked.Increment(ref _entries);

    /// <summary>Ends the lease for good. The activations must have ended.</summary>
    /// <param name="givesBack">Whether to spare the other silos the wait for the end of the lease.</param>
    public async Task StopAsync(bool givesBack)
    {
        Halt();
        _timer.Dispose();
        _ = Held.CloseAsync(reason: null);
        Others.Fail(new TimeoutException($"group '{_group.Client.Name}' did not answer before this silo stopped"));
        if (givesBack)
        {
            await WaitBrieflyAsync(GiveBackAsync());
        }
    }

    public void Dispose()
    {
        Halt();
        _timer.Dispose();
        Held.Dispose();
    }

    /// <summary>The source has no timer and needs no disposal, so a late answer may still use it.</summary>
    private void Halt() => _stop.Cancel();

    private async Task WriteAlwaysAsync(CancellationToken stop)
    {
        Renewal? last = null;
        while (!stop.IsCancellationRequested)
        {
            TimeSpan begun = Held.Now;
            if (last is null || IsDue(last))
            {
                last = null;
                await OtherLeases.TryAsync(async () => last = await WriteAsync(stop));
            }

            await OtherLeases.TryAsync(() => Task.Delay(HeldLease.ForTimer(begun + (_options.Length / WritesPerLease) - Held.Now), _time, stop));
        }
    }

    private bool IsDue(Renewal last) => !last.Record.IsIdle
        || Volatile.Read(ref _entries) > 0
        || !Held.HasTimeLeft
        || Known().Version != last.Version
        || Length != last.Record.Length
        || Held.Now - last.Sent >= last.Record.Share(1.0 / WritesPerLease);

    /// <summary>Replaces the latest version. The client repeats the write in its session, so a late answer still brings the next version.</summary>
    private async Task<Renewal> WriteAsync(CancellationToken stop)
    {
        bool isIdle = Interlocked.Exchange(ref _entries, 0) == 0;
        while (true)
        {
            (Knowledge known, TimeSpan length, TimeSpan sent) = (Known(), Length, Held.Now);
            Held.Announce(length);
            LeaseRecord record = new(length, IsDoubted: false, known.Version) { IsIdle = isIdle };
            DocumentOutcome written = await InTime(_group.PutAsync(_name, known.Version, record.Encode(), stop));
            _writes.Add(sent, Held.Now);
            if (written.IsDone)
            {
                if (Learn(known, written.Version, record))
                {
                    Held.Extend(sent, length, isLatest: true);
                }

                return new Renewal(record, written.Version, sent);
            }

            // Usually a look has shown already what is there instead.
            if (Known() == known)
            {
                Document found = await InTime(_group.FindAsync(_name, stop));
                Learn(known, found.Version, LeaseRecord.Read(found.Content.Span, length));
            }
        }
    }

    private void Tick()
    {
        Held.EndIfOver();
        bool hasRoom;
        lock (_lock)
        {
            _silentSince = IsStalled ? Held.Now : _silentSince;
            _tickedAt = Held.Now;
            hasRoom = _looks < LooksPerLease;
            _looks += hasRoom ? 1 : 0;
        }

        Others.FailIfSilent();
        if (hasRoom)
        {
            _ = LookAsync();
        }
    }

    /// <summary>Reads all leases. Several looks are in flight if the group answers slowly.</summary>
    private async Task LookAsync()
    {
        (Knowledge known, TimeSpan sent) = (Known(), Held.Now);
        try
        {
            List<Document> documents = await InTime(ListAsync());
            _reads.Add(sent, Held.Now);
            lock (_lock)
            {
                _silentSince = Held.Now;
            }

            LookAtOwn(documents, known, sent);
            Others.Note(documents, sent);
        }
        catch (Exception failure)
        {
            Others.Fail(failure);
        }
        finally
        {
            lock (_lock)
            {
                _looks--;
            }
        }
    }

    private async Task<List<Document>> ListAsync()
    {
        List<Document> documents = [];
        await foreach (Document document in _group.ListAsync(LeaseRecord.RevokedPrefix, LeaseRecord.EndOfNames))
        {
            documents.Add(document);
        }

        return documents;
    }

    private void LookAtOwn(List<Document> documents, Knowledge known, TimeSpan sent)
    {
        string revocation = LeaseRecord.RevokedPrefix + _silos.Self;
        if (documents.Exists(document => document.Name == revocation))
        {
            _ = ResignAsync();
            return;
        }

        Document own = documents.Find(document => document.Name == _name);
        LeaseRecord record = LeaseRecord.Read(own.Content.Span, _options.Length);
        if (Learn(known, own.Version, record) && own.Version > 0 && !record.IsDoubted)
        {
            Held.Extend(sent, record.Length, isLatest: false);
        }
    }

    /// <summary>Notes what an answer shows. A renewal below that of an earlier answer means that the group has lost its history.</summary>
    /// <param name="known">What was known when the call was sent.</param>
    /// <returns>Whether the answer may extend the lease.</returns>
    private bool Learn(Knowledge known, long version, LeaseRecord record)
    {
        Knowledge shown = new(known.History, version, record.IsDoubted ? record.Replaced : version);
        if (record.IsDoubted && version > Known().Version)
        {
            // Before the writer can know this version and replace it.
            Held.Doubted();
        }

        lock (_lock)
        {
            if (known.History != _known.History || _isRevoked)
            {
                return false;
            }

            if (shown.Renewal >= known.Renewal && shown.Version >= known.Version)
            {
                _known = version > _known.Version ? shown : _known;
                return true;
            }

            _known = shown with { History = known.History + 1 };
        }

        Held.EndIfOver();
        Held.End(LeaseEnd.Forgotten);
        return false;
    }

    private Knowledge Known()
    {
        lock (_lock)
        {
            return _known;
        }
    }

    /// <summary>A process that has stood still knows nothing of the time in between.</summary>
    private bool MayPause() => _options.Duties.PausesForElections() && WhyLate() != LeaseEnd.Stalled && _group.Client.ReachesMajority(_options.Length / 2);

    private bool IsCutOff()
    {
        bool reachesMajority = _group.Client.ReachesMajority(_options.Length / 2);
        lock (_lock)
        {
            TimeSpan silence = Held.Now - _silentSince;
            return !reachesMajority && !IsStalled && silence > _options.Length / 2 && silence > _options.LostAfter - _options.Length;
        }
    }

    private LeaseEnd WhyLate()
    {
        lock (_lock)
        {
            return IsStalled ? LeaseEnd.Stalled : _known.Version > _known.Renewal ? LeaseEnd.Doubted : LeaseEnd.Unanswered;
        }
    }

    private async Task ResignAsync()
    {
        lock (_lock)
        {
            if (_isRevoked)
            {
                return;
            }

            _isRevoked = true;
        }

        Halt();

        // Calls get as much time to finish as at the end of a lease.
        await WaitBrieflyAsync(Held.CloseAsync(LeaseEnd.Revoked));
        await GiveBackAsync();
    }

    private Task<bool> GiveBackAsync() => OtherLeases.TryAsync(() => _group.DeleteAsync(_name, DocumentCommand.AnyVersion));

    private Task<bool> WaitBrieflyAsync(Task task) => OtherLeases.TryAsync(() => task.WaitAsync(_options.Length / WritesPerLease, _time));

    private Task<T> InTime<T>(Task<T> call) => _options.Duties.KeepsWaiting() ? call : call.WaitAsync(_options.Length / WritesPerLease, _time);

    private sealed record Renewal(LeaseRecord Record, long Version, TimeSpan Sent);

    /// <param name="History">How often the group has lost the lease. Answers to calls from before that say nothing.</param>
    /// <param name="Version">The highest version of the lease that an answer has named.</param>
    /// <param name="Renewal">The version of this silo's last write up to that one. It is lower if the lease is doubted.</param>
    private readonly record struct Knowledge(int History, long Version, long Renewal);
}
