namespace RaftOrleans.Lab;

/// <summary>
/// A group as one command of the REST API or the dashboard uses it: its writes and changes also go to the group's
/// <see cref="ActionJournal"/>. The world itself records all faults.
/// </summary>
internal class JournaledGroup : IFaultGroup, IRepairableGroup, INodeNaming
{
    private static readonly ProposalAnswer Unanswered = ProposalAnswer.Unknown(NodeId.None);
    private static readonly ReadAnswer Unread = new(ReadOutcome.TimedOut, 0, default, NodeId.None);

    private readonly ILab _lab;
    private readonly ILabGroup _group;
    private readonly RunningTime? _time;
    private GroupStatus? _status;
    private string? _request;

    private JournaledGroup(ILab lab, ILabGroup group, RunningTime? time) => (_lab, _group, _time) = (lab, group, time);

    public string Name => _group.Name;

    /// <param name="time">The time that the timeouts of its client count; null for real time.</param>
    public static ILabGroup Of(ILab lab, ILabGroup group, RunningTime? time = null) => group switch
    {
        IJournalOwner and IClientGroup => new WithClient(lab, group, time),
        IJournalOwner => new JournaledGroup(lab, group, time: null),
        _ => group,
    };

    public async Task<FaultOrder> InjectAsync(FaultOrder order, CancellationToken cancellation)
    {
        (_, NodeId leader) = await BeginAsync();
        return await ((IFaultGroup)_group).InjectAsync(order with { Leader = leader, Request = _request! }, cancellation);
    }

    public Task TakeSnapshotAsync(NodeId node, CancellationToken cancellation = default) =>
        DoAsync(new(ActionKind.Snapshot, [node]), () => _group.TakeSnapshotAsync(node, cancellation));

    public Task<NodeId> AddNodeAsync(CancellationToken cancellation = default) =>
        DoAsync(() => _group.AddNodeAsync(cancellation), node => new(ActionKind.AddNode, [node]));

    public Task<Message> SendRawAsync(Message message, CancellationToken cancellation = default) =>
        DoAsync(() => _group.SendRawAsync(message, cancellation), _ => new(ActionKind.RawMessage));

