namespace RaftOrleans.Simulation;

/// <content>What follows when a node stops because its copy differs. The node's lost disk stays in the world.</content>
public sealed partial class SimulatedGroup
{
    private ImmediateControl? _control;

    /// <summary>Whether a difference between copies is a violation, as in the search, instead of something to report and repair.</summary>
    internal bool MustAgree { get; set; }

    /// <summary>Told of a node that has stopped for its copy, if the group has a control on a simulated silo; otherwise null.</summary>
    internal Action<NodeId>? Differs { get; set; }

    internal void Repair(NodeId stopped) => (Differs ?? (_control ??= new ImmediateControl(this)).Mark)(stopped);

    /// <summary>Runs the library's <see cref="GroupControl"/> for a group without silos. Its calls take no time and never fail, so no task outlasts a step.</summary>
    private sealed class ImmediateControl(SimulatedGroup group) : IControlProcess
    {
        private GroupRecord _stored = new() { Group = new GroupSpecification { Name = group.Settings.Name, Nodes = 0 } };
        private bool _isDue;

        /// <summary>The world's alarms pace the steps.</summary>
        public TimeProvider Time => throw new NotSupportedException();

        public bool HasHomes => false;

        public IReadOnlyList<string> ActiveSilos => [];

        public void Mark(NodeId stopped)
        {
            _stored = WithUsersChanges();
            _stored = _stored with { Differing = _stored.Differing.SetItem(stopped.Number, stopped.Incarnation) };
            StepLater();
        }

        public Task<HostList> FindHostsAsync() => Task.FromResult(new HostList([], []));

        public Task<bool> IsInMaintenanceAsync() => Task.FromResult(false);

        public long NewIdentity() => 1;

        public Task StoreAsync(GroupRecord record) => Task.FromResult(_stored = record);

        public Task VerifyRecordAsync() => Task.CompletedTask;

        public Task<string?> FindDiskAsync(NodeId node) => Task.FromResult<string?>(null);

        public Task<bool> DropDiskAsync(FormerMember former) => Task.FromResult(true);

        public Task<NodeStatus?> GetStatusAsync(NodeId node) => Task.FromResult<NodeStatus?>(SimulatedStatus.Of(group.Node(node), group.World.Now));

        public Task<bool> WakeNodesAsync() => Task.FromResult(true);

        public Task StartAsync(NodeId node)
        {
            group.Restart(node);
            return Task.CompletedTask;
        }

        public Task RenewAsync(NodeId node)
        {
            group.Wipe(node);
            return StartAsync(node);
        }

        public Task RequestAsync(NodeId leader, LeaderRequest request)
        {
            group.Ask(leader, "change membership", request.Ask, static _ => { });
            return Task.CompletedTask;
        }

        public void Log(Urgency urgency, string message) => group.World.Log.Note(NodeId.None, $"the group {message}");

        /// <summary>Users add and wipe the nodes of such a group without its control.</summary>
        private GroupRecord WithUsersChanges() => group.Members.Aggregate(_stored, static (record, node) =>
            node.Number <= record.HighestNumber && node.Incarnation <= record.Current(node.Number).Incarnation ? record
            : record.With(node) with { Replacement = record.Replacement?.New.Number == node.Number ? null : record.Replacement });

        private void StepLater()
        {
            if (!_isDue)
            {
                _isDue = true;
                group.World.After(group.Settings.Options.HeartbeatInterval, Step);
            }
        }

        private void Step()
        {
            _isDue = false;
            GroupControl control = new(group.Settings.Name, WithUsersChanges(), this, KeeperRules.Correct);
            if (!group._isStopped && control.IsRepairing)
            {
                control.StepAsync().GetAwaiter().GetResult();
                _stored = control.Record;
                StepLater();
            }
        }
    }
}
