using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Storage;

namespace RaftOrleans.Grains;

/// <summary>The list of all groups, which also creates, deletes and wakes them.</summary>
[KeepAlive]
[GrainType("raft.groups")]
internal sealed class GroupDirectoryGrain : Grain, IGroupDirectoryGrain
{
    private readonly StateMachineRegistry _machines;
    private readonly LocalStateMachineCatalog _catalog;
    private readonly RaftGrainsOptions _options;
    private readonly ISiloStatusOracle _silos;
    private readonly TimeProvider _time;
    private readonly GroupNames _names;
    private readonly GroupWaker _waker;

    /// <summary>The groups that are being created, restored or deleted. Changes of different groups interleave.</summary>
    private readonly Dictionary<string, Task> _changing = new(StringComparer.Ordinal);

    /// <summary>Those of them that are new or being deleted. The others have data, which no backup, undo or survey may overlook.</summary>
    private readonly HashSet<string> _transient = new(StringComparer.Ordinal);

    private HashSet<SiloAddress> _knownSilos = [];

    public GroupDirectoryGrain(IServiceProvider services, StateMachineRegistry machines, IOptions<RaftGrainsOptions> options, ISiloStatusOracle silos)
    {
        _machines = machines;
        _catalog = new LocalStateMachineCatalog(machines, services);
        _options = options.Value;
        _silos = silos;
        _time = services.GetClock();
        _names = new GroupNames(services.GetRequiredKeyedService<IGrainStorage>(_options.StorageProvider), _time, HasHomes, DeactivateOnIdle);
        SiloLoad load = services.GetRequiredService<SiloLoad>();
        _waker = new GroupWaker(async group => !_names.All.Contains(group)
            || await GrainFactory.GetControl(group).Wake().WaitAsync(load.Stretch(_options.NodeTimeout), _time));
    }

    private bool HasHomes => _options.Placement == NodePlacement.Home;

    public override Task OnActivateAsync(CancellationToken cancellationToken) => _names.LoadAsync();

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _waker.Stop();
        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<string>> GetGroups() => Task.FromResult<IReadOnlyList<string>>([.. _names.All]);

    public Task<IReadOnlyList<string>> GetLastingGroups() =>
        Task.FromResult<IReadOnlyList<string>>([.. _names.All.Where(name => !_transient.Contains(name))]);

    public Task<int> CountGroups() => Task.FromResult(_names.All.Count);

    public async Task<IReadOnlyList<LeaderCount>> CountLeaders()
    {
        LeaderCount?[] counts = await Task.WhenAll(_silos.GetActiveSilos().Select(CountLeadersAsync));
        return [.. counts.OfType<LeaderCount>().OrderBy(static count => count.Silo, StringComparer.Ordinal)];
    }

    public async Task Create(GroupSpecification specification)
    {
        specification.Validate().ThrowIfAny();
        await RequireHostAsync(specification);
        await ChangeAsync(specification.Name, control =>
        {
            if (!_names.All.Contains(specification.Name))
            {
                _transient.Add(specification.Name);
            }

            return BeginLifeAsync(specification.Name, control, () => control.Create(specification));
        });
    }

    public async Task<RestoreMark> BeginRestore(RestoreOrder order)
    {
        order.Group.Validate().ThrowIfAny();
        if (!_names.All.Contains(order.Group.Name))
        {
            await RequireHostAsync(order.Group);
        }

        RestoreMark? mark = null;
        await ChangeAsync(
            order.Group.Name, control => BeginLifeAsync(order.Group.Name, control, async () => mark = await control.BeginRestore(order)));
        return mark!;
    }

    public Task Delete(string group) => !_names.All.Contains(group) ? throw NotFound(group) : ChangeAsync(group, async control =>
    {
        _transient.Add(group);
        await DeleteRecordAsync(control);
        await (_names.All.Contains(group) ? _names.RemoveAsync(group) : throw NotFound(group));
    });

    public Task<IReadOnlyList<StateMachineDescription>> GetStateMachines() => _catalog.ListAsync();

    public Task<ReadOnlyMemory<byte>> EncodeCommand(string machine, IReadOnlyList<string> words) =>
        _catalog.EncodeCommandAsync(machine, words);

