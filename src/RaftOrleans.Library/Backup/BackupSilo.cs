namespace RaftOrleans.Library;

/// <summary>What <see cref="BackupSilo"/> needs from its silo.</summary>
internal interface IBackupHost
{
    string Name { get; }

    TimeProvider Time { get; }

    IBackupSilo Peer(string address);

    Task<IReadOnlyList<CutLeader>> FindLeadersAsync(IReadOnlySet<string> groups);

    /// <summary>A stream of the bytes of an image, which are produced as they are read.</summary>
    Stream Open(GroupImage image);

    IStateMachine Create(string machine);

    /// <summary>A place on the disk for the images of a group; null if its state is in memory on this silo. The caller disposes it if it can.</summary>
    IStateHome? OpenScratch(StateOrder order) => null;

    /// <summary>Runs long work where it delays no node.</summary>
    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Writes a snapshot to the disk of the seed unless that has a log, and restarts the node.</summary>
    /// <exception cref="LabException">The seed is not on this silo, or its disk has failed.</exception>
    Task SeedAsync(string group, RestoreMark mark, Snapshot snapshot);

    Task<SiloRoom> MeasureAsync(string[] groups);

    /// <inheritdoc cref="IBackupSilo.ForgetAsync"/>
    Task ForgetAsync(string[] groups, string[]? grainTypes);

    /// <summary>The disk of a member, also if it is set aside; empty if the silo has none.</summary>
    /// <exception cref="LabException">It cannot be read.</exception>
    Task<PersistentState> ReadEarlierAsync(string group, NodeId member);
}

/// <summary>What one backup or restore keeps on one silo: the images of a cut, or the state of one group that is being built. Calls come one turn at a time.</summary>
/// <remarks>A call that was given up may arrive after later ones, so each names its attempt or its build.</remarks>
internal sealed class BackupSilo(IBackupHost host, BackupRules rules) : IBackupSilo
{
    /// <summary>Larger arrays go to the large object heap, which only a full collection frees. A silo then grows by as much as it saves.</summary>
    private const int MaxPieceBytes = 80_000;

    private readonly Dictionary<string, GroupImage> _images = new(StringComparer.Ordinal);
    private SiloCut? _cut;
    private Reading? _reading;
    private int _lastAttempt;
    private int _lastBuild;
    private Build? _build;

    public Task<CutResult> CutAsync(CutRequest request) => ClusterCut.RunAsync(request, name => host.Peer(request.Silos[name]), host.Time);

    public async Task<string[]> PrepareAsync(int attempt, string[] groups)
    {
        IReadOnlyList<CutLeader> leaders = await host.FindLeadersAsync(groups.ToHashSet(StringComparer.Ordinal));
        (_cut, _lastAttempt) = attempt > _lastAttempt ? (new SiloCut(attempt, leaders, host.Time, rules), attempt) : throw Forgotten();
        _images.Clear();
        return [.. leaders.Select(static leader => leader.Group.Name)];
    }

    public async Task HoldAsync(int attempt, TimeSpan time) => await CutOf(attempt).HoldAsync(time);

    public async Task<CutGroup[]> ReleaseAsync(int attempt)
    {
        List<(CutLeader Leader, GroupImage Image)> taken = await CutOf(attempt).ReleaseAsync();
        _ = CutOf(attempt);
        taken.ForEach(one => _images[one.Leader.Group.Name] = one.Image);
        return [.. taken.Select(one =>
            new CutGroup(one.Leader.Group, host.Name, one.Image.Last.Index) { Bytes = one.Image.EstimatedBytes, Life = one.Leader.Life })];
    }

    public async Task<ReadOnlyMemory<byte>> ReadAsync(string group, long offset)
    {
        if (offset == 0 && _images.Remove(group, out GroupImage? image))
        {
            await StopReadingAsync();
            _reading = new Reading(group, host.Open(image));
        }

        Reading reading = _reading is { } current && (current.Group, current.Offset) == (group, offset) ? current : throw Forgotten();
        byte[] piece = new byte[Math.Clamp(offset, 1 << 12, MaxPieceBytes)];
        int length = await reading.Bytes.ReadAtLeastAsync(piece, piece.Length, throwOnEndOfStream: false);
        reading.Offset += length;
        return piece.AsMemory(0, length);
    }

    public async Task<bool> IsEmptyAsync(string group, string machine)
    {
        GroupImage image = _images.GetValueOrDefault(group) ?? throw Forgotten();
        return await WorkAsync(group, image.Snapshot?.Documents?.View.Stored is not null, () => EmptyGroups.IsEmpty(image, () => host.Create(machine)));
    }

