using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>Gives the <see cref="GroupControl"/> of a <see cref="ControlGrain"/> its grain storage, its silos, and the grains of its nodes.</summary>
internal sealed partial class ControlProcess : IControlProcess
{
    private readonly string _group;
    private readonly IServiceProvider _services;
    private readonly IGrainFactory _grains;
    private readonly RaftGrainsOptions _options;
    private readonly StoredDocument<ControlState> _stored;
    private readonly FileDisks? _disks;
    private readonly SiloNodes _nodes;
    private readonly ILogger _logger;

    /// <param name="failed">Ends the activation after a write has failed.</param>
    public ControlProcess(string group, IServiceProvider services, Action failed)
    {
        (_group, _services, Time) = (group, services, services.GetClock());
        _grains = services.GetRequiredService<IGrainFactory>();
        _options = services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value;
        _disks = services.GetService<FileDisks>();
        _nodes = services.GetRequiredService<SiloNodes>();
        _logger = new GuardedLogger(services.GetRequiredService<ILogger<ControlGrain>>());
        Hosts = services.GetRequiredService<SiloHosts>();
        Control = new GroupControl(group, new ControlState(), this, KeeperRules.Correct);
        _stored = RecordOf(group, services, () =>
        {
            Control.End();
            failed();
        });
    }

    /// <summary>It has no group until <see cref="LoadAsync"/> completes.</summary>
    public GroupControl Control { get; private set; }

    public SiloHosts Hosts { get; }

    public TimeProvider Time { get; }

    /// <summary>The nodes of an overloaded cluster slow down, so they get more time too.</summary>
    public TimeSpan NodeTimeout => _services.GetRequiredService<SiloLoad>().Stretch(_options.NodeTimeout);

    public bool HasHomes => _options.Placement == NodePlacement.Home;

    public IReadOnlyList<string> ActiveSilos => _nodes.ActiveSilos;

    /// <summary>An exact group has no verdict to give about a slow node, so it waits for longer.</summary>
    public TimeSpan StatusTimeout => IsExact ? LongTimeout.Time : _options.StatusTimeout;

    private bool IsExact => Control.Record is ControlState { Group.ExactSeed: not null, IsHeld: true };

    /// <summary>Null unless the group exists.</summary>
    public GroupSpecification? Specification => Control.Record.Exists ? Control.Record.Group! with { Nodes = Control.Members.Count } : null;

    /// <summary>The nodes that callers may ask.</summary>
    public NodePlaces Places
    {
        get
        {
            int[] numbers = [.. Enumerable.Range(1, Control.Members is [.., var last] ? last.Number : 0)];
            return new NodePlaces(
                Array.ConvertAll(numbers, number => HasHomes ? Control.Record.Homes.GetValueOrDefault(number) : null), Array.FindAll(numbers, Control.Record.Vacant.Contains));
        }
    }

    /// <summary>Reads the stored record without a call of the control, which may be waiting for the caller.</summary>
    public static async Task<CopyHistory> ReadHistoryAsync(string group, IServiceProvider services)
    {
        StoredDocument<ControlState> stored = RecordOf(group, services, static () => { });
        await stored.LoadAsync();
        return stored.Value.History;
    }

    public async Task LoadAsync()
    {
        await _stored.LoadAsync();
        Control = new GroupControl(_group, _stored.Value, this, KeeperRules.Correct);
    }

    /// <inheritdoc cref="IControlGrain.GetConfiguration"/>
    public async Task<NodeConfiguration?> ConfigureAsync(NodeId node)
    {
        string? home = await Control.FindHomeAsync(node);
        ControlState state = (ControlState)Control.Record;
        NodeCondition condition = state.Conditions.GetValueOrDefault(node.Number);
        int incarnation = state.Current(node.Number).Incarnation;
        return Control.Members.Contains(node.WithoutIncarnation())
            ? new NodeConfiguration(state.Group!, condition, state.Plan, incarnation, home, Places, state.Identity)
            : null;
    }

    /// <summary>Ends a former member on a silo that is no longer its home, to which no call of its grain leads.</summary>
    /// <remarks>If that fails, it runs without effect until its disk is dropped.</remarks>
    public async Task RetireAsync(NodeId node, string silo)
    {
        ISiloPost? post = _disks is null ? null : _services.GetRequiredService<SiloPosts>().Find(silo);
        Task retiring = post?.RetireNode(_group, node) ?? Task.CompletedTask;
        await retiring.EndsWithinAsync(_options.StatusTimeout, Time);
    }

    public Task StoreAsync(GroupRecord record) => record.Group is null ? _stored.ClearAsync() : _stored.SaveAsync((ControlState)record);

    public Task VerifyRecordAsync() => _stored.VerifyAsync();

    public async Task<HostList> FindHostsAsync()
    {
        await Hosts.RefreshAsync();
        return Hosts.Known;
    }

    public async Task<bool> IsInMaintenanceAsync() =>
        (await GrainCall.Run(_grains.GetKeeper().GetReport(), "the keeper of the cluster", Time, CancellationToken.None, _options.StatusTimeout)).Roster.IsInMaintenance;

    public long NewIdentity() => Random.Shared.NextInt64(1, long.MaxValue);

    public Task<string?> FindDiskAsync(NodeId node) => _disks?.FindSiloAsync(GrainKeys.Of(_group, node.WithoutIncarnation()), node.Incarnation) ?? Task.FromResult<string?>(null);