    public Task<ReadOnlyMemory<byte>> EncodeQuery(string machine, IReadOnlyList<string> words) => _catalog.EncodeQueryAsync(machine, words);

    public Task<StateMachineResult> ReadResult(string machine, ReadOnlyMemory<byte> result) => _catalog.ReadResultAsync(machine, result);

    public Task Wake()
    {
        _ = _names.VerifyIfDueAsync();

        // Nodes with a home wait for a lost silo, so only a new one gives them something to do.
        HashSet<SiloAddress> silos = [.. _silos.GetActiveSilos()];
        bool isSame = HasHomes ? silos.IsSubsetOf(_knownSilos) : silos.SetEquals(_knownSilos);
        _knownSilos = silos;
        _waker.Round(_names.All, isForAll: !isSame);
        return Task.CompletedTask;
    }

    private static LabException NotFound(string group) => new(LabFailure.NotFound, $"there is no group '{group}'");

    private static async Task DeleteRecordAsync(IControlGrain control)
    {
        try
        {
            await GrainCall.InsistAsync(control.Delete);
        }
        catch (LabException error) when (error.Reason == LabFailure.NotFound)
        {
            // Its creation or deletion was cut short, or its record was lost with a silo.
        }
    }

    /// <summary>This grain may run on a silo that lacks the state machine, which only the silos of the nodes need.</summary>
    private async Task RequireHostAsync(GroupSpecification group)
    {
        SiloHosts hosts = ServiceProvider.GetRequiredService<SiloHosts>();
        if (!await hosts.LearnAsync(group.StateMachine) || _machines.Names.Contains(group.StateMachine))
        {
            _machines.Create(group.StateMachine);
        }

        // A name that is listed without a group would fail health and backups.
        if (!_names.All.Contains(group.Name))
        {
            await hosts.RefreshAsync();
            hosts.RequireRoom(group);
        }
    }

    /// <summary>Creates or restores a group, and finishes an interrupted deletion that is in the way.</summary>
    private async Task BeginLifeAsync(string group, IControlGrain control, Func<Task> begin)
    {
        // The name first: a group that is not listed could not be deleted. One that is listed may not have been made to its end, so its
        // control decides whether it exists.
        await (_names.All.Contains(group) ? _names.WhenSavedAsync() : _names.AddAsync(group));
        try
        {
            await GrainCall.InsistAsync(begin);
        }
        catch (LabException error) when (error.Reason == LabFailure.Conflict)
        {
            if (await control.GetSpecification() is not null)
            {
                throw;
            }

            await DeleteRecordAsync(control);
            await BeginOrUnlistAsync(group, control, begin);
        }
    }

    /// <summary>A restore refuses a group that was deleted after its check. A name without nodes would fail health and backups.</summary>
    private async Task BeginOrUnlistAsync(string group, IControlGrain control, Func<Task> begin)
    {
        try
        {
            await GrainCall.InsistAsync(begin);
        }
        catch (LabException error) when (error.Reason == LabFailure.Conflict)
        {
            if (await control.GetSpecification() is null)
            {
                await _names.RemoveAsync(group);
            }

            throw;
        }
    }

    private async Task ChangeAsync(string group, Func<IControlGrain, Task> change)
    {
        TaskCompletionSource done = new();
        while (!_changing.TryAdd(group, done.Task))
        {
            await _changing[group];
        }

        try
        {
            await change(GrainFactory.GetControl(group));
        }
        finally
        {
            _changing.Remove(group);
            _transient.Remove(group);
            done.SetResult();
        }
    }

    /// <returns>Null for a silo that does not answer.</returns>
    private async Task<LeaderCount?> CountLeadersAsync(SiloAddress silo)
    {
        try
        {
            (int all, int asleep) = await ServiceProvider.GetRequiredService<SiloPosts>().Of(silo).CountLeaders().WaitAsync(_options.StatusTimeout, _time);
            return new LeaderCount(_silos.TryGetSiloName(silo, out string? name) ? name : silo.ToString(), all, asleep);
        }
        catch (Exception failure) when (failure is TimeoutException or OrleansException)
        {
            return null;
        }
    }
}