    public Task KeepAsync() => Task.CompletedTask;

    public Task BuildAsync(StateOrder order)
    {
        _lastBuild = order.Number > _lastBuild ? order.Number : throw Forgotten();
        _build?.Lifetime?.Dispose();
        _build = new Build(order, new RestoredState(order, host.Create, rules), host.OpenScratch(order));
        return Task.CompletedTask;
    }

    public Task UploadAsync(int build, ReadOnlyMemory<byte> piece)
    {
        Build own = BuildOf(build);
        ImageUpload upload = own.Upload;
        return upload.UsesDisk ? WorkAsync(own, Add) : Task.FromResult(Add());

        bool Add()
        {
            upload.Add(piece);
            return true;
        }
    }

    public async Task AddAsync(int build)
    {
        Build own = BuildOf(build);
        ImageUpload image = own.TakeUpload();
        await WorkAsync(own, () => own.State.Add(image.End()));
    }

    public async Task SeedAsync(int build, RestoreMark mark)
    {
        Build own = TakeBuild(build);
        using IDisposable? scratch = own.Lifetime;
        Snapshot snapshot = await WorkAsync(own, () => own.State.ToSnapshot(Membership.Of(mark.Members)));
        await host.SeedAsync(own.Order.Group, mark, snapshot);
    }

    public async Task<StateWeight> WeighAsync(int build)
    {
        Build own = TakeBuild(build);
        using IDisposable? scratch = own.Lifetime;
        return await WorkAsync(own, own.State.Weigh);
    }

    public Task<SiloRoom> MeasureAsync(string[] groups) => host.MeasureAsync(groups);

    public Task ForgetAsync(string[] groups, string[]? grainTypes) => host.ForgetAsync(groups, grainTypes);

    public async Task<EarlierCopy?> OpenEarlierAsync(int search, string group, NodeId member)
    {
        if (search > _lastAttempt)
        {
            _lastAttempt = search;
            _images.Clear();
        }

        (GroupImage image, string name) = (GroupImage.Of(await host.ReadEarlierAsync(group, member)), $"{group}/{member}");
        _images[name] = search == _lastAttempt ? image : throw Forgotten();
        return image.Last.Index == 0 ? null : new EarlierCopy(host.Name, name, image.Last.Index, image.Last.Term);
    }

    public Task EndAsync()
    {
        _build?.Lifetime?.Dispose();
        (_cut, _build) = (null, null);
        _images.Clear();
        return StopReadingAsync();
    }

    private Task<T> WorkAsync<T>(Build build, Func<T> work) => WorkAsync(build.Order.Group, build.Scratch is not null, work);

    private async Task<T> WorkAsync<T>(string group, bool usesDisk, Func<T> work)
    {
        try
        {
            return await host.RunAsync(work);
        }
        catch (Exception failure)
        {
            // The state machine of an application may throw anything. A store reports bad bytes in two ways, and else its disk has failed.
            throw new LabException(
                failure is OutOfMemoryException || (usesDisk && failure is not (InvalidDataException or FormatException)) ? LabFailure.Unavailable : LabFailure.Invalid,
                Diagnostic.Because($"silo '{host.Name}' cannot load the state of group '{group}'", failure.Message),
                failure);
        }
    }

    private Task StopReadingAsync()
    {
        (Reading? reading, _reading) = (_reading, null);
        return reading?.Bytes.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }

    private SiloCut CutOf(int attempt) => _cut?.Attempt == attempt ? _cut : throw Forgotten();

    private Build BuildOf(int number) => _build?.Order.Number == number ? _build : throw Forgotten();

    private Build TakeBuild(int number)
    {
        (Build build, _build) = (BuildOf(number), null);
        return build;
    }

    private LabException Forgotten() => new(LabFailure.Unavailable, $"silo '{host.Name}' has restarted, or has given this step up");

    private sealed record Build(StateOrder Order, RestoredState State, IStateHome? Scratch)
    {
        public ImageUpload Upload { get; private set; } = new(Scratch);

        /// <summary>Keeps the scratch stores.</summary>
        public IDisposable? Lifetime => Scratch as IDisposable;

        public ImageUpload TakeUpload()
        {
            (ImageUpload taken, Upload) = (Upload, new ImageUpload(Scratch));
            return taken;
        }
    }

    private sealed record Reading(string Group, Stream Bytes)
    {
        public long Offset { get; set; }
    }
}