    public Task<ProposalAnswer> ProposeAsync(
        ReadOnlyMemory<byte> command, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        WriteAsync(command, via, id: "", () => CallAsync(
            (timeout, ended) => _group.ProposeAsync(command, via, timeout, ended), within, Unanswered, cancellation));

    public Task<ProposalAnswer> RequestAsync(
        LeaderRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default)
    {
        return request switch
        {
            NamedCommandRequest named => WriteAsync(named.Command, via, $"{named.Id}", SendAsync),
            SessionCommandRequest write => WriteAsync(write.Command, via, $"{write.Session}/{write.Sequence}", SendAsync),
            TransferRequest to => DoAsync(SendAsync, answer => new(ActionKind.Transfer, [to.Target]) { Outcome = answer.Outcome }),
            MembershipRequest members => DoAsync(SendAsync, answer => ActionOf(members.Change) with { Outcome = answer.Outcome }),
            _ => SendAsync(),
        };

        Task<ProposalAnswer> SendAsync() =>
            CallAsync((timeout, ended) => _group.RequestAsync(request, via, timeout, ended), within, Unanswered, cancellation);
    }

    public async Task ChangeOptionsAsync(
        RaftOptions options, RaftOptions? expected = null, CancellationToken cancellation = default) => await DoAsync(
        new(ActionKind.Options) { OldOptions = expected ?? await _group.GetOptionsAsync(cancellation), Options = options },
        () => _group.ChangeOptionsAsync(options, expected, cancellation));

    public Task<NodeId> WipeToReplaceAsync(NodeId node, CancellationToken cancellation) => DoAsync(
        () => (_group as IRepairableGroup)?.WipeToReplaceAsync(node, cancellation) ?? ((ILabGroup)this).WipeAsync(node, cancellation),
        next => ActionOf(ReplacedNode.ChangeFor(GroupMembers.Of(_status!.Nodes), next)) with
        {
            Kind = ActionKind.Replace,
            Fault = new ProcessFault.Wipe(_status.Node(node).Id),
        });

    public async Task<GroupStatus> GetStatusAsync(CancellationToken cancellation = default) =>
        _status = await _group.GetStatusAsync(cancellation);

    public Task<string> GetStateMachineAsync(CancellationToken cancellation = default) => _group.GetStateMachineAsync(cancellation);

    public Task<RaftOptions> GetOptionsAsync(CancellationToken cancellation = default) => _group.GetOptionsAsync(cancellation);

    public Task<NetworkStatus> GetNetworkAsync(CancellationToken cancellation = default) => _group.GetNetworkAsync(cancellation);

    public Task<IReadOnlyList<Violation>> GetViolationsAsync(CancellationToken cancellation = default) =>
        _group.GetViolationsAsync(cancellation);

    public Task<ReadAnswer> ReadAsync(
        ReadOnlyMemory<byte> query,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        NodeId? via = null,
        TimeSpan? within = null,
        CancellationToken cancellation = default) =>
        CallAsync((timeout, ended) => _group.ReadAsync(query, consistency, via, timeout, ended), within, Unread, cancellation);

    public Task<ReadAnswer> ReadAsync(
        ReadRequest request, NodeId? via = null, TimeSpan? within = null, CancellationToken cancellation = default) =>
        CallAsync((timeout, ended) => _group.ReadAsync(request, via, timeout, ended), within, Unread, cancellation);

    public Task<IReadOnlyList<LogLine>> ReadLogAsync(NodeId node, long from, int count, CancellationToken cancellation = default) =>
        _group.ReadLogAsync(node, from, count, cancellation);

    public IAsyncEnumerable<LabEvent> EventsAsync(long after = 0, bool follow = true, CancellationToken cancellation = default) =>
        _group.EventsAsync(after, follow, cancellation);

    public ValueTask<bool> HasNumberedNodesAsync(CancellationToken cancellationToken) =>
        ((INodeNaming)_group).HasNumberedNodesAsync(cancellationToken);

    private static string[] Flag(bool isSet, string name) => isSet ? [name] : [];

    private static GroupAction ActionOf(MembershipChange change) =>
        new(ActionKind.Members, [.. change.Voters], [.. change.Learners], [.. change.Removed])
        {
            Flags = [.. Flag(change.AtOnce, "atOnce"), .. Flag(change.Joint, "joint")],
        };

    private Task<T> CallAsync<T>(Func<TimeSpan?, CancellationToken, Task<T>> call, TimeSpan? within, T silence, CancellationToken ended) =>
        _time?.CallAsync(((IClientGroup)_group).Client, call, within ?? LabGroupSessions.DefaultWithin, silence, ended)
        ?? call(within, ended);

    private async Task DoAsync(GroupAction action, Func<Task> call)
    {
        (TimeSpan start, NodeId leader) = await BeginAsync();
        await call();
        await RecordAsync(action with { Start = start, Leader = leader, Request = _request! });
    }

    private async Task<T> DoAsync<T>(Func<Task<T>> call, Func<T, GroupAction> describe)
    {
        (TimeSpan start, NodeId leader) = await BeginAsync();
        T result = await call();
        await RecordAsync(describe(result) with { Start = start, Leader = leader, Request = _request! });
        return result;
    }

    /// <summary>Most commands have just read the status to find their nodes.</summary>
    private async Task<(TimeSpan Start, NodeId Leader)> BeginAsync()
    {
        _request ??= Guid.NewGuid().ToString();
        _status ??= await _group.GetStatusAsync();
        return (_lab.Now, _status.Leader);
    }

    /// <param name="id">What identifies the attempts of a write that is applied once; otherwise empty.</param>
    private async Task<ProposalAnswer> WriteAsync(ReadOnlyMemory<byte> command, NodeId? via, string id, Func<Task<ProposalAnswer>> call)
    {
        GroupAction write = new(ActionKind.Write, via is { } node ? [[node]] : []) { Start = _lab.Now, Command = command, Request = id };
        try
        {
            ProposalAnswer answer = await call();
            await RecordAsync(write with { Outcome = answer.Outcome, Leader = answer.Leader });
            return answer;
        }
        catch (Exception failure) when (failure is OperationCanceledException or LabException { Reason: LabFailure.Unavailable })
        {
            await RecordAsync(write with { Outcome = ProposalOutcome.Unknown });
            throw;
        }
    }

    /// <summary>An action has not taken place if the world was rewound to before its start.</summary>
    private Task RecordAsync(GroupAction action) =>
        _lab.Now < action.Start ? Task.CompletedTask : ((IJournalOwner)_group).RecordAsync(action with { End = _lab.Now });

    /// <summary>Sessions leave their retries to a group that has a client.</summary>
    private sealed class WithClient(ILab lab, ILabGroup group, RunningTime? time) : JournaledGroup(lab, group, time), IClientGroup
    {
        public GroupClient Client => ((IClientGroup)_group).Client;

        public GroupClient NewClient(ClientOptions options) => ((IClientGroup)_group).NewClient(options);
    }
}
