namespace RaftOrleans.Grains;

/// <summary>Builds the environment of a node from what its control grain says, and keeps its options and faults up to date.</summary>
internal sealed class NodeSetup(NodeServer server)
{
    private FaultPlan _newestPlan = FaultPlan.None;
    private RaftOptions? _newestOptions;
    private TimeSpan? _leftAt; // the time of its held group when a wipe took its environment

    /// <summary>Null while the node is no member.</summary>
    public NodeEnvironment? Environment { get; private set; }

    /// <summary>The latest options that the node has heard of. May be asked from any thread.</summary>
    public RaftOptions? Options => _newestOptions ?? Environment?.Group.Options;

    /// <summary>The time of its group while that is held; otherwise null.</summary>
    public TimeSpan? HeldAt => Environment is { } environment ? environment.Clock.HeldAt : _leftAt;

    /// <summary>The answer of the control grain will have all options that came so far.</summary>
    public void NoteAsking() => _newestOptions = null;

    public void Join(NodeConfiguration configuration) => Environment = NewEnvironment(configuration);

    public void Leave() => (_leftAt, Environment) = (Environment!.Clock.HeldAt, null);

    public async Task<NodeLook> Steer(NodeOrder order)
    {
        await server.Life.SettleAsync();
        if (order.Plan.Version > Environment?.Network.PlanVersion)
        {
            Apply(order.Plan);
        }
        else if (order.Plan.Version == Environment?.Network.PlanVersion)
        {
            Environment.Clock.Follow(order.Plan.HeldAt);
        }

        return Environment is null ? throw server.Status.NotRunning() : await server.Held.SteerAsync(order, Environment, server.Identity);
    }

    public void ChangeOptions(RaftOptions options)
    {
        if (Environment is not null)
        {
            Environment = Environment with { Group = Environment.Group with { Options = options } };
        }
        else
        {
            // The control may have answered what this node is before it had changed them.
            _newestOptions = options;
        }

        server.CurrentProcess?.ChangeOptions(options);
    }

    public void Apply(FaultPlan plan)
    {
        _newestPlan = plan.Version > _newestPlan.Version ? plan : _newestPlan;
        PutIntoForce(plan);
    }

    public async Task Wake(long planVersion, NodePlaces? places)
    {
        await server.Life.SettleAsync();
        server.Peers.SetPlaces(Environment is null ? null : places);
        server.Peers.AskMissing();
        if (Environment is { } environment && environment.Network.PlanVersion < planVersion
            && await server.Grains.GetControl(server.Group).GetConfiguration(server.Address) is { } configuration)
        {
            PutIntoForce(configuration.Plan);
        }
    }

    private void PutIntoForce(FaultPlan plan)
    {
        if (Environment is { } environment)
        {
            environment.Apply(plan);
            server.Peers.Watch();
            server.CurrentProcess?.OnFaultsChanged();
        }
    }

    private NodeEnvironment NewEnvironment(NodeConfiguration configuration)
    {
        ulong seed = configuration.Group.ExactSeed is { } exact
            ? ExactSchedule.SeedOfNode(exact, server.Id)
            : DeterministicRandom.Derive(server.Options.SeedOrRandom, NameHash.Of(server.Group), (ulong)server.Id.Number);
        NodeNetwork network = new(
            server.Address,
            peer => envelope => server.Peers.Of(peer.Number).Send(envelope.Messages, server.Identity),
            ExactSchedule.SeedOfLinks(seed));
        GroupSpecification group = configuration.Group with { Options = _newestOptions ?? configuration.Group.Options };
        Func<string, long, string?>? findLack = FileDisks.IsOfStorage(server.Group) ? server.Disks.Files?.FindLack : null;
        FaultPlan plan = _newestPlan.Version > configuration.Plan.Version ? _newestPlan : configuration.Plan;
        GroupClock clock = new(server.Clock, plan.HeldAt);
        LocalClock localClock = new(() => clock.Steady);
        NodeEnvironment environment = new(
            server.Id, group, server.Machines, seed, clock, localClock, server.Turns, server.Timer, network, new NodeDisk(clock),
            server.Reporter, server.Trace)
        {
            Probe = server.ProbeAsync,
            Witness = group.ExactSeed is null ? null : server.Held.Witness,
            ChecksMemory = server.HasHome,
            MaxSnapshotBytes = QuotaPolicy.MaxSnapshotBytesOf(server.Options.MemoryBytes),
            FindLack = findLack is null ? null : bytes => findLack(server.Group, bytes),
        };
        network.Beneath = NodeUplink.Of(group.Network, group.Layout);
        network.Delayed = new DeliveryTimer(network, clock, server.Turns, server.Timer).Set;
        network.Disturbed = (message, happened, why) =>
            server.Trace.Recorder?.Disturbed(server.Now, server.Id, server.CurrentProcess?.Core, happened, message, why);
        environment.Apply(plan);
        return environment;
    }
}
