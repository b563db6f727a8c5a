namespace RaftOrleans.Simulation;

/// <summary>Stands for the grain of one number of a <see cref="KeptGroup"/>. Like that, it asks its control what it is before it runs.</summary>
internal sealed class KeptNode(KeptCluster cluster, KeptGroup group, GroupHistory history, int number)
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    /// <summary>Ends with the silo's process, or when the node forgets what it is.</summary>
    private Activation? _activation;

    /// <summary>The silo where it is placed; null if its number is vacant.</summary>
    public KeptSilo? Home { get; private set; }

    public GroupHistory History { get; private set; } = history;

    public SimulatedNode Server => History.Group.Node(NodeId.Of(number));

    public bool IsConfigured => _activation is { IsConfigured: true };

    public bool IsDiskLost { get; private set; }

    public bool MayHaveForgotten { get; private set; }

    public NodeStatus Status => IsDiskLost
        ? new NodeStatus { Id = Server.Id, Health = NodeHealth.Crashed, Silo = Home!.Name, Stop = NodeStop.DiskLost, Failure = "its disk is lost" }
        : SimulatedStatus.Of(Server, cluster.Run.Now) with { Silo = Home!.Name };

    /// <summary>Follows the stored record. On another silo it has an empty disk.</summary>
    public void Place(KeptSilo? home, GroupHistory latest, NodeId member)
    {
        if (home != Home)
        {
            End();
            SetDiskAside();
            Home = home;
            Become(latest, member.Incarnation);
        }
    }

    /// <summary>Makes the process follow the state of the silo.</summary>
    public void Apply()
    {
        if (_activation is null || _activation.Host.IsDead || !_activation.IsConfigured)
        {
            Server.Crash();
            _activation = _activation is { Host.IsDead: false } ? _activation : null;
            return;
        }

        if (Server.Process == ProcessState.Crashed && !IsDiskLost && !_activation.HasDiffered)
        {
            (group.Starting, Server.Stores) = (Server.Id, History.Group.StoreChecks is null ? null : Home!.Stores);
            Server.Start();
        }

        (Home!.IsFrozen ? (Action)Server.Pause : Server.Resume)();
        if (Home.IsDiskStalled != Server.DiskStall > TimeSpan.Zero)
        {
            (Home.IsDiskStalled ? () => Server.StallDisk(TimeSpan.MaxValue) : (Action)(() => Server.HealDisk()))();
        }
    }

    /// <param name="older">Null if the disk is lost.</param>
    public void Restore(PersistentState? older)
    {
        IsDiskLost |= older is null;
        if (older is not null)
        {
            Server.Wipe(keepsName: true);
            Server.Load(older);
            History.HasHadOlderCopy = MayHaveForgotten = true;
        }
    }

    /// <summary>Its lost disk is back, as it has left it.</summary>
    public void RegainDisk() => IsDiskLost = false;

    /// <summary>Its process has stopped for its copy, so it asks its control for a replacement.</summary>
    public void Differ()
    {
        (Activation activation, NodeId stopped) = (_activation!, Server.Id);
        activation.HasDiffered = true;
        cluster.Run.Spawn(async () =>
        {
            for (; activation == _activation && activation.HasDiffered; await activation.Host.Process.DelayAsync(GroupControl.MarkAgainAfter))
            {
                await SimulatedCalls.TryAsync(group.Control.CallAsync(
                    activation.Host, SimulatedCalls.NodeTimeout, control => SimulatedCalls.DoneAsync(control.MarkDifferingAsync(stopped))));
            }
        });
        group.Differed?.Invoke(this);
    }

    /// <summary>Completes when the node knows what it is.</summary>
    /// <exception cref="LabException">It could not ask its control, and tries again by itself.</exception>
    public async Task WakeAsync()
    {
        _activation ??= Home is { HasJoined: true } ? new Activation(Home.Process) : null;
        if (_activation is { IsConfigured: false } activation)
        {
            activation.Configuring = activation.Configuring.IsCompleted ? ConfigureAsync(activation) : activation.Configuring;
            await activation.Configuring;
        }

        if (!IsConfigured)
        {
            throw new LabException(LabFailure.Unavailable, $"node {number} of group '{group.Name}' could not ask its control what it is");
        }
    }

    public async Task<NodeStatus> GetStatusAsync()
    {
        await WakeAsync();
        return Status;
    }

    public async Task StartAsync()
    {
        await WakeAsync();
        _activation!.HasDiffered = false;
        Apply();
    }

    public async Task RenewAsync(int incarnation)
    {
        await WakeAsync();
        if (Server.Id.Incarnation < incarnation)
        {
            End();
            await WakeAsync();
        }
    }

    public Task RequestAsync(LeaderRequest request)
    {
        TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Server.Call(request.GetType().Name, request.Ask, _ => answered.TrySetResult());
        return answered.Task;
    }

    /// <inheritdoc cref="IBackupHost.SeedAsync"/>
    public void Seed(KeptSilo silo, RestoreMark mark, Snapshot snapshot)
    {
        if (Home != silo || History.Identity != mark.Identity || Server is not { Process: ProcessState.Running } server || server.Id != mark.Seed)
        {
            throw new LabException(LabFailure.Unavailable, $"no node of group '{group.Name}' waits for this state on {silo}");
        }

        if (RestoreMark.SeedOf(server.Durable, snapshot) is { HardState: { } hardState })
        {
            cluster.Run.Note($"{server.Id} of group '{group.Name}' is seeded");
            server.Crash();
            try
            {
                History.Group.Seed(server.Id, hardState, snapshot);
            }
            finally
            {
                Apply();
            }
        }
    }

    private async Task ConfigureAsync(Activation activation)
    {
        GroupRecord? record = await SimulatedCalls.TryAsync(
            group.Control.CallAsync(activation.Host, SimulatedCalls.StatusTimeout, static control => Task.FromResult(control.Record)));
        if (activation != _activation)
        {
            return;
        }

        if (record is not null && record.Homes.GetValueOrDefault(number) != Home!.Name)
        {
            End();
        }
        else if (record is not null && group.FindHistory(record.Identity) is { } current && record.Current(number).Incarnation is var incarnation
            && incarnation >= Server.Id.Incarnation)
        {
            if (incarnation > Server.Id.Incarnation)
            {
                SetDiskAside();
            }

            Become(current, incarnation);
            activation.IsConfigured = true;
            group.Apply();
        }
        else
        {
            // The control has not answered, or with a member whose disk a later one has overwritten.
            activation.Host.Process.After(RetryAfter, () => _ = activation == _activation ? WakeAsync() : null);
        }
    }

    private void SetDiskAside()
    {
        if (Home is not null && !IsDiskLost && Server.Durable is { LastIndex: > 0 } or { Snapshot: not null })
        {
            group.SetAside(new FormerMember(Server.Id, Home.Name), Server.Durable, Server.Stored);
        }

        Server.GiveUpStores();
    }

    private void Become(GroupHistory current, int incarnation)
    {
        History = current;
        while (Server.Id.Incarnation < incarnation)
        {
            History.Group.Wipe(Server.Id);
            (IsDiskLost, MayHaveForgotten) = (false, false);
        }
    }

    private void End()
    {
        _activation = null;
        Server.Crash();
    }

    private sealed class Activation(SiloProcess host)
    {
        public SiloProcess Host => host;

        public Task Configuring { get; set; } = Task.CompletedTask;

        public bool IsConfigured { get; set; }

        public bool HasDiffered { get; set; }
    }
}
