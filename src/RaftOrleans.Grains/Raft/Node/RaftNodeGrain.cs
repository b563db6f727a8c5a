using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using Orleans.Placement;

namespace RaftOrleans.Grains;

/// <summary>
/// One node of a group. The grain gives a <see cref="NodeServer"/> its address, silo, lifetime and timer, and passes each call to its turns.
/// </summary>
/// <remarks>All methods interleave, because a control must be heard while a proposal waits. They may be called from any thread.</remarks>
[Reentrant]
[KeepAlive]
[Immovable]
[NodePlacement]
[GrainType(Type)]
internal sealed class RaftNodeGrain : Grain, IRaftNodeGrain, IDisposable
{
    public const string Type = "raft.node";

    private static readonly TimeSpan LingeringTick = TimeSpan.FromMilliseconds(20);

    private NodeServer _server = null!;
    private volatile IGrainTimer? _timer;
    private bool _isDeactivating;

    /// <summary>A crash arrives here, from the control grain. It ends the node's process and keeps its disk.</summary>
    public Task Crash() => InTurnAsync(static server => server.Commands.Crash());

    /// <summary>A partition arrives here, with all other faults of network, disk and clock.</summary>
    public Task Apply(FaultPlan plan) => InTurnAsync(server => server.Setup.Apply(plan));

    /// <summary>The timers of election and heartbeat fire here. They share one grain timer, which is set to the node's next deadline.</summary>
    private Task OnTimerAsync()
    {
        _server.Timer.Tick();
        return Task.CompletedTask;
    }

    /// <remarks>A grain timer is not thread-safe: it can lose a change that another thread makes during a tick.</remarks>
    /// <param name="isLost">Whether the last tick has not come. A grain timer whose tick was rejected never ticks again.</param>
    public void SetTimer(TimeSpan deadline, bool isLost) => GrainContext.Scheduler.QueueAction(() =>
    {
        if (_server.Timer.IsStopped || _isDeactivating)
        {
            return;
        }

        TimeSpan wait = _server.Timer.TimeUntil(deadline);
        if (_timer is null || isLost)
        {
            _timer?.Dispose();
            _timer = ClockTimers.RegisterGrainTimer(this, OnTimerAsync, new(wait, Timeout.InfiniteTimeSpan) { Interleave = true });
        }
        else
        {
            _timer.Change(wait, Timeout.InfiniteTimeSpan);
        }
    });

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _server = new NodeServer(this, this.GetPrimaryKeyString(), ServiceProvider);
        _server.Turns.Post(static server => ((NodeServer)server!).SwitchOn(), _server);
        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _isDeactivating = true;
        if (reason.ReasonCode == DeactivationReasonCode.DirectoryFailure)
        {
            await LingerAsync(cancellationToken);
        }

