using System.IO.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Placement;

namespace RaftOrleans.Grains;

/// <summary>Gives a <see cref="BackupSilo"/> its silo and its lifetime. The images of a caller that has died are freed after a few minutes.</summary>
[Reentrant]
[KeepAlive]
[Immovable]
[SiloPlacement]
[GrainType("raft.backup")]
internal sealed class BackupGrain(
    SiloNodes nodes, StateMachineRegistry machines, ILocalSiloDetails details, [Clock] TimeProvider time) : Grain, IBackupGrain, IBackupHost
{
    private static readonly TimeSpan IdleFor = TimeSpan.FromMinutes(3);

    private readonly List<Task> _longCalls = [];
    private BackupSilo? _silo;
    private IGrainTimer? _idle;

    public string Name => details.Name;

    public TimeProvider Time => time;

    private BackupSilo Silo
    {
        get
        {
            _idle ??= ClockTimers.RegisterGrainTimer(this, End, new GrainTimerCreationOptions(IdleFor, IdleFor));
            _idle.Change(IdleFor, IdleFor);
            return _silo ??= new BackupSilo(this, BackupRules.Correct);
        }
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _silo?.EndAsync() ?? Task.CompletedTask;

    public Task<CutResult> Cut(CutRequest request) =>
        nodes.All.FirstOrDefault(node => node.Environment is { Clock.IsHeld: true } && request.Groups.Contains(node.Group)) is { } held
            ? throw new LabException(
                LabFailure.Conflict, $"group '{held.Group}' is held; let it run with `raft resume-world --group {held.Group}`")
            : Silo.CutAsync(request);

    public Task<string[]> Prepare(int attempt, string[] groups) => Silo.PrepareAsync(attempt, groups);

    public Task Hold(int attempt, TimeSpan time) => Silo.HoldAsync(attempt, time);

    public Task<CutGroup[]> Release(int attempt) => Silo.ReleaseAsync(attempt);

    public Task<ReadOnlyMemory<byte>> Read(string group, long offset) => Silo.ReadAsync(group, offset);

    public Task<bool> IsEmpty(string group, string machine) => Silo.IsEmptyAsync(group, machine);

    public Task Keep() => Silo.KeepAsync();

    public async Task<bool> IsWorking()
    {
        await Keep();
        return _longCalls.Exists(static call => !call.IsCompleted);
    }

    public Task Build(StateOrder order) => Silo.BuildAsync(order);

    public Task Upload(int build, ReadOnlyMemory<byte> piece) => Silo.UploadAsync(build, piece);

    public Task Add(int build) => Noted(Silo.AddAsync(build));

    public Task Seed(int build, RestoreMark mark) => Noted(Silo.SeedAsync(build, mark));

    public Task<StateWeight> Weigh(int build) => Noted(Silo.WeighAsync(build));

    public Task<SiloRoom> Measure(string[] groups) => Silo.MeasureAsync(groups);

    public Task<EarlierCopy?> OpenEarlier(int search, string group, NodeId member) => Noted(Silo.OpenEarlierAsync(search, group, member));

    public Task Forget(string[] groups, string[]? grainTypes) => Silo.ForgetAsync(groups, grainTypes);

    public Task End()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public IBackupSilo Peer(string address) => new RemoteBackupSilo(GrainFactory, address, this.GetPrimaryKeyString().Split('/')[1], time, CancellationToken.None);

    public async Task<IReadOnlyList<CutLeader>> FindLeadersAsync(IReadOnlySet<string> groups) =>
        [.. (await Task.WhenAll(
            nodes.All.Where(node => node.IsLeader && groups.Contains(node.Group)).Select(static node => node.Copy.AsLeaderAsync())))
            .OfType<CutLeader>()];

    /// <remarks>A snapshot writes itself in one call, so it needs a thread that may wait for the reader.</remarks>
    public Stream Open(GroupImage image)
    {
        Pipe pipe = new(new PipeOptions(pauseWriterThreshold: 2 * ArchiveReader.PieceBytes, resumeWriterThreshold: ArchiveReader.PieceBytes,
            minimumSegmentSize: 1 << 16, useSynchronizationContext: false));
        Task.Factory.StartNew(Write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Ignore();
        return pipe.Reader.AsStream();

        void Write()
        {
            try
            {
                using (BufferedStream output = new(pipe.Writer.AsStream(leaveOpen: true), 1 << 16))
                {
                    image.Write(output);
                }

                pipe.Writer.Complete();
            }
            catch (Exception failure)
            {
                pipe.Writer.Complete(new LabException(
                    LabFailure.Unavailable, Diagnostic.Because($"silo '{Name}' cannot write the state of a group", failure.Message)));
            }
        }
    }

    public IStateMachine Create(string machine) => machines.Create(machine);

    public IStateHome? OpenScratch(StateOrder order) =>
        ServiceProvider.GetService<FileDisks>()?.NewHome(order.Group, order.StateMachine, isScratch: true) is { IsOpen: true } home ? home : null;

    public Task<T> RunAsync<T>(Func<T> work) => BackgroundWork.StartAsync(BackgroundWork.LargeBytes, work);

    public Task SeedAsync(string group, RestoreMark mark, Snapshot snapshot) =>
        nodes.Find(GrainKeys.Of(group, mark.Seed))?.Copy.SeedAsync(mark, snapshot)
        ?? throw new LabException(LabFailure.Unavailable, $"node {mark.Seed} of group '{group}' has left silo '{Name}'");

    public Task<SiloRoom> MeasureAsync(string[] groups) => UseFilesAsync(ServiceProvider.GetRequiredService<QuotaWatch>().RoomForAsync(groups));

    /// <remarks>Deactivations and callbacks must not run on this grain's scheduler.</remarks>
    public Task ForgetAsync(string[] groups, string[]? grainTypes) =>
        Task.WhenAll(ServiceProvider.GetServices<IHeldData>().Select(held => Task.Run(() => held.ForgetAsync(groups, grainTypes))));

    public Task<PersistentState> ReadEarlierAsync(string group, NodeId member) => ServiceProvider.GetService<FileDisks>() is { } disks
        ? UseFilesAsync(disks.ReadAsync(GrainKeys.Of(group, member), member.Incarnation))
        : throw new LabException(LabFailure.Unsupported, $"silo '{Name}' has no Raft:Data, so it has kept no earlier data");

    private T Noted<T>(T call)
        where T : Task
    {
        _longCalls.RemoveAll(static earlier => earlier.IsCompleted);
        _longCalls.Add(call);
        return call;
    }

    private async Task<T> UseFilesAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (Exception failure) when (failure is IOException or StorageDamagedException)
        {
            throw new LabException(
                LabFailure.Unavailable, Diagnostic.Because($"silo '{Name}' cannot use its files", failure.Message), failure);
        }
    }
}
