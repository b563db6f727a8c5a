using System.Reflection.Metadata;

namespace RaftOrleans.Grains;

/// <content>Its disk.</content>
internal sealed partial class NodeProcess
{
    private StorageBatch _toWrite = new();
    private StorageBatch _spare = new();

    /// <summary>Writes that a lying disk has acknowledged and not written.</summary>
    private StorageBatch? _unwritten;
    private Task _storageWork = Task.CompletedTask;
    private Task _snapshotStorage = Task.CompletedTask;

    /// <summary>Completes, always well, when nothing of this process is under way to the disk.</summary>
    public Task StorageIdle => Task.WhenAll(_storageWork, _snapshotStorage);

    /// <summary>What a scenario or test puts on a new disk, or null.</summary>
    public PersistentState? InitialState { get; init; }

    protected override bool WritesSnapshotsBeside => true;

    private FileNodeStorage? Files => _storage as FileNodeStorage ?? (_storage as RememberedDisk)?.File;

    protected override void Write(StorageWrite write) => _toWrite.Add(write);

    protected override void Sync()
    {
        // A write that is done at once may have begun the next one.
        Task work = WriteAsync();
        _storageWork = work.IsCompleted ? _storageWork : work;
    }

    protected override void Prepare(Snapshot snapshot, Action prepared) => MindStorage(PrepareAsync(snapshot, prepared));

    private async Task OpenAsync(Task earlier)
    {
        try
        {
            await earlier;
            if (HasEnded)
            {
                return;
            }

            _environment.Disk.Check(null);
            Files?.LatestSnapshot = () => Core?.Snapshot;
            Files?.Home?.Failed = error => _environment.Turns.Post(_ => Failed("disk failed", error, isDisk: true), null);
            PersistentState state = await _storage.OpenAsync();
            if (InitialState is { } initial && _storage.Incarnation == 1)
            {
                StorageBatch batch = new();
                batch.Add(new StorageWrite(1, initial.HardState, null, null, 0, initial.Entries is [] ? [] : [initial.Entries.ToArray()]));
                await _storage.WriteAsync(batch);
                state = initial;
            }

            if (HasEnded)
            {
                return;
            }

            NodeEnvironment environment = _environment;
            if (environment.Group.WhyNotVariant() is { } refusal)
            {
                throw new InvalidOperationException(refusal);
            }

            IStateMachine machine = Files?.Home is { } home ? new DocumentStore { Home = home } : environment.Machines.Create(environment.Group.StateMachine);
            BrokenRule? bug = environment.Group.PlantedBug;
            ulong seed = ExactSchedule.SeedOfLife(environment.Seed, _storage.Incarnation, bug?.Host ?? HostDuties.Standard);
            TimeSpan now = environment.LocalClock.Now;
            RaftNode Build() => new(environment.Id, environment.Founders, environment.Group.Options, state, machine, seed, now, bug?.Rules)
            {
                IsTracing = true,
                IsCodeEdited = MetadataUpdater.IsSupported,
                ChecksMemory = environment.ChecksMemory,
                MaxSnapshotBytes = environment.MaxSnapshotBytes,
                FindLack = environment.FindLack,
            };
            RaftNode core = state is { Snapshot: null, Entries.Count: 0 } ? Build() : await BackgroundWork.StartAsync(state.Snapshot?.EstimatedBytes ?? 0, Build);
            if (HasEnded)
            {
                return;
            }

            now = _environment.LocalClock.Now;
            core.MayHavePromised &= !ReferenceEquals(state, InitialState);
            core.LeaveSnapshotWorkToHost(now);
            if (_environment.Group.Options != environment.Group.Options)
            {
                core.ChangeOptions(_environment.Group.Options, now);
            }

            _metrics = new NodeMetrics(_environment.Group.Name, _environment.Id);
            Start(core);
            FollowHold();
            environment.Witness?.Started(core);
            WantTurn(new StepCause("started", _storage.Incarnation == 1 ? TraceEvents.Start : TraceEvents.Restart));
        }
        catch (Exception error)
        {
            Failed("start", error, isDisk: Core is null);
        }
    }

    private async Task WriteAsync()
    {
        StorageBatch batch = _toWrite;
        _toWrite = _spare;
        LogShape? stored = _environment.Witness is null ? null : LogShape.Of(Core!.Log);
        try
        {
            await _environment.Disk.WaitAsync(_hasEnded);
            if (HasEnded)
            {
                return;
            }

            _environment.Disk.Check(batch);
            if (_unwritten is not null && !batch.IsEmpty)
            {
                _unwritten.Add(batch);
            }

            if (_environment.Disk.Lies)
            {
                _unwritten ??= batch;
                _spare = _unwritten == batch ? new StorageBatch() : batch;
            }
            else
            {
                using PendingWork.Scope writing = _environment.Work.Begin();
                await _storage.WriteAsync(_unwritten ?? batch);
                if (stored is not null)
                {
                    _environment.Witness?.Stored(_environment.Id, stored);
                }

                _unwritten = null;
                _spare = batch;
            }

            _spare.Clear();
        }
        catch (Exception error)
        {
            if (!HasEnded)
            {
                SyncFailed(error);
            }

            return;
        }

        if (!HasEnded)
        {
            Synced();
        }
    }

    private async Task PrepareAsync(Snapshot snapshot, Action prepared)
    {
        try
        {
            using PendingWork.Scope writing = _environment.Work.Begin();
            await _storage.PrepareAsync(snapshot);
        }
        catch (Exception error)
        {
            if (!HasEnded)
            {
                DiskFailed(error);
            }

            return;
        }

        if (!HasEnded)
        {
            prepared();
        }
    }

    /// <summary>The disk is not idle before this has ended.</summary>
    private void MindStorage(Task work) => _snapshotStorage = _snapshotStorage.IsCompleted ? work : Task.WhenAll(_snapshotStorage, work);
}
