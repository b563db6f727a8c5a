using RaftOrleans.Storage;

namespace RaftOrleans.Library.Search;

/// <summary>Gives the library's <see cref="NodeLifecycle{TAnswer}"/> a control, a disk and a process that take time.</summary>
internal sealed class KeptActivation : INodeSurroundings<GroupRecord>
{
    /// <summary>So small that the states of a search take several pieces.</summary>
    private const int PieceBytes = 500;

    private readonly KeptGroup _group;
    private readonly KeptNode _node;
    private readonly ApplicationWorld _run;
    private readonly LifecycleRules _rules;

    /// <summary>Stands for the process that opens the disk or runs.</summary>
    private object? _process;

    public KeptActivation(KeptGroup group, KeptNode node, SimulatedSiloProcess host)
    {
        (_group, _node, Host, _run) = (group, node, host, group.Cluster.Run);
        _rules = _run.Duties(LifecycleRules.Correct);
        Life = new NodeLifecycle<GroupRecord>($"node {Server.Id.Number} of group '{group.Name}'", this, _rules);
        Donor = new StateDonor(BesideAsync, After, PieceBytes);
    }

    public SimulatedSiloProcess Host { get; }

    public NodeLifecycle<GroupRecord> Life { get; }

    public StateDonor Donor { get; }

    public bool IsHeld => false;

    public NodeStatus Status => Life switch
    {
        { Failure: { } failure } => StatusOfDisk with { Failure = failure.Reason, Stop = failure.Stop },
        _ when Server.Core is not null => StatusOfDisk,
        _ => new NodeStatus { Id = Server.Id, Health = _process is null ? NodeHealth.Unreachable : NodeHealth.Running, Silo = Silo.Name },
    };

    private NodeStatus StatusOfDisk => _node.IsDiskLost
        ? new NodeStatus { Id = Server.Id, Health = NodeHealth.Crashed, Silo = Silo.Name }
        : SimulatedStatus.Of(Server, _run.Now) with { Silo = Silo.Name };

    private SimulatedNode Server => _node.Server;

    private KeptSilo Silo => Host.Silo!;

    public async Task<NodeStatus> GetStatusAsync()
    {
        await Life.RequireMemberAsync();
        return Status with { SiloStops = Silo.IsStopping };
    }

    public async Task RenewAsync(int incarnation)
    {
        await Life.RenewAsync(incarnation);
        _run.Require(
            !(Life.Member?.Id.Incarnation < incarnation),
            RepairChecks.Renewed,
            () => $"{Server.Id} of group '{_group.Name}' continues after it has confirmed its renewal");
    }

    /// <inheritdoc cref="IBackupHost.SeedAsync"/>
    public Task SeedAsync(RestoreMark mark, Snapshot snapshot) => Life.SeedAsync(new(mark.Seed, mark.Identity), () => Server.Core?.Log.LastIndex > 0, async () =>
    {
        await ClaimDiskAsync();
        if (RestoreMark.SeedOf(((EngineDisk?)Server.Stored)?.Read() ?? Server.Durable, snapshot) is { HardState: { } hardState })
        {
            _run.Note($"{Server.Id} of group '{_group.Name}' is seeded");
            _node.History.Group.Seed(Server.Id, hardState, snapshot);
        }
    });

