namespace RaftOrleans.Library.Search;

/// <summary>Gives one activation of the library's <see cref="GroupControl"/> a simulated store, network and clock.</summary>
internal sealed class SimulatedControl : IControlProcess
{
    private readonly KeptCluster _cluster;
    private readonly KeptGroup _group;
    private readonly SimulatedGrain<GroupRecord, GroupControl>.Activation _activation;
    private readonly GroupControl _control;

    private SimulatedControl(KeptCluster cluster, KeptGroup group, SimulatedGrain<GroupRecord, GroupControl>.Activation activation, GroupRecord stored)
    {
        (_cluster, _group, _activation) = (cluster, group, activation);
        _control = new GroupControl(group.Name, stored, this, cluster.Rules);
    }

    public TimeProvider Time => _activation.Host.Process.Time;

    public bool HasHomes => true;

    public IReadOnlyList<string> ActiveSilos => _cluster.ActiveSilos;

    public static SimulatedGrain<GroupRecord, GroupControl> Of(KeptCluster cluster, KeptGroup group) => new(
        cluster,
        $"the control of group '{group.Name}'",
        new GroupRecord(),
        async (activation, stored) =>
        {
            GroupControl control = new SimulatedControl(cluster, group, activation, stored)._control;
            await control.ActivateAsync();
            return control;
        },
        static control => control.End());

    public Task<HostList> FindHostsAsync() => Task.FromResult(new HostList(
        ActiveSilos.Where(name => !_cluster.Roster.Marks.ContainsKey(name)).ToArray() is [_, ..] hosts ? hosts : ActiveSilos,
        _cluster.Silos.Select(static silo => silo.Traits))
    {
        KeepsSpread = _cluster.KeepsSpread,
        Away = [.. _cluster.Silos.Select(static silo => silo.Name).Except(ActiveSilos).Except(_cluster.Roster.Marks.Keys)],
        Rules = _cluster.Rules,
    });

    public Task<bool> IsInMaintenanceAsync() =>
        _cluster.Keeper.CallAsync(_activation.Host, SimulatedCalls.StatusTimeout, static keeper => Task.FromResult(keeper.Report.Roster.IsInMaintenance));

    public long NewIdentity() => 1 + _cluster.Run.Random.NextInt64(long.MaxValue - 1);

    public Task StoreAsync(GroupRecord record) => _activation.StoreAsync(record);

    public Task VerifyRecordAsync() => _activation.VerifyAsync();

    /// <summary>Simulated silos keep their names.</summary>
    public Task<string?> FindDiskAsync(NodeId node) => Task.FromResult<string?>(null);

    public async Task<bool> DropDiskAsync(FormerMember former) => _cluster.Find(former.Silo) is { IsActive: true } silo
        && await _cluster.Calls.CallAsync(_activation.Host, silo.Process, SimulatedCalls.NodeTimeout, () => SimulatedCalls.DoneAsync(_group.DropAsync(former)));

    public Task<NodeStatus?> GetStatusAsync(NodeId node) =>
        SimulatedCalls.TryAsync(CallAsync(node, SimulatedCalls.StatusTimeout, static kept => kept.Activate().GetStatusAsync()));

    public async Task<bool> WakeNodesAsync() => Array.TrueForAll(
        await Task.WhenAll(_control.Members.Select(async node =>
            await _control.FindMissingHomeAsync(node) is not null
            || await SimulatedCalls.TryAsync(TellAsync(node, static kept => kept.Activate().Life.RequireMemberAsync())))),
        static hasAnswered => hasAnswered);

    public Task StartAsync(NodeId node) => TellAsync(node, static kept => kept.Activate().Life.StartAsync(isRestart: false));

    public Task RenewAsync(NodeId node) => TellAsync(node, kept => kept.Activate().RenewAsync(node.Incarnation));

    public Task RequestAsync(NodeId leader, LeaderRequest request) => TellAsync(leader, kept => kept.RequestAsync(request));

    public void Log(Urgency urgency, string message) => _cluster.Log(urgency, $"group '{_group.Name}' {message}");

    private Task<bool> TellAsync(NodeId node, Func<KeptNode, Task> call) => CallAsync(node, SimulatedCalls.NodeTimeout, kept => SimulatedCalls.DoneAsync(call(kept)));

    private Task<T> CallAsync<T>(NodeId node, TimeSpan timeout, Func<KeptNode, Task<T>> call)
    {
        KeptNode kept = _group.Node(node);
        return kept.Home is { IsActive: true } home
            ? _cluster.Calls.CallAsync(_activation.Host, home.Process, timeout, () => kept.Home == home ? call(kept) : throw NotThere())
            : Task.FromException<T>(NotThere());

        LabException NotThere() => new(LabFailure.Unavailable, $"the silo of {node} is not there");
    }
}