        await InTurnAsync(server => server.SwitchOff(isWithSilo: reason.ReasonCode == DeactivationReasonCode.ShuttingDown));
    }

    /// <summary>A silo that is stopped abruptly deactivates no grains, and would leave the timer running in its process.</summary>
    public void Dispose()
    {
        _server?.Timer.Stop();
        _timer?.Dispose();
    }

    public Task Deliver(MessageEnvelope envelope)
    {
        _server.Inbox.Post(envelope);
        return Task.CompletedTask;
    }

    public Task<ProposalReplies> Propose(ProposalBatch batch) => _server.Inbox.PostAsync(batch);

    public Task<ReadReply> Read(ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan maxAge, long minIndex) =>
        InTurnAsync(server => server.Inbox.Read(query, consistency, maxAge, minIndex));

    public Task<ProposalReply> Request(LeaderRequest request, string? parent = null) =>
        InTurnAsync(server => server.Inbox.Request(request, parent));

    public Task<ProposalReply> Relay(LeaderRequest request, NodeId leader) => _server.Peers.RouteTo(leader).RequestAsync(request);

    public Task<ProposalReplies> RelayBatch(ProposalBatch batch, NodeId leader) => _server.Peers.RouteTo(leader).ProposeAsync(batch);

    public Task<ProbeReply?> Probe(NodeId other)
    {
        if (!other.IsMember)
        {
            return InTurnAsync(static server => Task.FromResult(server.Inbox.Probe()));
        }

        // Orleans would try several times to place a node whose silo is down, and log each attempt.
        return _server.Peers.Misses(other) ? Task.FromResult<ProbeReply?>(null) : _server.Peers.RouteTo(other).ProbeAsync(NodeId.None);
    }

    public Task<MessageEnvelope?> SendRaw(MessageEnvelope message, TimeSpan within) =>
        Fault("send a raw message").InTurnAsync(server => server.Inbox.SendRaw(message, within));

    public Task<NodeStatus> GetStatus() => ServiceProvider.GetRequiredService<StopStages>().Current == StopStage.Running
        ? InTurnAsync(static server => server.Status.GetStatus())
        : InTurnAsync(static async server => await server.Status.GetStatus() with { SiloStops = true });

    public Task<IReadOnlyList<LogLine>> ReadLog(long from, int count) => InTurnAsync(server => server.Inbox.ReadLog(from, count));

    public Task<NodeLook> Steer(NodeOrder order) => InTurnAsync(server => server.Setup.Steer(order));

    public Task<HeldAnswer[]> Exchange(HeldCall? call) => InTurnAsync(server => server.Held.ExchangeAsync(call));

    public Task<EventBatch> TakeEvents() => InTurnAsync(static server => Task.FromResult(server.TakeEvents()));

    public Task Start(long? identity = null) => InTurnAsync(server => server.Commands.Start(identity));

    public Task Restart() => InTurnAsync(static server => server.Commands.Restart());

    public Task Pause() => InTurnAsync(static server => server.Commands.Pause());

    public Task Resume() => InTurnAsync(static server => server.Commands.Resume());

    public Task Wipe() => InTurnAsync(static server => server.Commands.Wipe());

    public Task TakeSnapshot() => InTurnAsync(static server => server.Commands.TakeSnapshot());

    public Task ChangeOptions(RaftOptions options) => InTurnAsync(server => server.Setup.ChangeOptions(options));

    public Task StepDown() => Fault("force a role (raft transfer moves a leader)").InTurnAsync(static server => server.Commands.StepDown());

    public Task Campaign(bool isForced) =>
        Fault("force a role (raft transfer moves a leader)").InTurnAsync(server => server.Commands.Campaign(isForced));

    public Task<bool> Duplicate() => Fault("duplicate a node").InTurnAsync(static server => server.Duplicate());

    public Task LoseRecords() => Fault("lose the records of a node").InTurnAsync(static server => server.Commands.LoseRecords());

    public Task Wake(long planVersion, NodePlaces? places = null) => InTurnAsync(server => server.Setup.Wake(planVersion, places));

    public Task Renew(int incarnation) => InTurnAsync(server => server.Commands.Renew(incarnation));

    public Task<ReadOnlyMemory<byte>> OfferState(long identity, int asker, long neededIndex, long neededTerm) =>
        InTurnAsync(server => server.Copy.OfferState(identity, asker, new LogPosition(neededIndex, neededTerm)));

    public Task<ReadOnlyMemory<byte>> ReadOfferedState(int asker, long index, long offset) =>
        InTurnAsync(server => server.Copy.Donor.ReadAsync(asker, index, offset));

    public Task<Greeting> Greet(Greeting greeting) => InTurnAsync(server => server.Peers.Greet(greeting));

    public Task StayAwake(TimeSpan time) => InTurnAsync(server => server.Peers.StayAwake(time));

    public Task Move() => InTurnAsync(static server => server.Commands.Move());

    public Task Delete() => InTurnAsync(static server => server.Commands.Delete());

    /// <summary>Ends this activation when its calls are answered.</summary>
    public void Leave() => GrainContext.Scheduler.QueueAction(DeactivateOnIdle);

    /// <summary>Has the runtime place the grain again when its calls are answered.</summary>
    public void Migrate() => GrainContext.Scheduler.QueueAction(MigrateOnIdle);

    /// <summary>Has the server do something after a time, unless the runtime takes the grain away: it then gets neither calls nor ticks.</summary>
    public void After(TimeSpan time, Action work) => GrainContext.Scheduler.QueueAction(() =>
    {
        IGrainTimer? timer = null;
        timer = ClockTimers.RegisterGrainTimer(
            this,
            () =>
            {
                timer!.Dispose();
                _server.Turns.Post(_ => work(), null);
                return Task.CompletedTask;
            },
            new GrainTimerCreationOptions(time, Timeout.InfiniteTimeSpan) { Interleave = true });
    });

    /// <summary>
    /// Orleans' default directory deactivates a grain when the silo with its entry shuts down. If this silo leaves too, the node could not
    /// be activated again. So it runs until the other nodes of this silo stop, without the grain timer, which Orleans has disposed.
    /// </summary>
    private async Task LingerAsync(CancellationToken cancellation)
    {
        StopStages stop = ServiceProvider.GetRequiredService<StopStages>();
        while (stop.Current is StopStage.Leaving or StopStage.Saved && !cancellation.IsCancellationRequested)
        {
            _server.Timer.Tick();
            await Task.Delay(LingeringTick, HostClock.Time, CancellationToken.None);
        }
    }

    /// <exception cref="LabException">The silo refuses faults.</exception>
    private RaftNodeGrain Fault(string what)
    {
        ServiceProvider.GetRequiredService<FaultGate>().Require(what);
        return this;
    }

    private async Task InTurnAsync(Action<NodeServer> call)
    {
        await _server.Turns;
        call(_server);
    }

    private async Task InTurnAsync(Func<NodeServer, Task> call)
    {
        await _server.Turns;
        await call(_server);
    }

    private async Task<T> InTurnAsync<T>(Func<NodeServer, Task<T>> call)
    {
        await _server.Turns;
        return await call(_server);
    }
}