    /// <summary>Waits as long as a call of the disk takes.</summary>
    public Task DelayAsync() =>
        Host.Process.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(_run.Random.Chance(0.05) ? 200 : 2)));

    public async Task BesideAsync(Action work)
    {
        await DelayAsync();
        _ = Silo.Stores!.Beside(work);
    }

    /// <summary>Work for a former member would reach a disk that is set aside, which this model does not write to.</summary>
    public void RequireDiskOf(NodeId member)
    {
        if (_node.Activation != this || Server.Id != member)
        {
            throw new StorageTakenException($"the disk of {member} is set aside");
        }
    }

    public void After(TimeSpan time, Action work) => Host.Process.After(time, work);

    public async Task<GroupRecord> AskControlAsync()
    {
        GroupRecord answer = await _group.Control.CallAsync(Host, SimulatedCalls.StatusTimeout, static one => Task.FromResult(one.Record));

        // Later calls of the control may overtake it.
        await Host.Process.DelayAsync(_run.Random.NextTime(TimeSpan.Zero, TimeSpan.FromMilliseconds(30)));
        return answer;
    }

    public NodeMember? Adopt(GroupRecord answer)
    {
        if (answer.Homes.GetValueOrDefault(Server.Id.Number) != Silo.Name)
        {
            _node.End();
            return null;
        }

        NodeMember member = new(answer.Current(Server.Id.Number), answer.Identity);
        _node.Become(member);
        return member;
    }

    public async Task OpenAsync(Task diskIdle)
    {
        object process = _process = new object();
        _group.Apply();
        try
        {
            await diskIdle;
            await PassSiloAsync(process);
            await (_process == process ? ClaimDiskAsync() : Task.CompletedTask);
        }
        catch (Exception) when (_process != process)
        {
            // A process that has ended reports nothing.
        }

        if (_process == process)
        {
            (_group.Starting, Server.Supervisor) = (Server.Id, Life.Fail);
            Server.Stores = _node.History.Group.StoreChecks is null ? null : Silo.Stores;
            Server.Start();
            _node.Apply();
        }
    }

    public Task CloseAsync()
    {
        if (_process is null)
        {
            return Task.CompletedTask;
        }

        _process = null;
        Server.Crash();
        return DelayAsync();
    }

    public Func<Task> TakeEvidence() => DelayAsync;

    public Task RequestReplacementAsync()
    {
        NodeId stopped = Server.Id;
        return _group.Control.CallAsync(
            Host, SimulatedCalls.NodeTimeout, control => SimulatedCalls.DoneAsync(control.MarkDifferingAsync(stopped)));
    }

    /// <summary>In every fourth run no member gives its state, as in a cluster with an earlier program.</summary>
    public IRefillSite? NewRefillSite() =>
        Server.Stored is EngineDisk disk && _run.Plan.Seed % 4 != 0 ? new KeptRefill(_group, this, Life.Member!, disk) : null;

    public Task OnReadyAsync() => Task.CompletedTask;

    public void OnFailed(NodeFailure failure)
    {
        _run.Note($"{Server.Id} of group '{_group.Name}' has the verdict {failure.Verdict}: {failure.Reason}");
        RequireExpected(failure.Error);
        _node.HasMetDamage |= failure.Error is StorageDamagedException { IsForeign: false, IsNewerFormat: false };
        if (failure.Verdict == NodeVerdict.Leave)
        {
            _node.End();
        }
    }

    public void OnDelayed(NodePhase phase, Exception error) => RequireExpected(error);

    /// <summary>The lifecycle survives any exception, which must not hide a bug.</summary>
    private void RequireExpected(Exception error) => _run.Require(
        error is LabException or IOException or StorageDamagedException or StorageTakenException
            or CopyDiffersException or NewerVersionException,
        "no exception",
        error.ToString);

    /// <exception cref="LabException">The silo cannot run the node.</exception>
    private async Task PassSiloAsync(object process)
    {
        while (IsNew() && Silo.Reception == Reception.Hangs && _process == process)
        {
            await Host.Process.DelayAsync(TimeSpan.FromMilliseconds(100));
        }

        if (!Silo.CanRun(_group) || (IsNew() && Silo.Reception == Reception.Fails))
        {
            throw new LabException(LabFailure.Invalid, $"{Silo} cannot run {Server.Id}");
        }

        bool IsNew() => Silo.Reception != Reception.Starts && _group.Stored.Replacement?.New == Server.Id && Server.Durable.LastIndex == 0;
    }

    private async Task ClaimDiskAsync()
    {
        (NodeId member, KeptDisk disk) = (Server.Id, new KeptDisk(_group.Cluster, _node, this));
        DiskClaim claim = new(disk, $"{member}", new DiskNote(member.Incarnation, NumberedGuid.Of(Silo.Number)), isComplete: true, _rules);
        await claim.OpenAsync(disk, () => disk.OpenAsync(member));
        RequireDiskOf(member);
    }
}