    public async Task<bool> DropDiskAsync(FormerMember former)
    {
        try
        {
            // The next member with this number replaces the note itself.
            bool hasSuccessor = Control.Members.Contains(former.Node.WithoutIncarnation());
            await ((hasSuccessor ? null : _disks?.ForgetAsync(GrainKeys.Of(_group, former.Node), former.Node.Incarnation)) ?? Task.CompletedTask);
            ISiloPost? silo = _services.GetRequiredService<SiloPosts>().Find(former.Silo);
            await (silo?.DropNode(_group, former.Node).WaitAsync(NodeTimeout, Time) ?? Task.CompletedTask);
            return silo is not null;
        }
        catch (Exception failure) when (IsFailedCall(failure))
        {
            string what = $"the disk of {former.Node} on silo '{former.Silo}' cannot be deleted now";
            throw new LabException(LabFailure.Unavailable, Diagnostic.Because(what, failure.Message), failure);
        }
    }

    public async Task<NodeStatus?> GetStatusAsync(NodeId node)
    {
        try
        {
            return await Control.FindMissingHomeAsync(node) is null
                ? await _grains.GetNode(_group, node).GetStatus().WaitAsync(StatusTimeout, Time)
                : null;
        }
        catch (Exception failure) when (failure is LabException || IsFailedCall(failure))
        {
            return null;
        }
    }

    /// <returns>Null for a node that has left, or whose silo is down. A scenario needs all its silos.</returns>
    public async Task<NodeLook?> SteerAsync(NodeId node, NodeOrder order)
    {
        string whom = $"node {node} of group '{_group}'";
        if (!Control.Members.Contains(node))
        {
            return null;
        }

        if (await Control.FindMissingHomeAsync(node) is { } home)
        {
            return IsExact ? throw new LabException(LabFailure.Unavailable, $"silo '{home}', the home of {whom}, is not active") : null;
        }

        return await GrainCall.Run(_grains.GetNode(_group, node).Steer(order), whom, Time, CancellationToken.None);
    }

    public Task<bool> WakeNodesAsync() => TellAllAsync(grain => grain.Wake(((ControlState)Control.Record).PlanVersion, HasHomes ? Places : null));

    public Task StartAsync(NodeId node) => AskAsync(node, static grain => grain.Start());

    public async Task RenewAsync(NodeId node)
    {
        if (Control.Record.Replacement is { IsInPlace: true, Repair: var repair } && repair.Node.Number == node.Number
            && repair.From != repair.To)
        {
            await RetireAsync(repair.Node, repair.From);
        }

        await AskAsync(node, grain => GrainCall.InsistAsync(() => grain.Renew(node.Incarnation), isRepeatable: true));
    }

    public Task RequestAsync(NodeId leader, LeaderRequest request) => AskAsync(leader, grain => grain.Request(request));

    public void Log(Urgency urgency, string message)
    {
        LogLevel level = urgency.ToLevel();
        LogLine(_logger, level, _group, message);
    }

    /// <summary>Each reason has an event of its own, so that an alert can tell a failing disk from a planned move.</summary>
    public void LogReplaced(RepairReason? reason, string message)
    {
        const int firstId = 100;
        EventId kind = reason is { } known ? new(firstId + 1 + (int)known, $"Replaced{known}") : new(firstId, "ReplacedCopyDiffers");
        LoggerMessage.Define<string, string>(LogLevel.Information, kind, "Group '{Group}' {What}")(_logger, _group, message, null);
    }

    /// <summary>Calls all nodes whose silos are there.</summary>
    /// <returns>Whether these have answered.</returns>
    public async Task<bool> TellAllAsync(Func<IRaftNodeGrain, Task> call, TimeSpan? within = null)
    {
        TimeSpan timeout = within ?? NodeTimeout;
        Task told = Task.WhenAll(Control.Members.Select(TellAsync));
        await told.EndsWithinAsync(timeout, Time);
        return told.IsCompletedSuccessfully;

        async Task TellAsync(NodeId node) => await (await Control.FindMissingHomeAsync(node) is null ? call(_grains.GetNode(_group, node)) : Task.CompletedTask);
    }

    /// <summary>Asks a node for something. If its silo is gone, the call fails at once instead of after a timeout.</summary>
    /// <exception cref="LabException">The node cannot be reached.</exception>
    public async Task AskAsync(NodeId node, Func<IRaftNodeGrain, Task> command, TimeSpan? within = null)
    {
        try
        {
            await (await Control.FindMissingHomeAsync(node) is { } home
                ? throw new SiloUnavailableException($"silo '{home}', the home of node {node} of group '{_group}', is not active")
                : command(_grains.GetNode(_group, node)).WaitAsync(within ?? (IsExact ? StatusTimeout : NodeTimeout), Time));
        }
        catch (Exception failure) when (IsFailedCall(failure))
        {
            throw new LabException(
                LabFailure.Unavailable,
                $"node {node} of group '{_group}' does not answer; the request takes effect as soon as it does. "
                    + Prose.Sentence(failure.Message),
                failure);
        }
    }

    private static StoredDocument<ControlState> RecordOf(string group, IServiceProvider services, Action failed) => new(
        services.GetRequiredKeyedService<IGrainStorage>(services.GetRequiredService<IOptions<RaftGrainsOptions>>().Value.StorageProvider),
        "raft-control",
        GrainKeys.RecordsOfControl(group),
        failed);

    public static bool IsFailedCall(Exception failure) =>
        failure is TimeoutException or OrleansException or IOException or OutcomeUnknownException;

    [LoggerMessage(Message = "Group '{Group}' {What}")]
    private static partial void LogLine(ILogger logger, LogLevel level, string group, string what);
}

internal static class Urgencies
{
    public static LogLevel ToLevel(this Urgency urgency) => urgency switch
    {
        Urgency.Debug => LogLevel.Debug,
        Urgency.Information => LogLevel.Information,
        Urgency.Warning => LogLevel.Warning,
        _ => LogLevel.Error,
    };
}
